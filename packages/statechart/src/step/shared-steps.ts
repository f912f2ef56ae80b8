import type { AnyMachineSnapshot, AnyStateMachine, EventFromLogic, SnapshotFrom } from 'xstate';
import type { Engine, Step } from './step.ts';

const MAX_SNAPSHOTS = 1_024;

/**
 * Returns a step function for many instances of one pure machine, whose context is JSON and has few values. Instances
 * in equal states share one snapshot. The step for a frozen event is computed once for each snapshot.
 */
export function shareSteps<TMachine extends AnyStateMachine>(engine: Engine<TMachine>) {
  type Snapshot = SnapshotFrom<TMachine>;
  const snapshots = new Map<string, Snapshot>();
  const steps = new WeakMap<object, WeakMap<object, Step<Snapshot>>>();
  return (before: Snapshot, event: EventFromLogic<TMachine>): Step<Snapshot> => {
    const known = steps.get(before)?.get(event);
    if (known) return known;
    const { snapshot, effects } = engine.step(before, event);
    const { value, context, historyValue } = snapshot as AnyMachineSnapshot;
    const history = Object.entries(historyValue).map(([key, states]) => [key, states.map(({ id }) => id)]);
    const key = JSON.stringify([value, context, history]);
    if (snapshots.size === MAX_SNAPSHOTS) snapshots.clear();
    const step = { snapshot: snapshots.get(key) ?? snapshot, effects };
    snapshots.set(key, step.snapshot);
    if (Object.isFrozen(event)) steps.set(before, (steps.get(before) ?? new WeakMap()).set(event, step));
    return step;
  };
}
