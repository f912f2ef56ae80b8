import type { Address } from '@synod/protocol';
import { configurationOf, votesIn } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import { lastIndex } from '../log.ts';
import { act, guard } from '../rules.ts';

// Leadership transfer (dissertation §3.10): a leader that is about to stop lets another server take over without an election timeout.

/** The timer after which a leader gives up a transfer and serves clients again. */
const TRANSFER = 'transfer';

const isReady = ({ matchIndex, log }: RaftContext, peer: Address): boolean => matchIndex[peer] === lastIndex(log);

/** Of the servers that were heard lately, the first whose log is the most up-to-date. One that is down could not take over. */
function mostUpToDate(server: RaftContext): Address | undefined {
  const { peers, matchIndex, heardFrom } = server;
  const matchOf = (peer: Address) => matchIndex[peer] ?? 0;
  const heard = heardFrom.filter((peer) => mayTakeOver(server, peer));
  const candidates = heard.length > 0 ? heard : peers.filter((peer) => mayTakeOver(server, peer));
  const [best] = candidates.toSorted((a, b) => matchOf(b) - matchOf(a));
  return best;
}

const mayTakeOver = (server: RaftContext, peer: Address): boolean =>
  server.peers.includes(peer) && votesIn(configurationOf(server), peer);

export const transferGuards = {
  /** Step 1. A leader that waits for its majority takes no more than it can hold, either. */
  refusesRequests: guard(
    ({ successor, uncommitted, settings }) => successor !== null || uncommitted >= settings.maxUncommittedBytes,
  ),
  isSuccessorReady: guard(
    (server) => server.successor !== null && !server.isUrged && isReady(server, server.successor),
  ),
};

export const transferActions = {
  /** Step 1: the leader takes no more requests. Step 2 is that the successor gets what it lacks, as every follower does. */
  chooseSuccessor: act('leadership.transfer', (server, { to }) => {
    const successor = to !== undefined && mayTakeOver(server, to) ? to : mostUpToDate(server);
    if (successor === undefined) return {};
    const set = {
      id: TRANSFER,
      delayMs: server.settings.electionTimeoutMs[1],
      event: { type: 'transfer.due' },
    } as const;
    return { change: { successor, isUrged: false }, set };
  }),
  /** Step 3. The successor will be elected in spite of the leader's lease, perhaps much later (§6.4.1). */
  urgeSuccessor: act(({ successor, currentTerm: term }) => ({
    change: { isUrged: true, lease: 'givenUp' },
    send: successor === null ? [] : { to: successor, message: { type: 'TimeoutNow', term } },
  })),
  /** A leader that was removed lets one of the others take over at once (§6). */
  leaveToOthers: act((server) => {
    const to = mostUpToDate(server);
    return to === undefined ? {} : { send: { to, message: { type: 'TimeoutNow', term: server.currentTerm } } };
  }),
  endTransfer: act(({ successor }) => (successor === null ? {} : { change: { successor: null }, cancel: TRANSFER })),
};
