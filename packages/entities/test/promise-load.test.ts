/** @module-tag slow */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import { assign, fromPromise, setup } from 'xstate';
import type { PromisePolicy } from '../src/api/types.ts';
import type { Entities } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { range, TestInstances } from './instances.ts';

type Charge = (args: { signal: AbortSignal; input: unknown }) => Promise<unknown>;

const invoiceWith = (charge: Charge, deadlineMs?: number) =>
  setup({ types: { context: {} as Record<string, unknown> }, actors: { charge: fromPromise(charge) } }).createMachine({
    id: 'invoice',
    context: ({ input }) => ({ input }),
    initial: 'charging',
    states: {
      charging: {
        invoke: {
          src: 'charge',
          input: ({ context }: { context: Record<string, unknown> }) => context.input,
          onDone: { target: 'paid', actions: assign(({ event }) => ({ output: event.output })) },
          onError: {
            target: 'failed',
            actions: assign(({ event }) => ({ code: (event.error as { code?: string }).code })),
          },
        },
        after: deadlineMs ? { [deadlineMs]: 'expired' } : {},
      },
      paid: {},
      failed: {},
      expired: {},
    },
  });

const never = () => new Promise<never>(() => {});
const down = () => Promise.reject(new Error('down'));

let test: TestInstances;
beforeEach(() => {
  test = new TestInstances();
});

const open = (charge: Charge, policy: PromisePolicy, deadlineMs?: number, node = 'a'): Promise<Entities> =>
  test.open(node, invoiceWith(charge, deadlineMs), { actors: { charge: policy } }) as never;
const create = (invoices: Entities, count = 1) =>
  test.settle(Promise.all(range(count).map((id) => invoices.get(`${id}`).create(id))));
const after = (ms: number, invoices: Entities, id = '0') =>
  test.clock.advance(ms).then(() => test.settle(invoices.get(id).getSnapshot()));
const idsIn = (invoices: Entities, state: string) => test.ids(invoices.list({ state }));
const logged = (code: string) => test.logs.filter((entry) => entry.code === code);

function counter(invoices: Entities, name: string) {
  const observer = observeEntities(invoices);
  return async () => Number(new RegExp(`^synod_entities_${name}\\S+ (\\d+)`, 'm').exec(await observer.metrics())?.[1]);
}

/** A function that records the times of its calls. */
function timed(work: Charge) {
  const times: number[] = [];
  const charge: Charge = (args) => {
    times.push(test.clock.now());
    return work(args);
  };
  return { times, charge };
}

describe('`timeoutMs`', () => {
  it('aborts each attempt, and gives the last error to the machine', async () => {
    const charge = vi.fn<Charge>(({ signal: _ }) => never());
    const retryIf = vi.fn(() => true);
    const invoices = await open(charge, { attempts: 2, timeoutMs: 500, retryIf });
    await create(invoices);
    expect((await after(600, invoices))?.waiting.promises).toMatchObject([{ failures: 1 }]);
    expect(await after(3_000, invoices)).toMatchObject({
      value: 'failed',
      context: { code: 'ENTITY_PROMISE_TIMEOUT' },
    });
    const error = { code: 'ENTITY_PROMISE_TIMEOUT', definite: false };
    expect(charge.mock.calls.map(([{ signal }]) => signal.reason)).toMatchObject([error, error]);
    expect(retryIf.mock.calls).toMatchObject([[error]]);
  });

  it('does not count the wait for a turn', async () => {
    const charge = vi.fn(() => test.sleep(2_000));
    const invoices = await open(charge, { concurrency: 2, timeoutMs: 2_500 });
    await create(invoices, 20);
    await test.clock.advance(21_000);
    expect([(await idsIn(invoices, 'paid')).length, charge.mock.calls.length, test.logs]).toEqual([20, 20, []]);
  });

  it.each([
    [5_000, 5],
    [1e9, 31],
  ])('leaves its turn to a function that ignores it and takes %i ms, for %i seconds', async (ms, seconds) => {
    const { times, charge } = timed(() => test.sleep(ms));
    const invoices = await open(charge, { concurrency: 1, timeoutMs: 1_000 });
    await create(invoices, 2);
    expect((await after(1_100, invoices))?.value).toBe('failed');
    await test.clock.advance(40_000);
    expect(times.map((time) => Math.floor(time / 1_000))).toEqual([0, seconds]);
  });

  it.each([
    ['has not read its signal', 'late', () => test.sleep(700).then(() => 'late')],
    ['has read its signal', 'second', ({ signal: _ }) => test.sleep(700).then(() => 'partial')],
  ] as [string, string, Charge][])('takes, after a late call that %s, the %s result', async (_, output, first) => {
    const charge = vi.fn<Charge>(async () => 'second').mockImplementationOnce(first);
    const invoices = await open(charge, { attempts: 2, timeoutMs: 500 });
    await create(invoices);
    expect(await after(3_000, invoices)).toMatchObject({ value: 'paid', context: { output } });
    expect(test.logs).toMatchObject([
      { code: 'ENTITY_PROMISE_FAILED', text: expect.stringContaining('has not ended within 500 ms') },
      { code: 'ENTITY_PROMISE_TIMEOUT', text: expect.stringContaining('"0"') },
    ]);
  });

  it('leaves no timer behind', async () => {
    await create(await open(never, { timeoutMs: 1e9, concurrency: 1, rate: { calls: 1, perMs: 1e9 } }), 3);
    await test.shutdown('a');
    await test.clock.advance(1_000);
    expect([test.clock.pending, test.logs]).toEqual([0, []]);
  });
});

