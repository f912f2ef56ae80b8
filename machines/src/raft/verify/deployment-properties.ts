import { address, type NodeView, type Property } from '@synod/protocol';
import type { keyValue } from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import { FIRST_SERVER, runningServers } from './feature-models.ts';
import { isLeader } from './properties.ts';

// The properties of the models in deployment-models.ts.

export type Server = NodeView<RaftContext>;
export type Values = typeof keyValue.initial;

export const SECOND_SERVER = address('raft', 'n2');

/**
 * All servers of a model share one state machine.
 * This key in a server's state stands for older code, which lacks the command `swap`.
 */
export const OLD_CODE = 'old code';

/** This key in a server's state stands for code whose `swap` writes another value. */
export const CHANGED_CODE = 'changed code';

export const OTHER_DISK = { id: 7, starts: 1, nonce: 7 };

export const always = (name: string, about: string, holds: (servers: readonly Server[]) => boolean): Property => ({
  ...{ name, about, source: '§2: servers execute the same commands in the same order', kind: 'always' },
  holds: (nodes: readonly NodeView[]) => holds(runningServers(nodes)),
});

export const sometimes = (name: string, about: string, holds: (server: Server) => boolean): Property => ({
  ...{ name, about, source: '§2', kind: 'sometimes' },
  holds: (nodes: readonly NodeView[]) => runningServers(nodes).some(holds),
});

export const groupsDoNotMix = always(
  'Groups Do Not Mix',
  'A server with the data of one group takes no entries of another, and follows none of its leaders.',
  (servers) =>
    servers.every(
      ({ context }) => context.identity?.id !== OTHER_DISK.id || (context.log.length === 1 && !context.leader),
    ),
);

export const foundersAreHeard = always(
  'All Founders Are Heard',
  'Empty servers found no group while one of their founders has data, even if it does not answer.',
  (servers) => servers.every((server) => !isLeader(server)),
);

export const silentFoundersAreAsked: Property = {
  name: 'Silent Founders Are Asked Again',
  about: 'While a founder is silent, the answers of the others do not put off the timeout at which a server asks it.',
  source: '§5.2: only a leader or a granted vote resets the election timer',
  kind: 'step',
  holds(before: NodeView, after: NodeView) {
    const was = before.context as RaftContext;
    const is = after.context as RaftContext;
    const hasHeardFounder =
      Object.keys(is.group?.profiles ?? {}).length > Object.keys(was.group?.profiles ?? {}).length;
    // A server draws a random number whenever it starts its election timer.
    return !hasHeardFounder || is.random === was.random;
  },
};

export const newGroupYields = always(
  'A New Group Yields',
  'A server does not lead once it knows that one of its founders has the data of an earlier group.',
  (servers) => servers.every((server) => !isLeader(server) || !server.context.group?.profiles[FIRST_SERVER]),
);

export const recoveredGroupYields = always(
  'A Recovered Group Yields',
  'A recovered server does not lead once it knows that its peer was recovered too.',
  (servers) => servers.every((server) => !isLeader(server) || !server.context.group?.profiles[SECOND_SERVER]),
);

export const recoveredGroupWaits = always(
  'A Recovered Group Waits',
  'A recovered server takes no request of a client before a majority of its group has joined.',
  (servers) => {
    const hasJoined = servers.some(({ actor, context }) => actor === SECOND_SERVER && context.log.length > 0);
    return hasJoined || servers.every(({ context }) => [...context.log].every(({ kind }) => kind !== 'session'));
  },
);

export const valuesOf = ({ context }: Server) =>
  (context.replicated.state as Values).deleteAll([OLD_CODE, CHANGED_CODE]);

export const sameOutcomes = always(
  'Same Outcomes',
  'Servers that have applied the same entries have the same values, whichever code they run.',
  ([one, other]) =>
    !one || !other || one.context.lastApplied !== other.context.lastApplied || valuesOf(one).equals(valuesOf(other)),
);

/** The index of the first entry with a hash, or infinity. */
export function firstHashedIndex({ context: { log } }: Server): number {
  const at = [...log].findIndex((entry) => 'hash' in entry);
  return at < 0 ? Number.POSITIVE_INFINITY : at + 1;
}

export const hashesConfirmStates = always(
  'A Hash Confirms The State',
  'Servers that have applied an entry with a hash have the same values, whichever code they run.',
  (servers) => {
    const [one, other] = servers.filter((server) => server.context.lastApplied >= firstHashedIndex(server));
    return !one || !other || valuesOf(one).equals(valuesOf(other));
  },
);

export const hashingLeaderWaits: Property = {
  name: 'A Hashing Leader Takes No Command',
  about: 'The state that a leader hashes in slices does not change between them.',
  source: '§2',
  kind: 'step',
  holds(before: NodeView, after: NodeView) {
    const was = before.context as RaftContext;
    const is = after.context as RaftContext;
    const isHashing = typeof was.rehearsal === 'object' && was.rehearsal?.isHashing;
    return !isHashing || is.log.slice(was.log.length).every(({ kind }) => kind !== 'command');
  },
};

/** The entry that has raised the version, with its index. */
export function raisingEntry({ context: { log } }: Server) {
  const at = [...log].findIndex((entry) => entry.kind === 'configuration' && entry.version !== undefined);
  const entry = at < 0 ? undefined : log.at(at);
  return entry?.kind === 'configuration' ? { index: at + 1, ...entry } : undefined;
}

export const versionWaitsForVoters = always(
  'A Version Waits For All Voters',
  'The log requires a version only once every voter has it.',
  (servers) => servers.every((server) => !(SECOND_SERVER in (raisingEntry(server)?.voters ?? {}))),
);

export const oldCodeStops = always(
  'Old Code Stops',
  'A server applies no entry that requires a newer version than it has.',
  (servers) =>
    servers.every(
      (server) => server.actor !== SECOND_SERVER || server.context.lastApplied < (raisingEntry(server)?.index ?? 99),
    ),
);

export const forksStayApart = always(
  'Forks Stay Apart',
  'A server follows no leader that has another entry with the same index and term.',
  (servers) => servers.every(({ actor, context }) => (context.leader ?? actor) === actor),
);

export const outdatedLeaderPassesOn: Property = {
  name: 'An Outdated Leader Passes Its Log On',
  about:
    'A server whose code cannot apply its log does not give up an election that it has won, until a majority has that log.',
  source: '§5.4.1',
  kind: 'step',
  holds(before: NodeView, after: NodeView) {
    const was = before.context as RaftContext;
    const is = after.context as RaftContext;
    const hasWon = is.votedFor === is.self && is.log.length > was.log.length;
    return !(hasWon || isLeader(before as Server)) || isLeader(after as Server) || is.commitIndex === is.log.length;
  },
};

export const lateRepliesRepeatNothing: Property = {
  name: 'Late Replies Repeat No Part',
  about: 'A leader returns to an earlier part of a snapshot only after the follower has answered a later heartbeat.',
  source: '§7',
  kind: 'step',
  holds(before: NodeView, after: NodeView) {
    const was = before.context as RaftContext;
    const is = after.context as RaftContext;
    const earlier = was.installing[SECOND_SERVER];
    const later = is.installing[SECOND_SERVER];
    return !earlier || !later || later.offset >= earlier.offset || (is.confirmed[SECOND_SERVER] ?? 0) > earlier.round;
  },
};
