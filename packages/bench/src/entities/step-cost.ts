import { fork } from 'node:child_process';
import { once } from 'node:events';
import { median } from 'simple-statistics';
import { takeTurns } from '../rounds.ts';
import { CHECKOUT } from './builds.ts';
import type { EntitiesBenchPlan } from './measure.ts';
import type { StepWorkerConfig } from './step-worker.ts';

function startWorker(name: string, config: StepWorkerConfig) {
  const env = { ...process.env, STEP_WORKER: JSON.stringify(config) };
  const child = fork(new URL('step-worker.js', import.meta.url), { env, stdio: ['ignore', 2, 2, 'ipc'] });
  child.once('exit', (code) => {
    if (code !== 0) throw new Error(`${name}: the worker has failed`);
  });
  const answer = async (): Promise<number> => (await once(child, 'message'))[0];
  const cpuUsOf = (steps: number) => {
    child.send(steps);
    return answer();
  };
  return { name, child, started: answer(), cpuUsOf };
}

/** Compares the CPU time of a step without HTTP or a disk. Each variant has a process, and they take turns. */
export async function measureEntityStep(plan: EntitiesBenchPlan) {
  const { ids, earlier, warmUp } = plan;
  const own = { ids, checkout: CHECKOUT.href, isEntity: true };
  const workers = [startWorker('XState with JSON', { ...own, isEntity: false }), startWorker('entities', own)];
  if (earlier) workers.push(startWorker(`entities of ${earlier.name}`, { ...own, checkout: earlier.checkout.href }));
  await Promise.all(workers.map(({ started }) => started));
  for (const { cpuUsOf } of workers) await cpuUsOf(warmUp);
  const times = (await takeTurns(workers, plan, ({ cpuUsOf }) => cpuUsOf(warmUp))).map((each) => median(each));
  for (const { child } of workers) child.disconnect();
  return times.map((us, at) => ({ step: workers[at]?.name, serverCpuUs: us, ratio: us / (times[0] as number) }));
}
