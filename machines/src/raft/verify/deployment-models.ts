import { type Address, address, type CheckConfiguration, type Member, Sequence } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { keyValue, type StateMachine } from '../../_shared/replicated/index.ts';
import { foundingState, successorState } from '../founding.ts';
import { silentFounders } from '../group.ts';
import {
  CHANGED_CODE,
  forksStayApart,
  foundersAreHeard,
  groupsDoNotMix,
  hashesConfirmStates,
  hashingLeaderWaits,
  lateRepliesRepeatNothing,
  newGroupYields,
  OLD_CODE,
  OTHER_DISK,
  oldCodeStops,
  outdatedLeaderPassesOn,
  raisingEntry,
  recoveredGroupWaits,
  recoveredGroupYields,
  SECOND_SERVER,
  type Server,
  sameOutcomes,
  silentFoundersAreAsked,
  sometimes,
  type Values,
  valuesOf,
  versionWaitsForVoters,
} from './deployment-properties.ts';
import { changeMembersRequest, FIRST_SERVER, initialServers, runningServers } from './feature-models.ts';
import { TIMING_FIELDS } from './model-clusters.ts';
import { isLeader } from './properties.ts';

// Models of an operator's mistakes, and of servers that run different code.

const OPERATOR = address('operator', 'o1');

const apply: typeof keyValue.apply = (state, command, index) => {
  if (command.type === 'swap' && state.has(OLD_CODE)) throw new Error('unknown command');
  const isChanged = command.type === 'swap' && state.has(CHANGED_CODE);
  return keyValue.apply(state, isChanged ? { ...command, value: 2 } : command, index);
};

const hashOf = (state: Values) => JSON.stringify(state.delete(CHANGED_CODE));

/** The key-value store of the specification. Hashing its state takes a leader two slices. */
export const rehearsedKeyValue: typeof keyValue = {
  ...keyValue,
  apply,
  rehearse: apply,
  hashSlice: (state, isFirst) => (isFirst ? undefined : hashOf(state)),
  hasHash: (state, hash) => hashOf(state) === hash,
};

/** The disk of a founded group, on which the client 2 has a session. */
function diskWith(values: Values) {
  const founded = foundingState(keyValue as StateMachine<Values>, values, 1);
  return { ...founded, log: founded.log.append([{ kind: 'session', term: 1 }]) };
}

function swapRequest(sequenceNum: number) {
  const command = { type: 'swap', key: 'x', expected: null, value: 1 };
  return { type: 'ClientRequest', clientId: 2, sequenceNum, answeredBelow: 1, command };
}

/** The disk of a server that has been a group of its own. */
const diskOfOtherGroup = (self: Address) => ({
  currentTerm: 1,
  identity: OTHER_DISK,
  log: Sequence.from([{ kind: 'noop', term: 1 }]),
  configurations: [{ index: 0, voters: { [self]: null }, learners: {} }],
});

/**
 * A disk of a group of two servers, whose log ends with a configuration.
 * Each `nonce` stands for another start of the second server.
 */
function diskOfPair(self: Address, nonce: number, required?: { version: number }) {
  const voters = { [FIRST_SERVER]: { id: 1, starts: 1, nonce: 1 }, [SECOND_SERVER]: { id: 2, starts: 1, nonce } };
  const configuration = { voters, learners: {}, ...required };
  return {
    currentTerm: 1,
    identity: voters[self],
    log: Sequence.from([
      { kind: 'noop', term: 1 },
      { kind: 'configuration', term: 1, ...configuration },
    ]),
    configurations: [{ index: 2, ...configuration }],
  };
}

const withInput = (member: Member, input: object): Member => ({ ...member, input: { ...member.input, ...input } });

/**
 * One election, in term `term`, for which only `candidates` stand.
 * Heartbeats fire while no message is in flight and a follower lags.
 */
