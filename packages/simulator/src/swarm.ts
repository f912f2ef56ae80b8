import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { assert, SynodError } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import Tinypool from 'tinypool';
import type { SpecificationReference } from './load/specification.ts';
import { RUN_OPTIONS, WITHIN_SIMULATE } from './options.ts';
import { checkSeeds, mergeSeedsResults, type SeedRange, type SeedsResult } from './seeds.ts';
import type { SeedTask, SeedTaskOptions, SeedTaskResult } from './worker.ts';

/** The options of `swarm`. */
export interface SwarmOptions extends SeedTaskOptions {
  readonly seeds: SeedRange;
  /** Number of worker threads. Default: the number of processors. */
  readonly workers?: number;
  /** Number of seeds that a worker runs at a time. Default: small enough for visible progress. */
  readonly chunk?: number;
  /** Called after each chunk. */
  readonly onProgress?: (progress: SwarmProgress) => void;
  /** Stops the swarm. The result then covers the runs so far. */
  readonly signal?: AbortSignal;
}

export interface SwarmProgress extends SeedsResult {
  /** Total number of seeds. */
  readonly of: number;
  readonly wallSeconds: number;
}

/** The result of `swarm`. */
export interface SwarmResult extends SwarmProgress {
  /** False if the swarm was stopped early. */
  readonly complete: boolean;
}

const WORKER = new URL('./worker.js', import.meta.url);

/**
 * Runs a range of seeds in worker threads. Apart from `wallSeconds`, the result does not depend on their number.
 * @throws SynodError `SEEDS_INVALID` or `SPECIFICATION_NOT_FOUND`. Also throws as `simulate` does.
 */
export async function swarm(reference: SpecificationReference, given: SwarmOptions): Promise<SwarmResult> {
  checkOptions('swarm', given, `${RUN_OPTIONS} seeds workers chunk onProgress signal`, { within: WITHIN_SIMULATE });
  const { seeds, workers = availableParallelism(), chunk, onProgress, signal, ...options } = given;
  const { from, to } = checkSeeds(seeds);
  if (!Number.isInteger(workers) || workers < 1) {
    throw new SynodError('SIMULATION_INVALID', `Invalid number of workers ${workers}; use an integer of at least 1.`);
  }
  if (chunk !== undefined && !(Number.isInteger(chunk) && chunk >= 1)) {
    throw new SynodError('SIMULATION_INVALID', `Invalid chunk size ${chunk}; use an integer of at least 1.`);
  }
  const size = chunk ?? Math.max(1, Math.min(50, Math.ceil((to - from + 1) / (workers * 4))));
  return swarmBy({ seeds, chunk: size, ...(onProgress && { onProgress }) }, async (shares, add) => {
    const pool = new Tinypool({
      // Under Deno, a worker that waits with Atomics never gets its task.
      useAtomics: !process.versions.deno,
      filename: fileURLToPath(WORKER),
      name: 'runSeedTask',
      runtime: 'worker_threads',
      minThreads: workers,
      maxThreads: workers,
    });
    // Leaving the loop closes the shared generator, which stops the other workers too.
    const work = async (): Promise<void> => {
      for (const share of shares) {
        if (signal?.aborted) return;
        const task: SeedTask = { reference, seeds: share, options };
        const result = (await pool.run(task)) as SeedTaskResult;
        if ('refused' in result) throw new SynodError(result.refused.code, result.refused.message);
        add(result.seeds);
      }
    };
    await Promise.all(Array.from({ length: workers }, work)).finally(() => pool.destroy());
  });
}

/**
 * A swarm whose seeds run elsewhere, for example on other machines. `run` receives ranges of `chunk` seeds, and must
 * call `add` once with the result of `runSeeds` for each, in any order.
 * @throws SynodError `SEEDS_INVALID`, or `SIMULATION_ABORTED` if `run` added nothing.
 */
export async function swarmBy(
  { seeds, chunk, onProgress }: Pick<SwarmOptions, 'seeds' | 'onProgress'> & { readonly chunk: number },
  run: (shares: Iterable<SeedRange>, add: (result: SeedsResult) => void) => Promise<void>,
): Promise<SwarmResult> {
  const { from, to } = checkSeeds(seeds);
  assert(Number.isInteger(chunk) && chunk >= 1, 'a chunk has at least one seed');
  const of = to - from + 1;
  const started = performance.now();
  let total: SeedsResult | undefined;
  const progress = (sum: SeedsResult): SwarmProgress => ({
    ...sum,
    failing: [...sum.failing].sort((a, b) => a.seed - b.seed),
    of,
    wallSeconds: (performance.now() - started) / 1_000,
  });
  await run(sharesOf(seeds, chunk), (result) => {
    total = total ? mergeSeedsResults(total, result) : result;
    onProgress?.(progress(total));
  });
  if (!total)
    throw new SynodError(
      'SIMULATION_ABORTED',
      'The simulation was aborted before the first run had finished; run it again.',
    );
  return { ...progress(total), complete: total.runs === of };
}

function* sharesOf({ from, to }: SeedRange, size: number): Generator<SeedRange> {
  for (let next = from; next <= to; next += size) yield { from: next, to: Math.min(to, next + size - 1) };
}
