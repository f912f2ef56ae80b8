import type { Chart } from '@synod/protocol';
import type { ChartState } from '@synod/statechart/internal';

/** A state and all states within it, in document order. */
export const statesIn = (state: ChartState): ChartState[] => [state, ...state.states.flatMap(statesIn)];

/**
 * The states folded by default: siblings with mostly the same children, such as `wait` and `preCommit` in three-phase
 * commit. Unfolded, their duplicate edges would dominate the chart.
 */
export function foldedByDefault({ root }: Chart): readonly string[] {
  const repeats = (state: ChartState, other: ChartState): boolean => {
    const shared = state.states.filter(({ key }) => other.states.some((child) => child.key === key)).length;
    return state !== other && shared >= 3 && 2 * shared > state.states.length;
  };
  return statesIn(root)
    .filter(({ kind }) => kind === 'compound')
    .flatMap(({ states }) => states.filter((state) => states.some((other) => repeats(state, other))))
    .map(({ id }) => id);
}
