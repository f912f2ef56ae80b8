import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '../src/clock.ts';

/** The two ends of a connection. */
async function connected(): Promise<readonly [Socket, Socket]> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const near = connect(server.address() as { port: number });
  const [far] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => {
    near.destroy();
    far.destroy();
    server.close();
  });
  return [near, far];
}

/** Blocks the process, as if it had no CPU time. */
function standStill(ms: number): void {
  for (const end = performance.now() + ms; performance.now() < end;);
}

it('after a stall, pending I/O is read before overdue timers fire', async () => {
  const [near, far] = await connected();
  const seen: string[] = [];
  far.on('data', (data) => seen.push(data.toString()));
  const timer = new Promise<void>((resolve) => {
    systemClock.setTimer(() => {
      seen.push('timer');
      resolve();
    }, 10);
  });
  near.write('answer');
  standStill(200);
  await timer;
  expect(seen).toEqual(['answer', 'timer']);
});

it('an overdue timer can be cancelled while it waits for I/O', async () => {
  const [near, far] = await connected();
  const seen: string[] = [];
  const timer = systemClock.setTimer(() => seen.push('timer'), 10);
  far.on('data', (data) => {
    timer.cancel();
    seen.push(data.toString());
  });
  near.write('answer');
  standStill(200);
  await once(far, 'data');
  await new Promise<void>((resolve) => systemClock.defer(resolve));
  expect(seen).toEqual(['answer']);
});

it('a timer that is set after long work in the same turn does not fire early', async () => {
  const tookMs = await new Promise<number>((resolve) => {
    setImmediate(() => {
      standStill(50);
      const from = performance.now();
      systemClock.setTimer(() => resolve(performance.now() - from), 60);
    });
  });
  expect(tookMs).toBeGreaterThanOrEqual(59);
});

it('timers fire in order, even if overdue', async () => {
  const seen: string[] = [];
  const set = (name: string, ms: number) =>
    new Promise<void>((resolve) => {
      systemClock.setTimer(() => {
        seen.push(name);
        resolve();
      }, ms);
    });
  const all = [set('late', 10), set('later', 40), set('in time', 100)];
  standStill(45);
  await Promise.all(all);
  expect(seen).toEqual(['late', 'later', 'in time']);
});

it('a timer of 60 days takes 60 days, and an infinite one never fires', () => {
  const day = 86_400_000;
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const seen: string[] = [];
  systemClock.setTimer(() => seen.push('60 days'), 60 * day);
  systemClock.setTimer(() => seen.push('cancelled'), 60 * day).cancel();
  const cancelled = systemClock.setTimer(() => seen.push('cancelled later'), 60 * day);
  const never = systemClock.setTimer(() => seen.push('never'), Number.POSITIVE_INFINITY);
  vi.advanceTimersByTime(59 * day);
  expect(seen).toEqual([]);
  cancelled.cancel();
  vi.advanceTimersByTime(day);
  expect(seen).toEqual(['60 days']);
  vi.advanceTimersByTime(1_000 * day);
  expect(seen).toEqual(['60 days']);
  never.cancel();
  expect(vi.getTimerCount()).toBe(0);
});

it('the event loop turns, even if fake timers were on before Synod loaded', async () => {
  vi.useFakeTimers();
  try {
    vi.resetModules();
    const { nextTurn } = await import('../src/platform/node.ts');
    await new Promise<void>(nextTurn);
  } finally {
    vi.useRealTimers();
  }
});
