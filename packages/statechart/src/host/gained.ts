import type { AnyMachineSnapshot } from 'xstate';
import { describeError } from '../errors.ts';
import { logicNamed } from '../tree/actions.ts';
import { UNKNOWN_EVENT } from '../waiting-deadline.ts';
import { type Timing, timingOf } from './delays.ts';
import type { ActiveInvoke } from './fit-children.ts';
import { stateLabelOf } from './fit-states.ts';
import type { DelayedTransition } from './fit-timers.ts';
import { type InternalActor, isMachineSnapshot } from './internals.ts';
import { withWallClock } from './wall-clock.ts';

// Sets up the delays, invokes and eventless transitions that the states of a restored actor have gained.

export function explained<T>(what: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${what}: ${describeError(cause)}`, { cause });
  }
}

const argumentsOf = (self: InternalActor) => ({
  context: (self._snapshot as AnyMachineSnapshot).context,
  event: UNKNOWN_EVENT,
  self,
  system: self.system,
});

/** Computes the timer of an `after` as if it started at `startedAt`, also if the delay reads `Date.now()`. */
export function timingAfter(
  actor: InternalActor,
  { delay, source }: DelayedTransition,
  startedAt: number,
  firedAt: number | undefined,
): Timing {
  const { machine } = actor._snapshot as AnyMachineSnapshot;
  const compute = () => timingOf(machine, delay, [argumentsOf(actor)], true, startedAt, firedAt) as Timing;
  return explained(`the delay ${delay} of ${stateLabelOf(source)} cannot start`, () =>
    withWallClock(() => startedAt, compute),
  );
}

/** Whether an `always` transition may leave the restored states. Only after a migration can a guard newly pass. */
export function hasNewAlways({ _snapshot: snapshot }: InternalActor, isMigrated: boolean): boolean {
  if (!isMachineSnapshot(snapshot)) return false;
  const { _nodes: active } = snapshot;
  return active.some(({ always }) =>
    always?.some(({ guard, target }) => (!guard || isMigrated) && target?.some((to) => !active.includes(to))),
  );
}

/** Creates the child as XState does when it enters the state. The child starts with its parent. */
export function addChild(parent: InternalActor, { definition }: ActiveInvoke): void {
  const { id, src, systemId, input: given, onSnapshot } = definition;
  const snapshot = parent._snapshot as AnyMachineSnapshot;
  const logic = logicNamed(snapshot.machine, src);
  if (!logic) throw new Error(`the machine has no logic "${src}"`);
  const input: unknown = typeof given === 'function' ? given(argumentsOf(parent) as never) : given;
  const child = parent.system.createActor(logic, { id, src, parent, input, systemId, syncSnapshot: !!onSnapshot });
  parent._snapshot = { ...snapshot, children: { ...snapshot.children, [id]: child } } as AnyMachineSnapshot;
  // XState does not start a child that is immediately done or failed, but its parent must still be notified.
  if (child._snapshot.status !== 'active') parent.defer(() => child.start());
}
