import { readFileSync } from 'node:fs';
import { jetstreamManager } from '@nats-io/jetstream';
import { packValue } from '@synod/runtime/internal/wire';
import { startNatsServer, streamsOn } from '@synod/test-support/nats-server';
import { describe, expect, it } from 'vitest';
import type { NatsOptions } from '../src/index.ts';
import { type QueueJob, runJob } from '../src/queue/job.ts';
import { PendingTasks } from '../src/queue/pending-tasks.ts';
import { ensureStream } from '../src/queue/streams.ts';
import { type QueueWorker, serveJobs } from '../src/queue/worker.ts';
import { afterTest, eventually, plainClient, upTo } from './support/nodes.ts';

const jetstream = true;
const exhaustive = { tags: 'exhaustive' };

/** A worker that doubles numbers. It is ready, and ends after the test. */
async function startWorker(nats: NatsOptions, own: Partial<QueueWorker> = {}) {
  const over = new AbortController();
  let ended = Promise.resolve();
  await new Promise<void>((onReady, reject) => {
    const run = async (task: unknown) => 2 * Number(task);
    const worker = { name: crypto.randomUUID(), slots: 2, refusalOf: () => undefined, run, ...own };
    ended = serveJobs(nats, { ...worker, signal: over.signal, onReady });
    ended.catch(reject);
  });
  const stop = () => {
    over.abort();
    return ended;
  };
  afterTest(() => stop().catch(() => {}));
  return { ended, stop };
}

function startJob(nats: NatsOptions, tasks: Iterable<number>, own: Partial<QueueJob<number>> = {}) {
  const over = new AbortController();
  const results: [number, unknown][] = [];
  const onResult = (task: number, result: unknown) => void results.push([task, result]);
  const done = runJob(nats, { needs: null, tasks, onResult, signal: over.signal, ...own }).then(() =>
    results.sort(([a], [b]) => a - b),
  );
  afterTest(() => {
    over.abort();
    return done.catch(() => {});
  });
  return { done, results, abort: () => over.abort() };
}

const doubled = (last: number) => upTo(last).map((task) => [task, 2 * task]);

/** A `run` that never finishes, with the signals of its calls. */
function stuck() {
  const signals: AbortSignal[] = [];
  const run: QueueWorker['run'] = (_, signal) => {
    signals.push(signal);
    return new Promise((_resolve, reject) => signal.addEventListener('abort', reject));
  };
  return { run, signals };
}

describe('the list of pending tasks', () => {
  const bytes = packValue({ result: 'one result' });
  const part = (attempt: string, offset: number, end = bytes.length) => ({
    ...{ number: 0, attempt, offset },
    ...{ bytes: bytes.subarray(offset, end), isLast: end === bytes.length },
  });

  it('counts a task once, though two workers send its result at the same time', () => {
    const results: unknown[] = [];
    const ledger = new PendingTasks(['task'], (...both) => results.push(both));
    ledger.unqueued(1, true);
    const parts = [part('a', 0, 5), part('b', 0, 7), part('a', 6), part('b', 7), part('a', 5), part('c', 0)];
    expect(parts.map((each) => ledger.take(each))).toEqual([true, true, false, true, true, true]);
    expect(results).toEqual([['task', 'one result']]);
    expect(ledger.isDone).toBe(true);
  });
});

