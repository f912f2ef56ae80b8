import type { AnyMachineSnapshot } from 'xstate';
import { withWallClock } from '../ambient/wall-clock.ts';
import { describeError } from '../base/errors.ts';
import { UNKNOWN_EVENT } from '../time/waiting-deadline.ts';
import { logicNamed } from '../tree/actions.ts';
import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import { type Timing, timingOf } from '../tree/delays.ts';
import type { ActiveInvoke } from '../versions/fit-children.ts';
import { stateLabelOf } from '../versions/fit-states.ts';
import type { DelayedTransition } from '../versions/fit-timers.ts';

// Sets up the delays, invokes and eventless transitions that the states of a restored actor have gained.

export function explained<T>(what: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${what}: ${describeError(cause)}`, { cause });
  }
}

const argumentsOf = (self: TreeActor) => ({
  context: (self._snapshot as AnyMachineSnapshot).context,
  event: UNKNOWN_EVENT,
  self,
  system: self.system,
});

/** Computes the timer of an `after` as if it started at `startedAt`, also if the delay reads `Date.now()`. */
export function timingAfter(
  actor: TreeActor,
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
export function hasNewAlways({ _snapshot: snapshot }: TreeActor, isMigrated: boolean): boolean {
  if (!isMachineSnapshot(snapshot)) return false;
  const { _nodes: active } = snapshot;
  return active.some(({ always }) =>
    always?.some(({ guard, target }) => (!guard || isMigrated) && target?.some((to) => !active.includes(to))),
  );
}

/** Creates the child as the entry of its state would. The child starts with its parent. */
export function addChild(parent: TreeActor, { definition }: ActiveInvoke): void {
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
