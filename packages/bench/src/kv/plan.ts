import { median } from 'simple-statistics';
import type { Site } from './site.ts';
import type { Cluster } from './store.ts';
import type { Store, StoreName } from './stores.ts';

/** What all measurements need to know. */
export interface Plan {
  readonly site: Site;
  readonly stores: readonly Store[];
  /** How often each measurement is made. */
  readonly rounds: number;
  readonly progress: (text: string) => void;
}

export type OfStore<T> = Partial<Record<StoreName, T>>;

/** Measures each store in turn, with servers of their own in each round, and returns the medians. Rounds count from 1. */
export async function medians(
  plan: Plan,
  measure: (cluster: Cluster, store: Store, round: number) => Promise<number>,
): Promise<OfStore<number>> {
  const values = new Map<StoreName, number[]>(plan.stores.map(({ name }) => [name, []]));
  for (let round = 1; round <= plan.rounds; round++) {
    // The other one begins each time, so that the state of the machine favours neither.
    for (const store of round % 2 === 0 ? [...plan.stores].reverse() : plan.stores) {
      const value = await withCluster(plan, store, (cluster) => measure(cluster, store, round));
      values.get(store.name)?.push(value);
    }
  }
  return Object.fromEntries([...values].map(([name, all]) => [name, median(all)]));
}

/** Starts three servers without data, and kills them when `work` is done. */
export async function withCluster<T>({ site }: Plan, store: Store, work: (cluster: Cluster) => Promise<T>): Promise<T> {
  const cluster = store.create(site);
  try {
    await cluster.start();
    return await work(cluster);
  } finally {
    await cluster.kill();
  }
}
