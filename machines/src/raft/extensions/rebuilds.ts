import type { StateMachine } from '../../_shared/replicated/index.ts';
import type { RaftContext } from '../context.ts';
import type { RaftExtension } from '../extend.ts';
import { configurationsForSnapshot } from '../log.ts';
import { identityFieldOf, isSenderDiskRecognised } from '../recognition.ts';
import { act, guard, isCurrentTerm } from '../rules.ts';
import { compactLog } from './compaction.ts';
import { hasFullDisk } from './full-disks.ts';
import { sendSnapshotPart } from './snapshots.ts';

// A follower whose state differs replaces it with that of a source, which first becomes the leader (no paper). The log
// cannot repair it, because the same entries have led to different states. The follower applies no entry until the
// snapshot is installed, so its state never goes back. It keeps its log and its vote.

const handOver = { guard: 'mayHandOverToSource', actions: 'chooseSuccessor' } as const;

export const rebuildExtension = (stateMachine: StateMachine) =>
  ({
    guards: rebuildGuards(stateMachine),
    actions: rebuildActions(stateMachine),
    prepend: {
      on: {
        'rebuild.cancel': { actions: 'cancelRebuild' },
        'snapshot.request': { guard: 'maySave', actions: 'saveAll' },
      },
      states: {
        follower: { on: { 'rebuild.request': { actions: 'requestSnapshot' } } },
        leader: {
          on: {
            'rebuild.request': handOver,
            RequestSnapshot: [
              handOver,
              {
                guard: 'maySendSnapshot',
                actions: 'sendNewSnapshot',
                description: "A follower wants to replace its state with the leader's",
              },
            ],
          },
        },
      },
    },
    append: { states: { leader: { entry: 'cancelRebuild' } } },
  }) as const satisfies RaftExtension;

const canSave = ({ snapshots, external }: StateMachine, server: RaftContext): boolean =>
  snapshots !== undefined && !external && !hasFullDisk(server);

/** A snapshot at `index` or later. The server keeps none of its entries, so that no new server applies one again. */
function snapshotWithoutEntries(stateMachine: StateMachine, server: RaftContext, index: number) {
  const isSaved = server.lastIncludedIndex >= index;
  return {
    ...(!isSaved && { ...compactLog(stateMachine, server), configurations: configurationsForSnapshot(server) }),
    log: server.log.drop((isSaved ? server.lastIncludedIndex : server.lastApplied) - 1),
  };
}

const rebuildGuards = (stateMachine: StateMachine) => ({
  mayHandOverToSource: guard(['rebuild.request', 'RequestSnapshot'], (server, request) => {
    const isCurrent = request.type === 'rebuild.request' || isCurrentTerm(server, request);
    // Only with pre-votes does a leader know who answers.
    const reachable = server.settings.preVote ? server.heardFrom : server.peers;
    return isCurrent && server.successor === null && reachable.includes(request.source);
  }),
  maySave: guard((server) => server.lastApplied > 0 && canSave(stateMachine, server)),
  maySendSnapshot: guard('RequestSnapshot', (server, request) => {
    const { from, source, index } = request;
    const isFollower = isCurrentTerm(server, request) && from in server.matchIndex;
    const hasState =
      source === server.self && server.lastApplied >= Math.max(1, index) && canSave(stateMachine, server);
    return isFollower && isSenderDiskRecognised(server, request) && hasState && !server.installing[from];
  }),
});

const rebuildActions = (stateMachine: StateMachine) => ({
  requestSnapshot: act('rebuild.request', (server, request) => {
    const { leader, currentTerm: term, lastApplied } = server;
    if (leader === null) return {};
    const source = request.source;
    const index = Math.max(request.index, lastApplied);
    const message = { type: 'RequestSnapshot', term, source, index, ...identityFieldOf(server) } as const;
    return { change: { rebuildsFrom: source }, send: { to: leader, message } };
  }),
  cancelRebuild: act(({ rebuildsFrom }) => (rebuildsFrom ? { change: { rebuildsFrom: null } } : {})),
  saveAll: act((server) => ({ change: snapshotWithoutEntries(stateMachine, server, server.lastApplied) })),
  sendNewSnapshot: act('RequestSnapshot', (server, { from, index, at }) => {
    const compacted = snapshotWithoutEntries(stateMachine, server, Math.max(1, index));
    const { change, send } = sendSnapshotPart({ ...server, ...compacted }, from, 0, at);
    return { change: { ...compacted, ...change }, send };
  }),
});
