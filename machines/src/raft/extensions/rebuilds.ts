import type { StateMachine } from '../../_shared/replicated/index.ts';
import type { RaftExtension } from '../extend.ts';
import { configurationsForSnapshot } from '../log.ts';
import { identityFieldOf, isSenderDiskRecognised } from '../recognition.ts';
import { act, guard, isCurrentTerm } from '../rules.ts';
import { compactLog } from './compaction.ts';
import { hasFullDisk } from './full-disks.ts';
import { sendSnapshotPart } from './snapshots.ts';

// A follower whose state differs replaces it with the leader's (no paper). The log cannot repair it, because the same
// entries have led to different states. The follower applies no entry until the snapshot is installed, so its state
// never goes back. It keeps its log and its vote.

export const rebuildExtension = (stateMachine: StateMachine) =>
  ({
    guards: rebuildGuards(stateMachine),
    actions: rebuildActions(stateMachine),
    prepend: {
      on: { 'rebuild.cancel': { actions: 'cancelRebuild' } },
      states: {
        follower: { on: { 'rebuild.request': { actions: 'requestSnapshot' } } },
        leader: {
          on: {
            RequestSnapshot: {
              guard: 'maySendSnapshot',
              actions: 'sendNewSnapshot',
              description: "A follower wants to replace its state with the leader's",
            },
          },
        },
      },
    },
    append: { states: { leader: { entry: 'cancelRebuild' } } },
  }) as const satisfies RaftExtension;

const rebuildGuards = ({ snapshots, external }: StateMachine) => ({
  maySendSnapshot: guard('RequestSnapshot', (server, request) => {
    const { from, lastApplied } = request;
    const isFollower = isCurrentTerm(server, request) && from in server.matchIndex;
    const canSave = snapshots !== undefined && !external && !hasFullDisk(server);
    const isAhead = server.lastApplied >= Math.max(1, lastApplied);
    return isFollower && isSenderDiskRecognised(server, request) && canSave && isAhead && !server.installing[from];
  }),
});

const rebuildActions = (stateMachine: StateMachine) => ({
  requestSnapshot: act((server) => {
    const { leader, currentTerm: term, lastApplied } = server;
    if (leader === null) return {};
    const message = { type: 'RequestSnapshot', term, lastApplied, ...identityFieldOf(server) } as const;
    return { change: { isRebuilding: true }, send: { to: leader, message } };
  }),
  cancelRebuild: act(({ isRebuilding }) => (isRebuilding ? { change: { isRebuilding: false } } : {})),
  /** The leader keeps no applied entry, so that neither its restart nor a new server applies one again. */
  sendNewSnapshot: act('RequestSnapshot', (server, { from, at }) => {
    const compacted = {
      ...compactLog(stateMachine, server),
      log: server.log.drop(server.lastApplied - 1),
      configurations: configurationsForSnapshot(server),
    };
    const { change, send } = sendSnapshotPart({ ...server, ...compacted }, from, 0, at);
    return { change: { ...compacted, ...change }, send };
  }),
});
