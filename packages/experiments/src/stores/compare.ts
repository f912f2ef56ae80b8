import type { Operation } from '@synod/checker/history';
import { NODES, STORES } from '@synod/machines/internal/store-comparison';
import { upTo } from '@synod/protocol';
import type { Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import { type ConsistencyResult, judgeStoreHistory, tallyVerdicts } from './consistency.ts';
import { LATENCY, runStore, type Scenario } from './run.ts';

export interface ComparisonOptions {
  /** The seed of the first run. */
  readonly seed: number;
  readonly runs: number;
  /** The share of reads in percent. */
  readonly reads: number;
}

export interface StoreResult {
  readonly store: string;
  readonly consistency: ConsistencyResult;
}

export interface StoreComparison<Figures> extends ComparisonOptions {
  readonly stores: readonly (StoreResult & Figures)[];
}

/** Simulates the scenario on each store, once for each seed. `figuresOf` gets the operations of each run. */
export function compareStores<Figures>(
  scenario: Scenario,
  { seed, runs, reads }: ComparisonOptions,
  output: Output,
  figuresOf: (histories: readonly (readonly Operation[])[]) => Figures,
): StoreComparison<Figures> {
  const progress = createProgressBar(output, STORES.length * runs, 'runs');
  const stores = STORES.map((store, place) => {
    const results = upTo(runs).map((run) => {
      progress.update(place * runs + run - 1, store.name);
      const history = runStore(store, scenario, seed + run - 1, reads / 100);
      return {
        workload: history.filter(({ invokedAt }) => invokedAt < scenario.settledMs),
        verdicts: judgeStoreHistory(history, scenario.settledMs),
      };
    });
    const consistency = tallyVerdicts(
      results.map(({ verdicts }) => verdicts),
      store.guarantees,
    );
    return { store: store.name, consistency, ...figuresOf(results.map(({ workload }) => workload)) };
  });
  progress.stop();
  return { seed, runs, reads, stores };
}

export const describeSetting = ({ seed, runs, reads }: ComparisonOptions): string =>
  `${NODES.length} nodes, ${LATENCY.minMs} to ${LATENCY.maxMs} ms apart, each with a replica and a client; ${reads} % reads; ${runs === 1 ? `seed ${seed}` : `seeds ${seed} to ${seed + runs - 1}`}.`;