describe('a deadline of a promise with a queue', () => {
  it('is reported for each call that it skips or cuts short, without a flood', async () => {
    const invoices = await open(() => test.sleep(2_000), { concurrency: 2 }, 4_500);
    const abandoned = counter(invoices, 'promises_abandoned_total');
    await create(invoices, 50);
    await test.clock.advance(10_000);
    expect([(await idsIn(invoices, 'expired')).length, await abandoned()]).toEqual([46, 46]);
    expect(test.logs).toMatchObject([
      { code: 'ENTITY_PROMISE_ABANDONED', count: 1, text: expect.stringContaining('may have taken effect') },
      { code: 'ENTITY_PROMISE_ABANDONED', count: 1, text: expect.stringContaining('was not called') },
      { code: 'ENTITY_PROMISE_ABANDONED', count: 1, text: expect.stringContaining('may have taken effect') },
      { code: 'ENTITY_PROMISE_ABANDONED', count: 1, text: expect.stringContaining('was not called') },
    ]);
    const named = test.logs.flatMap(({ text }) => JSON.parse(`[${/Ids: (.*)\.$/.exec(text)?.[1]}]`));
    expect(named.sort()).toEqual(await idsIn(invoices, 'expired'));
  });

  it.each([
    [1, ['ENTITY_PROMISE_ABANDONED']],
    [2, []],
  ])('is reported for a slow call only if it has waited (concurrency %i)', async (concurrency, codes) => {
    const invoices = await open(({ input }) => test.sleep(input ? 1e9 : 100), { concurrency }, 4_500);
    await create(invoices, 2);
    expect((await after(10_000, invoices, '1'))?.value).toBe('expired');
    expect(test.logs.map(({ code }) => code)).toEqual(codes);
  });
});

describe('a pause', () => {
  async function retryTimes(isVirtual = false) {
    test = new TestInstances();
    const { advance: _, ...plain } = test.clock;
    await test.start('a', { clock: isVirtual ? test.clock : plain });
    const { times, charge } = timed(down);
    await create(await open(charge, { attempts: 2, backoffMs: 10_000 }), 20);
    await test.clock.advance(20_000);
    return times.slice(20).map((time) => time - (times[0] as number));
  }

  it('has jitter, which the seed decides', async () => {
    const times = await retryTimes();
    expect(new Set(times).size).toBeGreaterThan(15);
    expect(Math.min(...times)).toBeGreaterThanOrEqual(10_000);
    expect(Math.max(...times)).toBeLessThan(15_010);
    expect(await retryTimes()).toEqual(times);
  });

  it('is exact on a virtual clock', async () => {
    const times = await retryTimes(true);
    expect(times.map((ms) => Math.floor(ms / 10))).toEqual(Array(20).fill(1_000));
  });

  it('that an error names outlasts a crash', async () => {
    const { times, charge } = timed(() => Promise.reject(Object.assign(new Error('busy'), { seconds: 120 })));
    const retryAfterMs = (error: unknown) => (error as { seconds: number }).seconds * 1_000;
    const policy = { attempts: 2, backoffMs: 10, retryAfterMs };
    await create(await open(charge, policy));
    await test.clock.advance(100);
    await test.kill('a');
    expect((await after(130_000, await open(charge, policy, undefined, 'b')))?.value).toBe('failed');
    expect(times.map((time) => Math.floor(time / 1_000))).toEqual([0, 120]);
    expect(test.logs.map(({ code }) => code)).toEqual(['ENTITY_PROMISE_FAILED', 'ENTITY_PROMISE_FAILED']);
  });

  it.each([
    ['undefined', () => undefined, 4, []],
    ['a time that has passed', () => -5, 0, []],
    ['NaN', () => Number.NaN, 4, ['ENTITY_INVALID']],
    ['text', () => '120', 4, ['ENTITY_INVALID']],
    ['a time of day', () => 1.8e12, 4, ['ENTITY_INVALID']],
    ['an error', () => JSON.parse(''), 4, ['ENTITY_INVALID']],
  ])('follows `retryAfterMs` that gives %s', async (_, retryAfterMs, seconds, codes) => {
    const { times, charge } = timed(down);
    await create(await open(charge, { attempts: 2, backoffMs: 4_000, retryAfterMs: retryAfterMs as never }));
    await test.clock.advance(10_000);
    expect(times[1]).toBeGreaterThanOrEqual(seconds * 1_000);
    expect(times[1]).toBeLessThan(seconds * 1_000 + 2_100);
    expect(test.logs.map(({ code }) => code)).toEqual(['ENTITY_PROMISE_FAILED', ...codes]);
  });
});

