import type { Chart } from '@synod/protocol';
import type { EnqueuedAction } from '@synod/protocol/internal/trace';
import type { ChartState } from '@synod/statechart/internal';
import { activeStates } from '../chart/active.ts';
import { activeLeaves, type PlacedTransition, pathToState, transitionsByRef } from '../chart/lookup.ts';

/** Transitions that were taken together, with the state values before and after. */
export interface Microstep {
  readonly from: unknown;
  readonly to: unknown;
  readonly taken: readonly string[];
  readonly enqueued?: readonly EnqueuedAction[];
}

const isWithin = (chart: Chart, id: string, outer: ChartState): boolean => pathToState(chart, id).includes(outer);
const isBelow = (chart: Chart, id: string, outer: ChartState): boolean => id !== outer.id && isWithin(chart, id, outer);

/** The ids of the states that a transition exits, including those that it enters again. */
export function exitedBy(chart: Chart, from: unknown, { state, transition }: PlacedTransition): readonly string[] {
  const { targets, reenter } = transition;
  if (targets.length === 0) return [];
  const isInternal = !reenter && targets.every((id) => isWithin(chart, id, state));
  const domain = isInternal
    ? state
    : pathToState(chart, state.id).findLast((outer) => [state.id, ...targets].every((id) => isBelow(chart, id, outer)));
  return activeStates(chart, from).filter((id) => (reenter && !domain) || isBelow(chart, id, domain ?? chart.root));
}

/** XState reports each region's transition. Of two that exit the same state, it takes the inner, or else the first. */
export function withoutPreempted(chart: Chart, from: unknown, refs: readonly string[]): readonly string[] {
  if (refs.length < 2) return refs;
  let kept: { ref: string; state: ChartState; exited: readonly string[] }[] = [];
  for (const ref of refs) {
    const placed = transitionsByRef(chart).get(ref);
    if (!placed) return refs;
    const exited = exitedBy(chart, from, placed);
    const rivals = kept.filter((other) => other.exited.some((id) => exited.includes(id)));
    if (rivals.every(({ state }) => isBelow(chart, placed.state.id, state)))
      kept = [...kept.filter((other) => !rivals.includes(other)), { ref, state: placed.state, exited }];
  }
  return kept.map(({ ref }) => ref);
}

/**
 * The ids of the leaf states that a step left, passed and ended in.
 * After a round trip, a state is in both `left` and `entered`.
 */
export type StepRoute = Readonly<Record<'left' | 'passed' | 'entered', readonly string[]>>;

export function routeOf(chart: Chart, from: unknown, microsteps: readonly Microstep[]): StepRoute {
  const stages = [from, ...microsteps.map(({ to }) => to)].map((value) => activeLeaves(chart, value));
  const before = stages[0] ?? [];
  const after = stages.at(-1) ?? [];
  const hasMoved = (id: string) => stages.some((stage) => !stage.includes(id));
  return {
    left: before.filter(hasMoved),
    passed: [...new Set(stages.flat())].filter((id) => !before.includes(id) && !after.includes(id)),
    entered: after.filter(hasMoved),
  };
}

/** The ids of the states that a step exited, including those that it entered again. */
export function exitedIn(chart: Chart, microsteps: readonly Microstep[]): readonly string[] {
  const exited = microsteps.flatMap(({ from, taken }) =>
    taken.flatMap((ref) => transitionsByRef(chart).get(ref) ?? []).flatMap((placed) => exitedBy(chart, from, placed)),
  );
  return [...new Set(exited)];
}
