import {
  type Address,
  address,
  type CheckConfiguration,
  inRole,
  type Member,
  type NodeView,
  type Property,
  Sequence,
  upTo,
} from '@synod/protocol';
import type { ExternalRequest, Model } from '@synod/protocol/internal/verify';
import { namesOf } from '../../_shared/evidence.ts';
import type { RaftContext } from '../context.ts';
import { isEligibleCandidate } from '../extensions/members.ts';
import { isUpToDate, lastIndex, lastTerm, termAt } from '../log.ts';
import { isMajority } from '../rules.ts';
import type { RaftSettings } from '../settings.ts';
import { TIMING_FIELDS } from './model-clusters.ts';
import { extensionProperties } from './oracles.ts';
import { isLeader, serverProperties } from './properties.ts';

// Models in which features interact. The first server is elected and gets some requests. Its term then ends. A later
// leader must commit, whichever requests and faults occurred.

type Server = NodeView<RaftContext>;

export const FIRST_SERVER = address('raft', 'n1');

export const FIRST_TERM = 1;

export const runningServers = (nodes: readonly NodeView[]) =>
  inRole<RaftContext>(nodes, 'server').filter(({ up }) => up);
const isLaterLeader = (server: Server): boolean => isLeader(server) && server.context.currentTerm > FIRST_TERM;

/** The name of the liveness property of these models. */
export const LATER_LEADER_PROPERTY = 'A Later Leader Commits';

const hasCommitted = ({ context }: Server): boolean => termAt(context.log, context.commitIndex) === context.currentTerm;
const laterLeaderCommits = (nodes: readonly NodeView[]): boolean =>
  runningServers(nodes).some((server) => isLaterLeader(server) && hasCommitted(server));

const nextLeader: Property = {
  name: LATER_LEADER_PROPERTY,
  about: 'In the end, a new leader is elected and commits an entry.',
  source: '§5.6',
  kind: 'eventually',
  holds: laterLeaderCommits,
  evidence: (nodes) => `No new leader among ${namesOf(runningServers(nodes))} ever commits an entry.`,
};

/**
 * The timing that §5.6 requires: timers fire only when no message is in flight. Under weak fairness, a pre-candidate
 * that cannot win could starve all others. So only the pre-candidate with the newest log repeats its PreVote, and
 * only after all other timers have fired.
 */
const timerMayFire: CheckConfiguration['timerMayFire'] = ({ actor, id }, nodes, { inFlight }) => {
  if (laterLeaderCommits(nodes)) return false;
  // A leader may give up a transfer while its TimeoutNow is still in flight.
  if (inFlight.length > 0) return id === 'transfer';
  const servers = runningServers(nodes);
  const own = servers.find((server) => server.actor === actor) as Server;
  const isRepetition = id.includes('heartbeatInterval');
  if (servers.some(isLaterLeader)) return isRepetition && isLaterLeader(own);
  const isStart =
    servers[0]?.actor === FIRST_SERVER && servers.every(({ context }) => context.currentTerm < FIRST_TERM);
  if (isStart) return actor === FIRST_SERVER;
  if (!isRepetition) return true;
  // A leader that forms a majority alone remains leader until its learner becomes a voter.
  if (isLeader(own)) return isMajority(own.context, (server) => server === actor);
  const mayWait = ({ value, context }: Server) =>
    value === 'preCandidate'
      ? isUpToDate(context.log, lastIndex(own.context.log), lastTerm(own.context.log))
      : value === 'follower' && !isEligibleCandidate(context) && !context.hearsLeader;
  return servers.every(mayWait);
};

export const initialServers = (count: number, settings: Partial<RaftSettings> = {}): readonly Member[] => {
  const all = upTo(count).map((node) => address('raft', `n${node}`));
  return all.map((self) => ({
    address: self,
    role: 'server',
    input: { peers: all.filter((peer) => peer !== self), maxEntries: 1, ...settings },
  }));
};

export const changeMembersRequest = (add: readonly Address[], remove: readonly Address[]) => ({
  type: 'ChangeMembers',
  add,
  remove,
});

export const featureConfiguration = (
  members: readonly Member[],
  events: readonly ExternalRequest['event'][],
  faults: NonNullable<CheckConfiguration['faults']>,
): CheckConfiguration => ({
  members,
  properties: [...serverProperties, ...extensionProperties, nextLeader],
  requests: events.map((event) => ({ to: FIRST_SERVER, from: address('operator', 'o1'), event })),
  requestMayCome: (_, nodes) =>
    runningServers(nodes).some((server) => isLeader(server) && server.context.currentTerm === FIRST_TERM),
  network: { order: 'fifo' },
  faults,
  timerMayFire,
  ignored: TIMING_FIELDS,
});

/**
 * A cluster in which only the first leader's log has the entry that promotes the learner n4. The next leader, n3,
 * replicated only to n4 before it failed.
 */
