import type { ChartState } from '@synod/statechart/internal';

/** A state and all states within it, in document order. */
export const statesIn = (state: ChartState): ChartState[] => [state, ...state.states.flatMap(statesIn)];
