import type { PromiseStart } from '@synod/statechart/internal/host';
import { firstTimerOf } from '../../row/unfinished.ts';
import { idOfRow } from '../../values/ids.ts';
import type { RowView } from '../context.ts';

// Why the calls of promises wait, and what is reported if a wait costs a call.

/** A call waits for its turn under `concurrency` or `rate`, in the pause after a failure, or for the next owner. */
export const WAIT_REASONS = ['turn', 'pause', 'owner'] as const;

export interface CallWait {
  readonly reason: (typeof WAIT_REASONS)[number];
  /** The clock time at which it began to wait for this reason. */
  readonly since: number;
}

/** Whether an entity's next call is left to the next owner. One with a near deadline must begin now. */
export function isLeftToNextOwner({ host, location, state }: RowView): boolean {
  const { context } = host;
  return host.isLeaving(location.shard) && firstTimerOf(state) > context.wallTime() + 3 * context.handOverMs;
}

/** The actors that an event from outside their entity has stopped. */
export const cancelledActors = new WeakSet<object>();

const RAISE_LIMITS = 'If a deadline did that, limit the call with timeoutMs alone, or raise the limits';
const ABANDONED = {
  starting:
    'before the promise could start or restart, as happens if a timer is overdue after downtime. If the call must be made, let that timer wait for it',
  waiting: `while it waited for its turn or for an owner, so it was not called. ${RAISE_LIMITS}`,
  running: `during a call that had waited for its turn, and that may have taken effect. ${RAISE_LIMITS}`,
};

/** Call it when a wait may have cost a promise its call or its result. */
export function reportAbandoned({ host, id }: RowView, start: PromiseStart, phase: keyof typeof ABANDONED): void {
  if (start.hasMachineEnded() || cancelledActors.has(start.actor)) return;
  host.context.onCallAbandoned?.();
  host.callLog.abandoned(
    `An entity "${host.context.name}" has left the state of its promise "${nameOfPromise(start)}" ${ABANDONED[phase]}.`,
    idOfRow(id),
  );
}

export const nameOfPromise = ({ actor: { src, id } }: Pick<PromiseStart, 'actor'>): string =>
  typeof src === 'string' ? src : id;
