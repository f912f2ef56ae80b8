import type { AnyStateMachine } from 'xstate';
import * as xstate from 'xstate';
import { stateNodesOf } from '../code/machine-parts.ts';
import { chartIndexOf, type IndexedState, selfAndAncestors } from '../targets/chart-index.ts';
import { asRecord } from '../values/as-record.ts';
import { type Formula, formulaOf } from './formula.ts';
import { type MachineMutant, wrongTarget } from './mutants.ts';

/**
 * Proves that a wrong target is only a detour. If two states lead to each other by eventless transitions with opposite
 * guards, the guards decide where a step ends, whichever state it enters first. This holds for every context, so it
 * needs no search.
 */
export function isDetour(machine: AnyStateMachine, { operator, place }: MachineMutant): boolean {
  if (operator !== 'retarget' || !('transition' in place)) return false;
  const index = chartIndexOf(machine);
  const mutated = index.transitions.get(place.transition);
  const [right] = index.targetsOf(place.transition);
  const wrong = wrongTarget(right);
  if (!mutated || !right || !wrong) return false;
  const { source, transition } = mutated;
  // Without `reenter`, only one of the two machines would restart the timers of the source.
  if ([right, wrong].includes(source) && (transition.kind === 'always' || !transition.reenter)) return false;
  // Another region could act during the detour.
  if (selfAndAncestors(right).some(({ state }) => state.kind === 'parallel')) return false;
  // A computed delay could draw a random number, or throw only in the mutant.
  if (computedDelaysOf(wrong).length > 0) return false;
  if (!computedDelaysOf(right).every((name) => formulaOf(machine.implementations.delays[name]))) return false;
  const forth = passageOf(machine, right, wrong);
  const back = passageOf(machine, wrong, right);
  return forth !== undefined && forth.text === back?.text && forth.isNegated !== back.isNegated;
}

const computedDelaysOf = ({ state }: IndexedState): readonly string[] =>
  state.transitions.filter(({ kind, delayMs }) => kind === 'after' && delayMs === undefined).map(({ event }) => event);

/** Returns the condition under which a step passes through a state to another without any effect. */
function passageOf(machine: AnyStateMachine, { state }: IndexedState, to: IndexedState): Formula | undefined {
  const first = state.transitions.find(({ kind }) => kind === 'always');
  if (state.kind !== 'atomic' || state.invoke || first?.targets.join() !== to.state.id) return undefined;
  if ([...state.entry, ...state.exit, ...first.actions].length > 0) return undefined;
  return formulaOfGuard(machine, stateNodesOf(machine.root).find(({ id }) => id === state.id)?.always?.[0]?.guard);
}

function formulaOfGuard(machine: AnyStateMachine, guard: unknown): Formula | undefined {
  if (typeof guard === 'string') return formulaOfGuard(machine, machine.implementations.guards[guard]);
  const { check, guards } = asRecord(guard);
  if (!check) return formulaOf(guard);
  const isNot = check === asRecord(xstate.not(() => true)).check;
  const inner = isNot ? formulaOfGuard(machine, asRecord(guards)[0]) : undefined;
  return inner && { ...inner, isNegated: !inner.isNegated };
}
