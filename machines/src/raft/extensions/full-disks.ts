import { type Address, nodeOf, type Received } from '@synod/protocol';
import { entryForRequest, notLeaderReply, type StateMachine, sizeOf } from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import { timeOf } from '../events.ts';
import type { RaftExtension } from '../extend.ts';
import { isReceiving } from '../flow.ts';
import { lastIndex } from '../log.ts';
import type { AppendEntriesReply } from '../messages.ts';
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
    append: { states: { leader: { entry: 'presumeAllUp' } } },
    insert: [
      { action: 'rememberHeard', on: ['AppendEntriesReply'], before: ['recordMatch', 'goBack'] },
      { action: 'noteFollowersDisk', on: ['AppendEntriesReply'], after: ['recordMatch'] },
    ],
  }) as const satisfies RaftExtension;

const isFull = ({ disks }: RaftContext, server: Address): boolean => disks !== null && server in disks.full;

export const hasFullDisk = (server: RaftContext): boolean => isFull(server, server.self);

/** Whether there is space for a snapshot, which is a little larger than the state. */
export function hasSpaceForSnapshot({ size, external }: StateMachine, { disks, replicated }: RaftContext): boolean {
  const bytesOf = external?.snapshotSize ?? size;
  return disks === null || bytesOf === undefined || 1.1 * bytesOf(replicated.state) <= disks.room;
}

/** Whether a snapshot is too large for a full disk. Without `size`, only its saved parts show this. */
export const exceedsRoom = ({ size, external }: StateMachine, server: RaftContext, parts: Iterable<unknown>): boolean =>
  !size && !external && hasFullDisk(server) && sizeOf([...parts]) > (server.disks?.room ?? 0);

/** Whether a majority of the servers has responded recently and has disk space. */
function majorityHasRoom(server: RaftContext): boolean {
  const { self, disks } = server;
  const isUp = (each: Address) => each === self || !disks || disks.heard.includes(each) || disks.hearing.includes(each);
  return isMajority(server, (each) => isUp(each) && !isFull(server, each));
}

/** The full disks after `server` reports that its disk `where` is full, or has space again. Null if all have space. */
function noted(
  { disks, peers }: RaftContext,
  server: Address,
  where: string | undefined,
  at: number,
  room = disks?.room ?? 0,
): FullDisks | null {
  if (disks?.full[server] === where && disks?.room === room) return disks;
  const { [server]: _, ...others } = disks?.full ?? {};
  const full = where === undefined ? others : { ...others, [server]: where };
  return Object.keys(full).length === 0 ? null : { heard: peers, hearing: [], since: at, ...disks, full, room };
}

/** Records that the sender is up. A server counts as down once it has been silent for a whole period. */
export function rememberHeard(
  { disks, peers, flows, settings }: RaftContext,
  { from, at }: Received<AppendEntriesReply>,
) {
  if (disks === null) return {};
  const { hearing, since } = disks;
  // The clock may have jumped back.
  if (Math.abs(at - since) < settings.electionTimeoutMs[1])
    return hearing.includes(from) ? {} : { change: { disks: { ...disks, hearing: [...hearing, from] } } };
  const heard = peers.filter((peer) => hearing.includes(peer) || isReceiving(flows[peer], settings, at));
  return { change: { disks: { ...disks, heard, hearing: [from], since: at } } };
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
  noteFullDisk: act('storage.full', (server, event) => {
    const { self, log, lastIncludedIndex } = server;
    const disks = noted(server, self, event.where, timeOf(event), event.room);
    return { change: { disks, log: log.drop(Math.max(0, lastIncludedIndex - 1)) } };
  }),
  noteRoom: act('storage.room', (server, event) => ({
    change: { disks: noted(server, server.self, undefined, timeOf(event)) },
  })),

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
    const { from, at } = reply;
    const { self, progress, successor, matchIndex, log } = server;
    const disks = noted(server, from, where, at);
    const next = { ...server, disks };
    if (!majorityHasRoom(next)) return { change: { disks } };
    if (where !== undefined) return { change: { disks, progress: advanceProgress(progress, from, 'refused') } };
    const isReady = isFull(next, self) && successor === null && matchIndex[from] === lastIndex(log);
    return { change: { disks }, ...(isReady && { raise: { type: 'leadership.transfer', to: from, at } as const }) };
  }),

  /** A new leader has had no time to hear anybody. */
  presumeAllUp: act(({ disks, peers }, event) =>
    disks === null ? {} : { change: { disks: { ...disks, heard: peers, hearing: [], since: timeOf(event) } } },
  ),
  rememberHeard: act('AppendEntriesReply', rememberHeard),
};
