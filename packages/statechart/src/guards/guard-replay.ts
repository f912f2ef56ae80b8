import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { type GuardExplainer, type GuardOutcome, GuardTap } from './guards.ts';

const taps = new WeakMap<AnyStateMachine, GuardTap>();

/**
 * Evaluates the guards for an event again, as `snapshot.can(event)` does, and returns their outcomes. This explains
 * the past refusals of entities; traces use `GuardRecorder`. It wraps the guards of the snapshot's machine.
 */
export function replayGuards(
  snapshot: AnyMachineSnapshot,
  event: EventObject,
  explain: GuardExplainer,
): readonly GuardOutcome[] {
  const { machine } = snapshot;
  const tap = taps.get(machine) ?? new GuardTap(machine);
  taps.set(machine, tap);
  const outcomes: GuardOutcome[] = [];
  const select = () => machine.getTransitionData(snapshot, event);
  try {
    tap.during((outcome) => outcomes.push(outcome), select, explain);
  } catch {
    // The step threw the same error. The outcomes show how far it came.
  }
  return outcomes;
}
