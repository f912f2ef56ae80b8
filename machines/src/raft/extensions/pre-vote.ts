import type { Received } from '@synod/protocol';
import { usual } from '../../_shared/usual.ts';
import { timeoutsAfter } from '../campaigns.ts';
import { latestConfiguration, otherVotersIn } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import { timeOf } from '../events.ts';
import type { RaftExtension } from '../extend.ts';
import { isReceiving } from '../flow.ts';
import { isUpToDate, lastIndex, lastTerm } from '../log.ts';
import type { PreVote } from '../messages.ts';
import { identityFieldOf, isVoter, mayLead, notifyOutdatedDisk } from '../recognition.ts';
import { act, guard, isMajority, leaderUnknownEvents, seesHigherTerm } from '../rules.ts';

// Keeps partly disconnected servers from disrupting the cluster: dissertation §4.2.3, §6.2 and §9.6.

const disregard = { guard: 'disregards', description: 'Disregarded: there is a leader (dissertation §4.2.3)' } as const;

export const preVoteExtension = () =>
  ({
    guards: preVoteGuards,
    actions: preVoteActions,
    prepend: {
      on: {
        PreVote: { actions: 'replyPreVote', description: 'Say whether it would get the vote (dissertation §9.6)' },
      },
      states: {
        follower: {
          after: {
            electionTimeout: {
              guard: 'asksFirst',
              target: 'preCandidate',
              description: 'Ask first who would vote (dissertation §9.6)',
              ...usual,
            },
          },
          on: { RequestVote: disregard, 'leader.silent': { actions: 'missLeader' } },
        },
        preCandidate: {
          description: 'Asks who would vote for it',
          entry: 'requestPreVotes',
          always: { guard: 'hasMajority', target: 'candidate', description: 'A majority would vote for it', ...usual },
          after: { heartbeatInterval: { target: 'preCandidate', reenter: true, description: 'Ask again' } },
          on: {
            PreVoteReply: [
              { guard: 'isPreVote', actions: 'countVote' },
              {
                guard: 'askedInOldTerm',
                target: 'preCandidate',
                reenter: true,
                actions: 'adoptTerm',
                description: 'A higher term: ask again at once, before the term rises again',
              },
            ],
            RequestVote: { guard: 'grantsVote', target: 'follower', actions: 'grantVote' },
            AppendEntries: { guard: 'isCurrent', target: 'follower', actions: 'handleAgain', ...usual },
          },
        },
        candidate: {
          after: { electionTimeout: { guard: 'asksFirst', target: 'preCandidate', ...usual } },
          on: {
            RequestVoteReply: {
              guard: 'stoodInOldTerm',
              target: 'preCandidate',
              actions: 'adoptTerm',
              description: 'A higher term, perhaps of a server that does not know this one: ask at once',
            },
          },
        },
        leader: {
          on: {
            RequestVote: disregard,
            'quorum.due': [
              { guard: 'heardMajority', actions: 'awaitMajority' },
              {
                target: 'follower',
                actions: 'abdicate',
                description: 'No reply from a majority for an election timeout: step down (dissertation §6.2)',
              },
            ],
          },
        },
      },
    },
    append: { states: { leader: { entry: 'awaitMajority', exit: 'leaveLeadership' } } },
    insert: [
      {
        action: 'hearFollower',
        on: ['AppendEntriesReply', 'InstallSnapshotReply'],
        before: ['recordMatch', 'goBack', 'finishInstallation', 'sendNextPart'],
      },
    ],
  }) as const satisfies RaftExtension;

/** The timer of a leader's next check for a majority. */
const QUORUM = 'quorum';

export function preVoteRequest(server: RaftContext) {
  const { self, currentTerm, log } = server;
  const end = { lastLogIndex: lastIndex(log), lastLogTerm: lastTerm(log), ...identityFieldOf(server) };
  const message = { type: 'PreVote', nextTerm: currentTerm + 1, ...end } as const;
  return { to: otherVotersIn(latestConfiguration(server), self), message };
}

