import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import type { TraceStatistics } from '../../../src/model/store/statistics.ts';

/** How often each transition of a machine was taken. */
export interface MachineCoverage {
  readonly machine: string;
  readonly transitions: readonly { readonly transition: ChartTransition; readonly count: number }[];
  /** The number of transitions taken at least once. */
  readonly taken: number;
}

const transitionsIn = (state: ChartState): ChartTransition[] => [
  ...state.transitions,
  ...state.states.flatMap(transitionsIn),
];

/** The coverage of each machine, with transitions sorted by descending count. */
export function coverageOf(charts: Iterable<Chart>, taken: ReadonlyMap<string, number>): MachineCoverage[] {
  return [...charts].map(({ id, root }) => {
    const transitions = transitionsIn(root)
      .map((transition) => ({ transition, count: taken.get(transition.ref) ?? 0 }))
      .sort((a, b) => b.count - a.count);
    return { machine: id, transitions, taken: transitions.filter(({ count }) => count > 0).length };
  });
}

const known = new WeakMap<TraceStatistics, { spawns: number; readonly charts: Map<string, Chart> }>();

/** The charts of the actors spawned in the counted range, by id. Each spawn record is parsed once. */
export function spawnedCharts(stats: TraceStatistics): ReadonlyMap<string, Chart> {
  const { trace, spawns } = stats;
  const seen = known.get(stats) ?? { spawns: 0, charts: new Map<string, Chart>() };
  known.set(stats, seen);
  for (; seen.spawns < spawns.length; seen.spawns++) {
    const index = spawns[seen.spawns] as number;
    const record = index >= trace.first ? trace.record(index) : undefined;
    if (record?.type === 'spawn') seen.charts.set(record.chart.id, record.chart);
  }
  return seen.charts;
}
