import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { StepTransaction } from '../host/transaction.ts';
import type { TreeActor } from '../tree/actor.ts';
import type { MachineStateNode } from '../values/record.ts';
import { exitsOnConsumedEvent, type SnapshotToRestore, stateIndexOf } from '../versions/fit-states.ts';
import { migratedStatePath } from '../versions/migration.ts';

// XState finishes a parallel state when its last region enters a final state. A migration can bring that about without
// a step: a booking waits for the regions `staff` and `security`, the first is final, and the next version removes the
// second. The restore then finishes the state.

function isDone(state: MachineStateNode, active: readonly MachineStateNode[]): boolean {
  const inner = active.filter(({ parent }) => parent === state);
  return state.type === 'parallel'
    ? inner.every((region) => isDone(region, active))
    : inner.some(({ type }) => type === 'final');
}

const doneEventOf = ({ id }: MachineStateNode): EventObject => ({ type: `xstate.done.state.${id}` });

/**
 * The parallel states that the migrations have finished, the innermost first. `leaves` are the stored states.
 * A state that was finished before has had its `onDone`, which must not run again.
 */
export function finishedStatesOf(
  fitting: SnapshotToRestore,
  leaves: readonly string[],
  active: readonly MachineStateNode[],
): MachineStateNode[] {
  const { machine, migrations, snapshot, shapes, isMigrated } = fitting;
  if (!isMigrated || snapshot.status !== 'active') return [];
  // A migration maps the states of a removed region to the parallel state itself.
  const shrunk = leaves
    .filter((leaf) => shapes?.[0]?.states[leaf]?.type !== 'final')
    .map((leaf) => stateIndexOf(machine).byPath.get(migrations.reduce(migratedStatePath, leaf)));
  const finished: MachineStateNode[] = [];
  for (const state of active.toReversed()) {
    if (state.type !== 'parallel' || !isDone(state, active)) continue;
    const wasOpen =
      !state.parent ||
      shrunk.includes(state) ||
      finished.some(({ parent }) => parent === state) ||
      exitsOnConsumedEvent(fitting, state, doneEventOf(state).type);
    if (wasOpen) finished.push(state);
  }
  return finished;
}

/** Takes the `onDone` of a finished state, or ends the actor if that is its root. */
export function finishState(actor: TreeActor, state: MachineStateNode, step: StepTransaction): void {
  const snapshot = actor._snapshot as AnyMachineSnapshot;
  const event = doneEventOf(state);
  if (snapshot.status !== 'active' || !snapshot._nodes.includes(state)) return;
  if (state.parent) return actor.send(event);
  const given = state.output;
  const output =
    typeof given === 'function' ? given({ context: snapshot.context, event, self: actor } as never) : given;
  step.touch(actor);
  for (const child of Object.values(snapshot.children)) (child as unknown as TreeActor)._stop();
  actor.system.driver.onUpdate(actor, { ...snapshot, status: 'done', output } as never, event);
}
