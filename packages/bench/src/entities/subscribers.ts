import { type ChildProcess, fork } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { quantile } from 'simple-statistics';
import { cpuUs } from '../kv/usage.ts';
import { OrderAudience } from './audience.ts';
import type { EntitiesBenchPlan } from './measure.ts';

const WARM_UP_SUBSCRIBERS = 100;
const ROUND_UPDATES = 5;

/** The allowance for compiled code and Node's pool of HTTP parsers. */
const SLACK_MB = 3;

/** An owner notices within 10 seconds that an entity has lost its watchers. */
const RELEASE_MS = 15_000;

export function answerOf<T>(child: ChildProcess): Promise<T> {
  return new Promise((resolve, reject) => {
    const fail = () => reject(new Error('a server has exited'));
    child.once('exit', fail).once('message', (message) => {
      child.off('exit', fail);
      resolve(message as T);
    });
  });
}

async function memoryOf(child: ChildProcess) {
  child.send('memory');
  const { heapUsed, external, rss } = await answerOf<NodeJS.MemoryUsage>(child);
  return { heldMb: (heapUsed + external) / 1e6, residentMb: rss / 1e6 };
}

/** Waits until the server holds at most `limitMb`, and returns its memory at that time. */
async function awaitRelease(child: ChildProcess, limitMb: number): Promise<number> {
  for (const end = Date.now() + RELEASE_MS; ; await setTimeout(1_000)) {
    const { heldMb } = await memoryOf(child);
    if (heldMb <= limitMb) return heldMb;
    if (Date.now() > end) throw new Error(`the server holds ${heldMb} MB without subscribers; the limit is ${limitMb}`);
  }
}

async function measureServer(server: string, subscribers: number, orders: number, plan: EntitiesBenchPlan) {
  const child = fork(new URL('stream-server.js', import.meta.url), [server, `${orders}`], {
    execArgv: [...process.execArgv, '--expose-gc'],
    stdio: ['ignore', 2, 2, 'ipc'],
  });
  plan.progress(`${server}, process ${child.pid}: ${subscribers} subscribers of ${orders} orders`);
  const audience = new OrderAudience(await answerOf(child), orders);
  const pids = [child.pid as number];
  const warmUp = Math.min(subscribers, WARM_UP_SUBSCRIBERS);
  await audience.join(warmUp);
  await audience.update(warmUp);
  audience.leave();
  await setTimeout(100);
  const before = await memoryOf(child);
  await audience.join(subscribers);
  const cpuBefore = await cpuUs(pids);
  const delays = await audience.update(Math.max(orders, plan.rounds * ROUND_UPDATES));
  const viewCpuUs = ((await cpuUs(pids)) - cpuBefore) / delays.length;
  const { heldMb, residentMb } = await memoryOf(child);
  const addedMb = heldMb - before.heldMb;
  audience.leave();
  await setTimeout(100);
  const leftMb = (await awaitRelease(child, before.heldMb + SLACK_MB + addedMb / 20)) - before.heldMb;
  child.disconnect();
  const delay = { views: delays.length, p50Ms: quantile(delays, 0.5), p99Ms: quantile(delays, 0.99), viewCpuUs };
  const subscriberKb = (1_000 * addedMb) / subscribers;
  return { server, subscribers, orders, ...delay, addedMb, subscriberKb, leftMb, residentMb };
}

/** It throws if an update is missed, or if memory grows faster than the subscribers or stays after they have left. */
export async function measureEntitySubscribers(plan: EntitiesBenchPlan) {
  const rows = [];
  for (const isShared of plan.stores.includes('local') ? [true, false] : []) {
    let smallestKb: number | undefined;
    for (const count of plan.subscribers) {
      const baseline = await measureServer('baseline', count, isShared ? 1 : count, plan);
      const handler = await measureServer('handler', count, isShared ? 1 : count, plan);
      smallestKb ??= handler.subscriberKb;
      if (handler.addedMb > SLACK_MB + (1.25 * smallestKb * count) / 1_000)
        throw new Error(`the memory of a subscriber has grown from ${smallestKb} to ${handler.subscriberKb} kB`);
      for (const row of [baseline, handler])
        rows.push({ ...row, delayRatio: row.p50Ms / baseline.p50Ms, memoryRatio: row.addedMb / baseline.addedMb });
    }
  }
  return rows;
}