function afterInterruptedPromotion(): readonly Member[] {
  const [n1, n2, n3, n4] = upTo(4).map((node) => address('raft', `n${node}`)) as [Address, Address, Address, Address];
  const voters = { [n1]: null, [n2]: null, [n3]: null };
  const withLearner = { voters, learners: { [n4]: null } };
  const joint = { voters: { ...voters, [n4]: null }, oldVoters: voters, learners: {} };
  const entryOf = (configuration: object) => ({ kind: 'configuration', term: 1, ...configuration });
  const server = (self: Address, entries: readonly object[], later: readonly object[] = []): Member => {
    const log = Sequence.from([entryOf(withLearner), ...entries]);
    const recovered = { currentTerm: 2, log, configurations: [{ index: 1, ...withLearner }, ...later] };
    return { address: self, role: 'server', input: { peers: [], identities: false, recovered } };
  };
  return [
    server(n1, [entryOf(joint)], [{ index: 2, ...joint }]),
    server(n2, []),
    server(n4, [{ kind: 'noop', term: 2 }]),
  ];
}

/**
 * A cluster whose leader n1 failed after replacing n2 with n4. n2 has no pre-vote, and never learned of its removal.
 * n4 has the newest log. `settings` apply only to n4.
 */
function afterUnnoticedRemoval(settings: Partial<RaftSettings> = {}): readonly Member[] {
  const [n1, n2, n3, n4] = upTo(4).map((node) => address('raft', `n${node}`)) as [Address, Address, Address, Address];
  const members = { voters: { [n1]: null, [n3]: null, [n4]: null }, learners: {} };
  const voter = (self: Address, entries: readonly object[], own = {}): Member => {
    const log = Sequence.from([{ kind: 'configuration', term: 1, ...members }, ...entries]);
    const recovered = { currentTerm: 1, log, configurations: [{ index: 1, ...members }] };
    return { address: self, role: 'server', input: { peers: [], identities: false, recovered, ...own } };
  };
  return [
    { address: n2, role: 'server', input: { peers: [n1, n3], identities: false, preVote: false } },
    voter(n3, []),
    voter(n4, [{ kind: 'noop', term: 1 }], settings),
  ];
}

/** The last term in which the removed server starts an election. */
const LAST_DISTURBED_TERM = 6;

/**
 * A timer schedule in which the removed server times out faster than the voter with the newest log, and gets `terms`
 * terms ahead.
 */
const removedServerIsFaster =
  (terms: number): NonNullable<CheckConfiguration['timerMayFire']> =>
  ({ actor, id }, nodes, { inFlight }) => {
    if (inFlight.length > 0 || laterLeaderCommits(nodes) || id.includes('heartbeatInterval')) return false;
    const [removed, , newest] = runningServers(nodes) as [Server, Server, Server];
    const isAhead = removed.context.currentTerm >= newest.context.currentTerm + terms;
    if (actor === removed.actor) return !isAhead && removed.context.currentTerm < LAST_DISTURBED_TERM;
    return actor !== newest.actor || isAhead;
  };

export const featureModels: readonly Model[] = [
  {
    name: 'leader-leaves',
    about: 'The leader removes itself, while a message may be lost. A later leader must commit.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) =>
      featureConfiguration(initialServers(count), [changeMembersRequest([], [FIRST_SERVER])], { drops: 1 }),
    expected: [{ nodes: 2, distinct: 1_427, depth: 31 }],
  },
  {
    name: 'second-server',
    about:
      'A single server adds a second one, while a message may be lost and one of them may restart. A later leader must commit.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: () => {
      const second = address('raft', 'n2');
      const joining = { address: second, role: 'server', input: { peers: [], join: true } };
      return featureConfiguration([...initialServers(1), joining], [changeMembersRequest([second], [])], {
        crashes: 1,
        drops: 1,
      });
    },
    expected: [{ nodes: 2, distinct: 13_127, depth: 51 }],
  },
  {
    name: 'failed-transfer',
    about: 'The leader hands over, adds a learner, and may crash for good. A later leader must commit.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) =>
      featureConfiguration(
        initialServers(count, { identities: false }).map((member) => ({
          ...member,
          stable: member.address !== FIRST_SERVER,
        })),
        [{ type: 'leadership.transfer' }, changeMembersRequest([address('raft', 'n4')], [])],
        { crashes: 1, restarts: false },
      ),
    expected: [{ nodes: 3, distinct: 1_075_574, depth: 77 }],
  },
  {
    name: 'needed-learner',
    about:
      'A learner has the newest log, and is a voter for the only candidate that could win. A later leader must commit.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: () => featureConfiguration(afterInterruptedPromotion(), [], { drops: 1 }),
    expected: [{ nodes: 3, distinct: 4_675, depth: 54 }],
  },
  {
    name: 'removed-server',
    about: 'A removed server without pre-vote keeps raising the term of one voter. A later leader must commit.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: () => ({
      ...featureConfiguration(afterUnnoticedRemoval(), [], {}),
      timerMayFire: removedServerIsFaster(1),
    }),
    expected: [{ nodes: 3, distinct: 48, depth: 21 }],
  },
  {
    name: 'slow-candidate',
    about: 'As removed-server, but the only voter that can win has no pre-vote either. A later leader must commit.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: () => ({
      ...featureConfiguration(afterUnnoticedRemoval({ preVote: false }), [], {}),
      timerMayFire: removedServerIsFaster(2),
    }),
    expected: [{ nodes: 3, distinct: 58, depth: 24 }],
  },
];