it.each([
  ['a timeout', never, 50],
  ['an error', () => test.sleep(400).then(down), 50],
  ['an error', () => test.sleep(400).then(down), 1_000],
])('counts %s of a call during which a write has failed, and pauses (%#)', async (_, work, outageMs) => {
  const { times, charge } = timed(work);
  const invoices = await open(charge, { attempts: 2, timeoutMs: 2_000, backoffMs: 10_000 });
  await create(invoices);
  test.storeFault = (_node, method) => (method === 'commit' ? 'refused' : undefined);
  const noted = invoices.get('0').send({ type: 'NOTE' }, { key: 'note' });
  await test.clock.advance(outageMs);
  test.storeFault = () => undefined;
  await test.settle(noted);
  expect([(await after(8_000, invoices))?.value, times.length]).toEqual(['charging', 1]);
  expect([(await after(20_000, invoices))?.value, times.length]).toEqual(['failed', 2]);
  expect(logged('ENTITY_PROMISE_REPEATED')).toEqual([]);
});

describe('`rate`', () => {
  it.each([undefined, 2])('limits all attempts in each span of time, with a concurrency of %s', async (concurrency) => {
    const { times, charge } = timed(({ input }) => test.sleep(37 * (Number(input) % 5)).then(down));
    const invoices = await open(charge, { attempts: 2, concurrency, rate: { calls: 3, perMs: 1_000 } });
    await create(invoices, 15);
    await test.clock.advance(13_000);
    expect(await idsIn(invoices, 'failed')).toHaveLength(15);
    const spans = times.slice(3).map((time, at) => time - (times[at] as number));
    expect(spans).toHaveLength(27);
    expect(Math.min(...spans)).toBeGreaterThanOrEqual(1_000);
  });

  it('is not used up by calls that do not begin', async () => {
    const { times, charge } = timed(async () => {});
    const invoices = await open(charge, { rate: { calls: 1, perMs: 5_000 } }, 2_000);
    await create(invoices, 10);
    await test.clock.advance(4_000);
    await test.settle(invoices.get('last').create());
    expect((await after(1_500, invoices, 'last'))?.value).toBe('paid');
    expect(times).toHaveLength(2);
  });
});

describe('a repetition', () => {
  it.each(['kill', 'shutdown'] as const)('after a %s is counted and logged, unlike a first call', async (end) => {
    const first = vi.fn<Charge>(({ input }) => (input === 0 ? down() : never()));
    const policy = { attempts: 2, backoffMs: 20_000, concurrency: 3 };
    await create(await open(first, policy), 10);
    await test.clock.advance(100);
    await test[end]('a');
    const invoices = await open(async () => {}, policy, undefined, 'b');
    const repeated = counter(invoices, 'promises_repeated_total');
    await test.clock.advance(40_000);
    expect(await idsIn(invoices, 'paid')).toHaveLength(10);
    expect([first.mock.calls.length, await repeated()]).toEqual([4, 3]);
    const ids = logged('ENTITY_PROMISE_REPEATED').map(({ text }) => /"charge" of invoice "(\d)"/.exec(text)?.[1]);
    expect(ids.sort()).toEqual(['1', '2', '3']);
  });

  it('is counted once although it waits in a queue across a further crash', async () => {
    await create(await open(never, { concurrency: 3 }), 3);
    await test.kill('a');
    await open(never, { concurrency: 1 });
    await test.clock.advance(5_000);
    await test.kill('a');
    await open(async () => {}, { concurrency: 1 });
    await test.clock.advance(20_000);
    expect(logged('ENTITY_PROMISE_REPEATED')).toHaveLength(1 + 3);
  });
});

it.each([
  [{ timeoutMs: 0 }, 'timeoutMs'],
  [{ timeoutMs: '5' }, 'timeoutMs'],
  [{ retryAfterMs: () => 1 }, 'set attempts'],
  [{ attempts: 2, retryAfterMs: 1 }, 'retryAfterMs'],
  [{ rate: 10 }, 'rate'],
  [{ rate: { calls: 10 } }, 'rate.perMs'],
  [{ rate: { calls: 0.5, perMs: 1 } }, 'rate.calls'],
])('refuses the policy %j', async (policy, text) => {
  const refusal = { code: 'ENTITY_INVALID', message: expect.stringContaining(text) };
  await expect(open(never, policy as never)).rejects.toMatchObject(refusal);
});

it('refuses an unknown key in a policy', () =>
  expect(open(never, { rate: { calls: 1, perMs: 1, burst: 2 } } as never)).rejects.toThrow(
    'rate has no option "burst"',
  ));
