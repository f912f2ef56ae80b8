import { fileURLToPath } from 'node:url';
import { writeText } from '@synod/files/internal';
import { SynodError } from '@synod/protocol';
import { untilAborted } from '@synod/terminal/interrupt';
import type { Output } from '@synod/terminal/output';
import Tinypool from 'tinypool';
import type { JobResult, MutantFinding, MutantJob } from './jobs.ts';
import type { MutantJobReply } from './worker.ts';

const WORKER = fileURLToPath(new URL('./worker.js', import.meta.url));

export interface FinishedJob {
  readonly job: MutantJob;
  readonly result: JobResult;
}

interface PoolOptions {
  /** A number of threads, or the URL of a NATS server. */
  readonly workers: number | string;
  readonly signal: AbortSignal;
  readonly output: Output;
  readonly onDone: (done: readonly FinishedJob[]) => void;
}

type Add = (job: MutantJob, finding: MutantFinding) => void;

/**
 * Runs jobs until all are done or the signal is aborted, and writes their files.
 * Returns the finished jobs, in the order of `jobs`.
 * @throws SynodError the error of a job.
 */
export async function runMutantJobs(jobs: readonly MutantJob[], options: PoolOptions): Promise<readonly FinishedJob[]> {
  const { workers, signal, output, onDone } = options;
  const done: FinishedJob[] = [];
  const add: Add = (job, { run, ...result }) => {
    if (run !== undefined) writeText(job.file, run, { replaces: 'saved run' });
    done.push({ job, result: { ...result, ...(run !== undefined && { file: job.file }) } });
    onDone(done);
  };
  if (typeof workers === 'number') await inThreads(jobs, workers, signal, add);
  else await (await import('../worker/spread.ts')).distributeSearches({ url: workers, signal, output }, jobs, add);
  return done.sort((a, b) => jobs.indexOf(a.job) - jobs.indexOf(b.job));
}

async function inThreads(jobs: readonly MutantJob[], threads: number, signal: AbortSignal, add: Add): Promise<void> {
  const pool = new Tinypool({
    // Under Deno, a worker that waits with Atomics never gets its task.
    useAtomics: !process.versions.deno,
    filename: WORKER,
    name: 'doJob',
    runtime: 'worker_threads',
    minThreads: threads,
    maxThreads: threads,
  });
  const waiting = jobs.values();
  const work = async (): Promise<void> => {
    for (const job of waiting) {
      if (signal.aborted) return;
      const answer = (await pool.run(job)) as MutantJobReply;
      if ('refused' in answer) throw new SynodError(answer.refused.code, answer.refused.message);
      add(job, answer);
    }
  };
  const all = Promise.all(Array.from({ length: threads }, work));
  try {
    await Promise.race([all, untilAborted(signal)]);
  } finally {
    // Destroying the pool rejects the running jobs, and nobody awaits them any more.
    all.catch(() => {});
    await pool.destroy();
  }
}
