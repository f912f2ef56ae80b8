import { type Address, nodeOf } from '@synod/protocol';
import { entryForRequest, notLeaderReply, type StateMachine } from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { lastIndex } from '../log.ts';
import { advanceProgress } from '../progress.ts';
import { act, guard, isMajority } from '../rules.ts';
import type { FullDisks } from './state.ts';

// Full disks, which the paper does not cover. The host reports a full disk early, while a reserve remains for
// essential writes: terms, votes, removals and snapshots.

export const fullDiskExtension = (stateMachine: StateMachine) =>
  ({
    guards: diskGuards(stateMachine),
    actions: diskActions,
    prepend: {
      on: {
        'storage.full': { actions: 'noteFullDisk' },
        'storage.room': { actions: 'noteRoom' },
      },
      states: {
        leader: {
          on: {
            ClientRequest: {
              guard: 'lacksRoom',
              actions: 'refuseGrowth',
              description: 'A full disk or the quota allows no more',
            },
          },
        },
      },
    },
    insert: [
      { action: 'noteFollowersDisk', on: ['AppendEntriesReply'], after: ['recordMatch'] },
      { action: 'rememberHeard', on: ['quorum.due'], before: ['awaitMajority'] },
    ],
  }) as const satisfies RaftExtension;

const isFull = ({ disks }: RaftContext, server: Address): boolean => disks !== null && server in disks.full;

export const hasFullDisk = (server: RaftContext): boolean => isFull(server, server.self);

/** Whether there is space for a snapshot, which is a little larger than the state. */
export function hasSpaceForSnapshot({ size, external }: StateMachine, { disks, replicated }: RaftContext): boolean {
  const bytesOf = external?.snapshotSize ?? size;
  return disks === null || bytesOf === undefined || 1.1 * bytesOf(replicated.state) <= disks.room;
}

/** Whether a majority of the servers has responded recently and has disk space. */
function majorityHasRoom(server: RaftContext): boolean {
  const { self, heardFrom, disks, settings } = server;
  const isUp = (each: Address) =>
    each === self || !settings.preVote || heardFrom.includes(each) || disks?.heard.includes(each) === true;
  return isMajority(server, (each) => isUp(each) && !isFull(server, each));
}

/** The full disks after `server` has reported that its disk `where` is full, or has space again. Null if all have space. */
function noted(
  { disks, peers }: RaftContext,
  server: Address,
  where: string | undefined,
  room = disks?.room ?? 0,
): FullDisks | null {
  if (disks?.full[server] === where && disks?.room === room) return disks;
  const { [server]: _, ...others } = disks?.full ?? {};
  const full = where === undefined ? others : { ...others, [server]: where };
  return Object.keys(full).length === 0 ? null : { full, room, heard: disks?.heard ?? peers };
}

const isOverQuota = ({ size }: StateMachine, { settings, replicated }: RaftContext): boolean =>
  settings.maxStateBytes !== null && size !== undefined && size(replicated.state) >= settings.maxStateBytes;

/** Whether a full disk or the quota allows no growth. */
export const lacksDiskSpace = (stateMachine: StateMachine, server: RaftContext): boolean =>
  (server.disks !== null && (!majorityHasRoom(server) || isFull(server, server.self))) ||
  isOverQuota(stateMachine, server);

const diskGuards = (stateMachine: StateMachine) => ({
  /** Removals are always accepted, because they free space. */
  lacksRoom: guard(
    'ClientRequest',
    (server, { command }) => lacksDiskSpace(stateMachine, server) && !stateMachine.isRemoval?.(command),
  ),
});

const diskActions = {
  /**
   * Records that the disk is full. Frees space by dropping the entries that the snapshot covers, which were kept only
   * for lagging followers.
   */
  noteFullDisk: act('storage.full', (server, { where, room }) => {
    const { self, log, lastIncludedIndex } = server;
    return { change: { disks: noted(server, self, where, room), log: log.drop(Math.max(0, lastIncludedIndex - 1)) } };
  }),
  noteRoom: act('storage.room', (server) => ({ change: { disks: noted(server, server.self, undefined) } })),

  /**
   * Refuses a command for lack of space. If the leader's disk is full but a majority has space, the client is told to
   * retry, because another server is about to take over.
   */
  refuseGrowth: act('ClientRequest', (server, request) => {
    const { sequenceNum } = request;
    const { disks, settings } = server;
    if (disks && !majorityHasRoom(server)) {
      const full = Object.entries(disks.full)
        .sort()
        .map(([server, where]) => ({ node: nodeOf(server as Address), where }));
      return { reply: { type: 'ClientReply', status: 'STORAGE_FULL', sequenceNum, disks: full } };
    }
    if (isFull(server, server.self)) return { reply: notLeaderReply(entryForRequest(request), null) };
    return {
      reply: { type: 'ClientReply', status: 'QUOTA_REACHED', sequenceNum, maxBytes: settings.maxStateBytes ?? 0 },
    };
  }),

  /**
   * Records whether a follower's disk is full. If so, replication to it pauses, unless it is needed for a majority. A
   * leader with a full disk transfers leadership to a follower that has space.
   */
  noteFollowersDisk: act('AppendEntriesReply', (server, reply) => {
    const where = reply.success ? reply.fullDisk : undefined;
    if (where === undefined && server.disks === null) return {};
    const { from } = reply;
    const { self, progress, successor, matchIndex, log } = server;
    const disks = noted(server, from, where);
    const next = { ...server, disks };
    if (!majorityHasRoom(next)) return { change: { disks } };
    if (where !== undefined) return { change: { disks, progress: advanceProgress(progress, from, 'refused') } };
    const isReady = isFull(next, self) && successor === null && matchIndex[from] === lastIndex(log);
    return { change: { disks }, ...(isReady && { raise: { type: 'leadership.transfer', to: from } as const }) };
  }),

  /** Saves which servers replied since the last quorum check. They count as up until the next check. */
  rememberHeard: act(({ disks, heardFrom }) =>
    disks === null ? {} : { change: { disks: { ...disks, heard: heardFrom } } },
  ),
};