/** Answers a PreVote without changing any state. The term in the reply updates a pre-candidate that is behind. */
export function preVoteReplyTo(server: RaftContext, question: Received<PreVote>) {
  const { currentTerm: term, hearsLeader, log } = server;
  const { nextTerm, lastLogIndex, lastLogTerm } = question;
  const isFree = !hearsLeader && nextTerm > term && mayLead(server, question);
  const voteGranted = isFree && isUpToDate(log, lastLogIndex, lastLogTerm);
  const reply = { type: 'PreVoteReply', term, nextTerm, voteGranted, ...identityFieldOf(server) } as const;
  return { reply, ...notifyOutdatedDisk(server, question) };
}

const preVoteGuards = {
  /** §9.6: a server runs a pre-vote before it starts an election. */
  asksFirst: guard(({ settings }) => settings.preVote),
  /** §4.2.3: a server that is in touch with a leader disregards candidates. */
  disregards: guard('RequestVote', ({ hearsLeader }, { isTransfer }) => hearsLeader && !isTransfer),
  /** §9.6: a vote that the sender would grant in the next term. */
  isPreVote: guard(
    'PreVoteReply',
    (server, reply) => reply.voteGranted && reply.nextTerm === server.currentTerm + 1 && isVoter(server, reply),
  ),
  /**
   * Whether the reply shows that this server's PreVote had an outdated term. A server without pre-vote may raise the
   * term more than once per election timeout of this server.
   */
  askedInOldTerm: guard(seesHigherTerm),
  /**
   * Whether a candidate without `preVote` has campaigned in an outdated term. After a membership change, a server
   * with an older configuration raises terms without contacting this server. Without this guard, the candidate would
   * never catch up. A successor bound by a lease grant skips the pre-vote.
   */
  stoodInOldTerm: guard(
    (server, reply) =>
      seesHigherTerm(server, reply) &&
      !server.settings.preVote &&
      server.promisedMs === 0 &&
      latestConfiguration(server).index > 0,
  ),
  /** §6.2: a majority, the leader included, has replied since the last check or is receiving a large message. */
  heardMajority: guard((server, event) =>
    isMajority(
      server,
      (each) =>
        each === server.self ||
        server.heardFrom.includes(each) ||
        isReceiving(server.flows[each], server.settings, timeOf(event)),
    ),
  ),
};

const preVoteActions = {
  requestPreVotes: act((server) => ({
    change: { votesGranted: [server.self], leader: null, hearsLeader: false },
    emit: leaderUnknownEvents(server, server.currentTerm),
    send: preVoteRequest(server),
  })),
  replyPreVote: act('PreVote', preVoteReplyTo),
  missLeader: act(() => ({ change: { hearsLeader: false } })),

  hearFollower: act(['AppendEntriesReply', 'InstallSnapshotReply'], ({ heardFrom, settings }, { from }) =>
    !settings.preVote || heardFrom.includes(from) ? {} : { change: { heardFrom: [...heardFrom, from] } },
  ),
  /** The first replies of a term take a round trip, as the votes did. Later ones are spaced like the heartbeats. */
  awaitMajority: act(({ settings, log, campaigns }, event) => {
    if (!settings.preVote) return {};
    const [, delayMs] =
      event.type === 'quorum.due' ? settings.electionTimeoutMs : timeoutsAfter(campaigns, settings, timeOf(event));
    return {
      change: { heardFrom: [], hearsLeader: true, checkpoint: lastIndex(log) },
      set: { id: QUORUM, delayMs, event: { type: 'quorum.due' } },
    };
  }),
  /** The server knows no leader any more. */
  abdicate: act((server) => ({ change: { leader: null }, emit: leaderUnknownEvents(server, server.currentTerm) })),
  leaveLeadership: act(({ settings }) =>
    settings.preVote ? { change: { heardFrom: [], hearsLeader: false, checkpoint: 0 }, cancel: QUORUM } : {},
  ),
};
