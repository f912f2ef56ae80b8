import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition, TransitionRef } from '@synod/statechart/internal';
import { statesIn } from './states.ts';

/** The hidden contents of a folded state. */
export interface FoldedContents {
  readonly states: number;
  /** Transitions between the hidden states, which are not drawn. */
  readonly refs: readonly TransitionRef[];
}

/**
 * Folds the states `ids`. Transitions into or out of their descendants are attached to the folded state.
 * The root is never folded.
 */
export function foldStates(
  chart: Chart,
  ids: ReadonlySet<string>,
): { chart: Chart; folded: Map<string, FoldedContents> } {
  const shownAs = new Map<string, string>();
  const visit = (state: ChartState, as: string | undefined, isRoot: boolean): void => {
    if (as !== undefined) shownAs.set(state.id, as);
    const own = as ?? (!isRoot && ids.has(state.id) && state.states.length > 0 ? state.id : undefined);
    for (const child of state.states) visit(child, own, false);
  };
  visit(chart.root, undefined, true);
  const folded = new Map<string, FoldedContents>();
  const toward = (transition: ChartTransition): ChartTransition => ({
    ...transition,
    targets: [...new Set(transition.targets.map((id) => shownAs.get(id) ?? id))],
  });
  const shown = (state: ChartState, isRoot: boolean): ChartState => {
    const own = state.transitions.map(toward);
    if (isRoot || !ids.has(state.id) || state.states.length === 0)
      return { ...state, transitions: own, states: state.states.map((child) => shown(child, false)) };
    const within = state.states.flatMap(statesIn);
    const inner = within.flatMap(({ transitions }) => transitions);
    const leaving = inner.filter(({ targets }) => targets.some((id) => shownAs.get(id) !== state.id));
    const refs = inner.filter((transition) => !leaving.includes(transition)).map(({ ref }) => ref);
    folded.set(state.id, { states: within.length, refs });
    return { ...state, transitions: [...own, ...leaving.map(toward)], states: [] };
  };
  return { chart: { ...chart, root: shown(chart.root, true) }, folded };
}
