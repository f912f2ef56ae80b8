import type { Chart } from '@synod/protocol';
import type { ChartState } from '@synod/statechart/internal';

// Accessors for chart fields that older traces lack.

/** An actor invoked by a state. */
interface Invoke {
  readonly id: string;
  readonly src: string;
}

type Parts = ChartState & { readonly history?: 'shallow' | 'deep'; readonly invoke?: readonly Invoke[] };

/** A history state's kind, if the chart records it. */
export const historyKind = (state: ChartState): 'shallow' | 'deep' | undefined => (state as Parts).history;

/** The actors that a state invokes; empty if the chart does not record them. */
export const invokesOf = (state: ChartState): readonly Invoke[] => (state as Parts).invoke ?? [];

/** All states of a chart, outer ones before inner ones. */
export function* statesOf({ root }: Chart): Generator<ChartState> {
  yield root;
  yield* descendantsOf(root);
}

/** All states inside of a state, outer ones before inner ones. */
export function* descendantsOf({ states }: ChartState): Generator<ChartState> {
  for (const state of states) {
    yield state;
    yield* descendantsOf(state);
  }
}