const oneElection = (candidates: readonly Address[], term = 1) =>
  ({
    network: { order: 'fifo' },
    ignored: TIMING_FIELDS,
    timerMayFire({ actor, id }, nodes, { inFlight }) {
      const servers = runningServers(nodes);
      const own = servers.find((server) => server.actor === actor) as Server;
      if (id.includes('heartbeatInterval'))
        return inFlight.length === 0 && servers.some(({ context }) => context.commitIndex < own.context.commitIndex);
      const isFirst = servers.every(({ context }) => context.votedFor === null && context.currentTerm < term + 1);
      return id.includes('electionTimeout') && candidates.includes(actor) && isFirst;
    },
    maxInFlight: 5,
  }) as const satisfies Partial<CheckConfiguration>;

export const safeguarded = (count: number, settings = {}) =>
  initialServers(count, { preVote: false, maxEntries: 4, ...settings }).map((member) =>
    withInput(member, { safeguards: {} }),
  );

const isLed: CheckConfiguration['requestMayCome'] = ({ to }, nodes) =>
  runningServers(nodes).some((server) => server.actor === to && isLeader(server));

export const deploymentModels: readonly Model[] = [
  {
    name: 'forgotten-join',
    about: 'A single server with data gets two empty peers that list it as a founder. Its answers may come late.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => ({
      ...oneElection([SECOND_SERVER]),
      maxInFlight: 3,
      members: safeguarded(count).map((member) =>
        member.address === FIRST_SERVER ? withInput(member, { recovered: diskOfOtherGroup(FIRST_SERVER) }) : member,
      ),
      properties: [
        groupsDoNotMix,
        foundersAreHeard,
        sometimes(
          'A Majority Has Met',
          'In some run, the empty peers know each other, but not the third.',
          ({ context }) => silentFounders(context).join() === FIRST_SERVER,
        ),
      ],
    }),
    expected: [{ nodes: 3, distinct: 38_192, depth: 42 }],
  },
  {
    name: 'silent-founder',
    about: 'Two empty servers ask each other, while their third founder never answers.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (count) => ({
      ...oneElection([]),
      members: safeguarded(count).slice(1),
      properties: [
        foundersAreHeard,
        silentFoundersAreAsked,
        sometimes(
          'A Majority Has Met',
          'In some run, the two know each other.',
          ({ context }) => silentFounders(context).join() === FIRST_SERVER,
        ),
      ],
    }),
    expected: [{ nodes: 3, distinct: 10, depth: 7 }],
  },
  {
    name: 'overlooked-founder',
    about: 'Two servers have a group in which their third founder has never taken part. That one has other data.',
    nodes: { default: 3, min: 3, max: 3 },
    configure(count) {
      const members = safeguarded(count);
      const diskOf = (id: number) => ({ id, starts: 1, nonce: id });
      const voters = Object.fromEntries(members.map((member, at) => [member.address, at === 0 ? null : diskOf(at)]));
      const younger = (self: Address) => ({
        ...diskOfOtherGroup(self),
        identity: voters[self],
        configurations: [{ index: 0, voters, learners: {} }],
      });
      return {
        ...oneElection([SECOND_SERVER]),
        maxInFlight: 3,
        members: members.map((member, at) =>
          withInput(member, { recovered: (at === 0 ? diskOfOtherGroup : younger)(member.address) }),
        ),
        properties: [
          groupsDoNotMix,
          newGroupYields,
          sometimes('A Leader', 'In some run, the younger group leads.', isLeader),
        ],
      };
    },
    expected: [{ nodes: 3, distinct: 21_496, depth: 35 }],
  },
  {
    name: 'swapped-disk',
    about: "At any time, a follower returns with the disk of another group's server.",
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      ...oneElection([FIRST_SERVER]),
      members: safeguarded(count).map((member) => ({
        ...member,
        stable: member.address === FIRST_SERVER,
        inputOnNewDisk: { ...member.input, recovered: diskOfOtherGroup(member.address) },
      })),
      faults: { lostDisks: 1 },
      properties: [groupsDoNotMix, sometimes('A Leader', 'In some run, a server leads.', isLeader)],
    }),
    expected: [{ nodes: 2, distinct: 15_769, depth: 32 }],
  },
  {
    name: 'two-recoveries',
    about: 'An operator has recovered both servers of a group. Their answers to each other may come late.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      ...oneElection([FIRST_SERVER]),
      members: safeguarded(count).map((member, at) => {
        const succession = { state: keyValue.initial, self: member.address, peers: [`n${2 - at}`], minIndex: 0 };
        const recovered = successorState(keyValue as StateMachine, {}, { ...succession, nonce: at });
        return withInput(member, { recovered });
      }),
      properties: [recoveredGroupYields, sometimes('A Leader', 'In some run, a server leads.', isLeader)],
    }),
    expected: [{ nodes: 2, distinct: 828, depth: 31 }],
  },
  {
    name: 'recovery-with-peer',
    about: 'A client calls a recovered server at any time, while its empty peer joins.',
    nodes: { default: 2, min: 2, max: 2 },
    configure(count) {
      const succession = { state: keyValue.initial, self: FIRST_SERVER, peers: ['n2'], minIndex: 0, nonce: 0 };
      const recovered = successorState(keyValue as StateMachine, {}, succession);
      return {
        ...oneElection([FIRST_SERVER]),
        maxInFlight: 3,
        members: safeguarded(count).map((member, at) => withInput(member, at === 0 ? { recovered } : { join: true })),
        requests: [{ to: FIRST_SERVER, from: OPERATOR, event: { type: 'RegisterClient' } }],
        requestMayCome: isLed,
        properties: [
          recoveredGroupWaits,
          sometimes(
            'A Client Is Served',
            'In some run, it gets a session.',
            ({ context }) => context.replicated.sessions.size > 0,
          ),
        ],
      };
    },
    expected: [{ nodes: 2, distinct: 139, depth: 30 }],
  },
  {
    name: 'older-copy',
    about: 'Two servers have different entries with the same index and term, as after a restore from older copies.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      ...oneElection([FIRST_SERVER]),
      members: safeguarded(count).map((member, at) => {
        const disk = diskOfPair(member.address, 2);
        return withInput(member, { recovered: { ...disk, log: diskOfPair(member.address, 2 + at).log } });
      }),
      properties: [
        forksStayApart,
        sometimes('A Candidate', 'In some run, a server stands.', ({ context }) => context.currentTerm > 1),
      ],
    }),
    expected: [{ nodes: 2, distinct: 66, depth: 15 }],
  },
  {
    name: 'outdated-longest-log',
    about: 'The server with the longest log has too low a version to apply it.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      ...oneElection([FIRST_SERVER, SECOND_SERVER]),
      maxInFlight: 3,
      members: safeguarded(count, { identities: false, preVote: true }).map((member, at) => {
        const disk = diskOfPair(member.address, 2, { version: 2 });
        const log = at === 0 ? disk.log.append([{ kind: 'noop', term: 1 }]) : disk.log;
        return withInput(member, { recovered: { ...disk, log }, safeguards: { version: 1 + at } });
      }),
      properties: [
        outdatedLeaderPassesOn,
        sometimes(
          'The Log Arrives',
          'In some run, the other server gets it.',
          ({ actor, context }) => actor === SECOND_SERVER && context.log.length > 2,
        ),
      ],
    }),
    expected: [{ nodes: 2, distinct: 1_425, depth: 29 }],
  },
  {
    name: 'old-code',
    about: 'The code of one server throws for a command. Either server may lead.',
    nodes: { default: 2, min: 2, max: 2 },
    configure(count) {
      return {
        ...oneElection([FIRST_SERVER, SECOND_SERVER]),
        members: safeguarded(count, { identities: false }).map((member, at) =>
          withInput(member, { recovered: diskWith(at === 0 ? keyValue.initial : keyValue.initial.set(OLD_CODE, 1)) }),
        ),
        requests: [FIRST_SERVER, SECOND_SERVER].map((to) => ({ to, from: OPERATOR, event: swapRequest(1) })),
        requestMayCome: isLed,
        properties: [
          sameOutcomes,
          sometimes('A Command Takes Effect', 'In some run, a server applies it.', (server) =>
            valuesOf(server).has('x'),
          ),
        ],
      };
    },
    expected: [{ nodes: 2, distinct: 208, depth: 21 }],
  },
  {
    name: 'costly-hash',
    about: "A follower's code gives a command another result. The leader hashes its state later, in two slices.",
    nodes: { default: 2, min: 2, max: 2 },
    configure: (count) => ({
      ...oneElection([FIRST_SERVER]),
      members: safeguarded(count, { identities: false }).map((member, at) =>
        withInput(member, { recovered: diskWith(at === 0 ? keyValue.initial : keyValue.initial.set(CHANGED_CODE, 1)) }),
      ),
      requests: [swapRequest(1), swapRequest(2), { type: 'hash.request' }, { type: 'hash.request' }].map((event) => ({
        to: FIRST_SERVER,
        from: OPERATOR,
        event,
      })),
      requestMayCome: isLed,
      properties: [
        hashesConfirmStates,
        hashingLeaderWaits,
        sometimes(
          'A Difference Is Found',
          'In some run, the follower stops at the hash.',
          ({ context }) => !!context.unapplied?.differs,
        ),
      ],
    }),
    expected: [{ nodes: 2, distinct: 4_149, depth: 30 }],
  },
  {
    name: 'new-version',
    about: 'A server with version 2 is asked to require it, and to add a server with version 1.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: () => ({
      ...oneElection([FIRST_SERVER]),
      members: [
        ...initialServers(1, { preVote: false, identities: false, maxEntries: 4 }).map((member) =>
          withInput(member, { safeguards: { version: 2 } }),
        ),
        { address: SECOND_SERVER, role: 'server', input: { peers: [], join: true, identities: false, safeguards: {} } },
      ],
      requests: [{ ...changeMembersRequest([], []), version: 2 }, changeMembersRequest([SECOND_SERVER], [])].map(
        (event) => ({ to: FIRST_SERVER, from: OPERATOR, event }),
      ),
      requestMayCome: isLed,
      properties: [
        versionWaitsForVoters,
        oldCodeStops,
        sometimes(
          'A Version Is Raised',
          'In some run, the log requires version 2.',
          (server) => !!raisingEntry(server),
        ),
      ],
    }),
    expected: [{ nodes: 2, distinct: 101, depth: 23 }],
  },
  {
    name: 'late-snapshot-reply',
    about: 'A leader sends a snapshot of four parts. A message may arrive twice, and the follower may restart.',
    nodes: { default: 2, min: 2, max: 2 },
    configure(count) {
      const founded = foundingState(keyValue as StateMachine<Values>, keyValue.initial, 3);
      const part = { kind: 'state', state: [] } as const;
      const recovered = { ...founded, snapshot: founded.snapshot.append([part, part]) };
      return {
        ...oneElection([FIRST_SERVER]),
        members: initialServers(count, { preVote: false, identities: false }).map((member) =>
          member.address === FIRST_SERVER ? { ...withInput(member, { recovered }), stable: true } : member,
        ),
        network: { order: 'unordered' },
        faults: { duplicates: 1, crashes: 1 },
        properties: [
          lateRepliesRepeatNothing,
          sometimes(
            'A Snapshot Arrives',
            'In some run, the follower installs it.',
            ({ actor, context }) => actor === SECOND_SERVER && context.lastApplied > 0,
          ),
        ],
      };
    },
    expected: [{ nodes: 2, distinct: 1_538, depth: 32 }],
  },
];
