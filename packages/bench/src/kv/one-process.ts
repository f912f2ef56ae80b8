import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { median } from 'simple-statistics';
import type { KvBenchOptions } from './plan.ts';

const WORKER = fileURLToPath(new URL('./one-process-worker.js', import.meta.url));
/** Puts in progress at once. */
const OUTSTANDING = [64, 512] as const;

/** Puts per second of three nodes in one process, by puts in progress. Each measurement has its own process. */
export async function measureOneProcess(
  plan: KvBenchOptions,
  seconds: number,
): Promise<Readonly<Record<number, number>>> {
  const results: Record<number, number> = {};
  for (const outstanding of OUTSTANDING) {
    const runs: number[] = [];
    for (let round = 1; round <= plan.rounds; round++) {
      const { stdout } = await promisify(execFile)(process.execPath, [WORKER, String(outstanding), String(seconds)]);
      runs.push(Number(stdout));
      plan.progress(`round ${round}, one process, ${outstanding} puts at once: ${Number(stdout).toFixed(0)}/s`);
    }
    results[outstanding] = median(runs);
  }
  return results;
}
