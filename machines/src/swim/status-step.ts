import type { MemberStatus } from '@synod/protocol/internal/host';
import { engineFor } from '@synod/statechart';
import type { SnapshotFrom } from 'xstate';
import { isUp } from './claims.ts';
import type { SwimContext } from './context.ts';
import type { Update } from './messages.ts';
import { statusMachine } from './status.ts';
import type { StatusEvent } from './status-rules.ts';

// An entry of the member table is a stored snapshot of the status chart: its `status` names the state.
// So a large table needs no actors.

type Status = MemberStatus | 'unknown';

/** Caches one snapshot for each state, because XState resolves a state slowly. */
const snapshots: Partial<Record<Status, SnapshotFrom<typeof statusMachine>>> = {};

function snapshotIn(status: Status) {
  snapshots[status] ??= statusMachine.resolveState({
    value: status === 'dead' || status === 'left' ? { gone: status } : status,
    context: undefined as never,
  });
  return snapshots[status];
}

function entryOf({ value, context: { known } }: SnapshotFrom<typeof statusMachine>): Update | undefined {
  const status = typeof value === 'string' ? value : value.gone;
  if (status === 'unknown' || !known) return undefined;
  if (status === known.status) return known;
  return { status, node: known.node, incarnation: known.incarnation, metadata: known.metadata } as Update;
}

/**
 * Takes one step of the status chart for `node`, whose entry is `known`.
 * Returns its next entry, all suspicions, and the step's effects.
 */
export function stepStatus(observer: SwimContext, node: string, known: Update | undefined, event: StatusEvent) {
  const before = known?.status === 'suspect' ? observer.suspicions.get(node) : undefined;
  const context = { node, known, suspicion: before, observer, size: observer.size + Number(!isUp(known)) };
  const resumed = { ...snapshotIn(known?.status ?? 'unknown'), context };
  const { snapshot, effects } = engineFor(statusMachine).step(resumed, event);
  const { suspicion } = snapshot.context;
  let { suspicions } = observer;
  if (suspicion !== before) suspicions = suspicion ? suspicions.set(node, suspicion) : suspicions.delete(node);
  return { entry: entryOf(snapshot), suspicions, effects };
}
