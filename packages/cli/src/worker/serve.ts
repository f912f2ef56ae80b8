import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { fileURLToPath } from 'node:url';
import { natsOptions } from '@synod/nats';
import { serveJobs } from '@synod/nats/internal/queue';
import { SynodError } from '@synod/protocol';
import { printable } from '@synod/runtime/internal/wire';
import { describeError } from '@synod/statechart/internal';
import { interruptible } from '@synod/terminal/interrupt';
import { countWithNoun, type Output } from '@synod/terminal/output';
import { loadNamedSpecification, locateSpecification, specificationNames } from '@synod/workbench/load/specifications';
import Tinypool from 'tinypool';
import * as v from 'valibot';
import {
  findLocalProtocol,
  jobRefusalReason,
  type LocalProtocol,
  protocolFingerprintOf,
  THREAD_MODULE,
  toolsFingerprint,
} from './code.ts';
import { JobRequirements, RemoteTask, type TaskAnswer } from './tasks.ts';
import type { ThreadTask } from './thread.ts';
import { warn } from './warn.ts';

export interface WorkerOptions {
  readonly threads: number;
  readonly json?: boolean;
}

/**
 * Runs `synod worker` until Ctrl-C. It accepts tasks only for `protocols`, or for all built-in protocols if that list
 * is empty.
 */
export async function runWorker(
  url: string,
  protocols: readonly string[],
  { threads }: WorkerOptions,
  output: Output,
): Promise<void> {
  const nats = natsOptions(url);
  const own = protocols.length > 0 ? await Promise.all(protocols.map(given)) : builtIn();
  const code = toolsFingerprint();
  // Containers may share both host name and process id.
  const worker = `${hostname()}/${process.pid}/${randomBytes(2).toString('hex')}`;
  const pool = new Tinypool({
    // Under Deno, a worker that waits with Atomics never gets its task.
    useAtomics: !process.versions.deno,
    filename: fileURLToPath(THREAD_MODULE),
    name: 'runThreadTask',
    runtime: 'worker_threads',
    minThreads: threads,
    maxThreads: threads,
  });
  const onReady = () => {
    const text = `Worker ${worker} waits for jobs at ${nats.servers.join(', ')} with ${countWithNoun(threads, 'thread')}; Ctrl-C ends it.`;
    output.result(text, { event: 'ready', worker, threads, protocols: own.map(({ name }) => name) });
  };
  await interruptible((signal) =>
    serveJobs(nats, {
      name: worker,
      slots: threads,
      signal,
      refusalOf: (needs, job) => decide(own, needs, job, output),
      run: (task, over) => runIn(pool, { own, code }, task, over),
      onReady,
      onEnd: (job, tasks) =>
        output.result(`Left job ${job} after ${countWithNoun(tasks, 'task')}.`, { event: 'left', job, tasks }),
      onTrouble: (error) => warn(output, error),
    }),
  ).finally(() => pool.destroy());
}

const builtIn = (): LocalProtocol[] =>
  specificationNames().map((name) => ({ name, reference: locateSpecification(name) }));

async function given(protocol: string): Promise<LocalProtocol> {
  const located = { name: (await loadNamedSpecification(protocol)).name, reference: locateSpecification(protocol) };
  // Compute the fingerprint now, because the user may edit the module before the first job.
  protocolFingerprintOf(located);
  return located;
}

/** Decides whether the worker accepts a job, and prints the decision. Returns the reason for a refusal. */
function decide(own: readonly LocalProtocol[], offered: unknown, job: string, output: Output): string | undefined {
  const { success, output: needs } = v.safeParse(JobRequirements, offered);
  const reason = success ? jobRefusalReason(own, needs) : 'It cannot read the job; install the same version of Synod.';
  if (reason !== undefined)
    output.result(`This worker cannot take job ${job}. ${printable(reason, 400)}`, { event: 'refused', job, reason });
  else if (success) {
    const protocols = needs.protocols.map(({ name }) => name);
    output.result(`Joined job ${job}: ${protocols.join(', ')}.`, { event: 'joined', job, protocols });
  }
  return reason;
}

/** @throws SynodError `WORKER_CODE_CHANGED`. */
async function runIn(
  pool: Tinypool,
  { own, code }: { readonly own: readonly LocalProtocol[]; readonly code: string },
  received: unknown,
  signal: AbortSignal,
): Promise<TaskAnswer> {
  const { success, output: task } = v.safeParse(RemoteTask, received);
  const located = success ? findLocalProtocol(own, task.protocol) : undefined;
  if (!success || !located) {
    const message = 'A worker got a task that it may not run; check who else publishes to synod-jobs.>.';
    return { refused: { code: 'TASK_INVALID', message } };
  }
  const assignment: ThreadTask = { task, located, code };
  // Each task gets its own signal: the pool may leave its listener behind, and a job has millions of tasks.
  const stop = new AbortController();
  const abort = () => stop.abort();
  signal.addEventListener('abort', abort);
  let answer: TaskAnswer | undefined;
  try {
    answer = await pool.run(assignment, { signal: stop.signal });
  } catch (error) {
    if (signal.aborted) throw error;
    const message = `A worker's thread ended during a task (${describeError(error)}); run it without --workers to see why.`;
    return { refused: { code: 'TASK_FATAL', message } };
  } finally {
    signal.removeEventListener('abort', abort);
  }
  if (answer) return answer;
  const text = `The code of ${located.name} or of Synod changed on disk while this worker ran; start the worker again.`;
  throw new SynodError('WORKER_CODE_CHANGED', text);
}
