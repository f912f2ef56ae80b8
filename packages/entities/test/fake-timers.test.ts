import { mock } from 'node:test';
import { createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { entities } from '../src/index.ts';

const machine = createMachine(
  {
    initial: 'loading',
    states: {
      loading: { invoke: { src: 'load', onDone: 'cart' } },
      cart: { after: { 60000: 'expired' } },
      expired: {},
    },
  },
  { actors: { load: fromPromise(async () => {}) } },
);

const RUNNERS = [
  ['Vitest', () => vi.useFakeTimers(), (ms: number) => vi.advanceTimersByTimeAsync(ms)],
  ['node:test', () => mock.timers.enable(), (ms: number) => mock.timers.tick(ms)],
] as const;

afterEach(() => {
  vi.useRealTimers();
  mock.timers.reset();
});

describe.each(RUNNERS)('under the fake timers of %s', (_, enable, advance) => {
  it.each(['a virtual clock', 'the real clock'])('entities run with %s', async (variant) => {
    enable();
    const clock = variant === 'a virtual clock' ? createVirtualClock() : undefined;
    const system = await createSystem({
      node: 'a',
      log: false,
      ...(clock && { clock }),
      storage: createMemoryStorage(),
    });
    const order = (await entities({ system, name: 'order', machine })).get('1');
    await order.create();
    await order.waitFor((snapshot) => snapshot.matches('cart'));
    await (clock?.advance ?? advance)(60_000);
    expect((await order.waitFor((snapshot) => !snapshot.matches('cart'))).value).toBe('expired');
    await system.shutdown();
  });
});
