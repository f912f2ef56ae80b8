import { median } from 'simple-statistics';
import { ExpectedValues } from './book.ts';
import { writeConcurrently } from './load.ts';
import { type ByStore, type KvBenchOptions, withBenchCluster } from './plan.ts';

/**
 * Writes many times, then kills the servers and starts them again.
 * Returns the time until they answer a read, in milliseconds.
 */
export async function measureRestartTime(plan: KvBenchOptions, writes: number): Promise<ByStore<number>> {
  const startMs: ByStore<number> = {};
  for (const store of plan.stores) {
    const progress = (text: string) => plan.progress(`start, ${store.name}: ${text}`);
    startMs[store.name] = await withBenchCluster(plan, store, async (cluster) => {
      const target = { connect: store.connect, endpoints: cluster.endpoints, pids: [], book: new ExpectedValues() };
      await writeConcurrently(target, writes, progress);
      const times: number[] = [];
      for (let round = 0; round < plan.rounds; round++) {
        await cluster.kill();
        const begun = performance.now();
        await cluster.start();
        times.push(performance.now() - begun);
        progress(`first read after ${times.at(-1)?.toFixed(0)} ms`);
      }
      return median(times);
    });
  }
  return startMs;
}