describe('a job', () => {
  it('gets one result for each task, also a large one, and leaves no stream', async (context) => {
    const { url: servers } = await startNatsServer(context, { jetstream, config: 'max_payload: 4096' });
    const large = 'x'.repeat(20_000);
    await startWorker({ servers }, { run: async (task) => (task === 1 ? large : 2 * Number(task)) });
    expect(await startJob({ servers }, upTo(20)).done).toEqual([[1, large], ...doubled(20).slice(1)]);
    expect(await streamsOn(servers)).toEqual([]);
  });

  it('fails on a server without JetStream', async (context) => {
    const { url: servers } = await startNatsServer(context);
    await expect(startJob({ servers }, [1]).done).rejects.toMatchObject({ code: 'NATS_JETSTREAM' });
  });

  it('runs with the permissions of the reference, and names a missing one', exhaustive, async (context) => {
    const page = readFileSync(new URL('../../docs/reference/runtime.md', import.meta.url), 'utf8');
    const user = (/\{ user: jobs,.*?\} \}/s.exec(page)?.[0] ?? '').replace('$JOBS_PASSWORD', 'secret');
    const poor = user.replace('user: jobs', 'user: poor').replace('"synod-jobs.>", ', '');
    const { url } = await startNatsServer(context, {
      jetstream,
      config: `authorization { users: [${user}, ${poor}] }`,
    });
    const nats = { servers: url, user: 'jobs', password: 'secret' };
    await Promise.all([startWorker(nats), startWorker(nats)]);
    expect(await startJob(nats, upTo(600)).done).toEqual(doubled(600));
    await expect(startJob({ ...nats, user: 'poor' }, [1]).done).rejects.toMatchObject({ code: 'NATS_PERMISSION' });
  });

  it('reads its tasks lazily, and on abort stops its workers and removes its stream', exhaustive, async (context) => {
    const { url: servers } = await startNatsServer(context, { jetstream });
    const { run, signals } = stuck();
    await startWorker({ servers }, { run });
    function* endless() {
      for (let task = 0; ; task++) yield task;
    }
    const job = startJob({ servers }, endless());
    await eventually(() => expect(signals).toHaveLength(2));
    job.abort();
    expect(await job.done).toEqual([]);
    await eventually(() => expect(signals[0]?.aborted).toBe(true));
    expect(await streamsOn(servers)).toEqual([]);
  });

  it('immediately reassigns the tasks of a worker that stops or fails', exhaustive, async (context) => {
    const { url: servers } = await startNatsServer(context, { jetstream });
    const { run, signals } = stuck();
    const stopping = await startWorker({ servers }, { run });
    const job = startJob({ servers }, upTo(2), { leaseMs: 3_600_000 });
    await eventually(() => expect(signals).toHaveLength(2));
    await stopping.stop();
    const failing = await startWorker({ servers }, { run: () => Promise.reject(new Error('broken')) });
    await expect(failing.ended).rejects.toThrow('broken');
    await startWorker({ servers });
    expect(await job.done).toEqual(doubled(2));
  });

  it('continues after the server has restarted and lost its stream', exhaustive, async (context) => {
    const server = await startNatsServer(context, { jetstream });
    const nats = { servers: server.url };
    let restarted: Promise<void> | undefined;
    const run = async (task: unknown) => {
      if (task === 10) restarted ??= server.stop().then(() => server.start());
      await restarted;
      return 2 * Number(task);
    };
    await startWorker(nats, { run });
    const troubles: string[] = [];
    const job = startJob(nats, upTo(40), { leaseMs: 1_000, onTrouble: ({ code }) => troubles.push(code) });
    expect(await job.done).toEqual(doubled(40));
    expect(troubles).toContain('NATS_UNREACHABLE');
  });

  it('fails with TASK_FATAL after ten unfinished attempts at one task', exhaustive, async (context) => {
    const { url: servers } = await startNatsServer(context, { jetstream });
    const job = startJob({ servers }, [1], { leaseMs: 3_600_000 });
    const [stream = ''] = await eventually(async () => {
      const names = await streamsOn(servers);
      expect(names).toHaveLength(1);
      return names;
    });
    const { consumers } = (await jetstreamManager(await plainClient(servers))).jetstream();
    const consumer = await eventually(() => consumers.get(stream, 'workers'));
    for (const _ of upTo(10)) (await consumer.next())?.nak();
    await startWorker({ servers });
    await expect(job.done).rejects.toMatchObject({ code: 'TASK_FATAL' });
  });

  it('removes the stream of a killed owner, but not that of a running one', exhaustive, async (context) => {
    const { url: servers } = await startNatsServer(context, { jetstream });
    startJob({ servers }, [1]);
    await eventually(async () => expect(await streamsOn(servers)).toHaveLength(1));
    const living = await streamsOn(servers);
    await ensureStream(await jetstreamManager(await plainClient(servers)), 'orphan', 1_000);
    await startWorker({ servers }, { refusalOf: (needs) => (needs === 'second' ? undefined : 'Not this one.') });
    await startJob({ servers }, [1], { needs: 'second' }).done;
    expect(await streamsOn(servers)).toEqual(living);
  });

  it('is not starved by an endless job', exhaustive, async (context) => {
    const { url: servers } = await startNatsServer(context, { jetstream });
    await startWorker({ servers }, { slots: 1 });
    const endless = startJob({ servers }, { [Symbol.iterator]: () => ({ next: () => ({ value: 1 }) }) });
    await eventually(() => expect(endless.results).not.toEqual([]));
    expect(await startJob({ servers }, upTo(5)).done).toEqual(doubled(5));
  });
});
