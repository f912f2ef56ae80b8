/** @module-tag slow */

import { createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { assign, createMachine, fromCallback, fromPromise, setup } from 'xstate';
import { entities } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { range, type StoreFault, TestInstances } from './instances.ts';

type Charge = (args: { signal: AbortSignal }) => Promise<unknown>;

const orderWith = (charge: Charge, deadlineMs = 86_400_000, afterwards = 'paid') =>
  setup({ actors: { charge: fromPromise(charge) } }).createMachine({
    id: 'order',
    context: { results: [] },
    initial: 'paying',
    states: {
      paying: {
        invoke: {
          src: 'charge',
          onDone: {
            target: afterwards,
            reenter: true,
            actions: assign({ results: ({ context, event }) => [...context.results, event.output] }),
          },
          onError: 'failed',
        },
        after: { [deadlineMs]: 'expired' },
      },
      paid: {},
      failed: {},
      expired: {},
    },
  });

const never = () => new Promise<never>(() => {});

let test: TestInstances;
beforeEach(() => {
  test = new TestInstances();
});

async function open(machine: ReturnType<typeof orderWith>, options = {}, node = 'a') {
  const orders = await test.open(node, machine, options);
  const after = (ms: number, id = '1') => test.clock.advance(ms).then(() => test.settle(orders.get(id).getSnapshot()));
  await test.settle(orders.get('1').getOrCreate());
  return { orders, after };
}

async function failStore(fault: StoreFault, ms: number) {
  test.storeFault = () => fault;
  await test.clock.advance(ms);
  test.storeFault = () => undefined;
}

describe('a promise that has succeeded', () => {
  it.each(['refused', 'lost', 'late', 'hangs'] as const)('does not run again after the fault "%s"', async (fault) => {
    const charge = vi.fn<Charge>(({ signal }) => test.sleep(100).then(() => signal.aborted));
    const { after } = await open(orderWith(charge, 10_000));
    await failStore(fault, 20_000);
    expect(await after(20_000)).toMatchObject({ value: 'paid', context: { results: [false] } });
    expect(charge).toHaveBeenCalledOnce();
  });

  it('does not answer for the next promise with the same id', async () => {
    let calls = 0;
    const { after } = await open(
      orderWith(() => (++calls > 3 ? never() : test.sleep(100).then(() => calls)), undefined, 'paying'),
    );
    await failStore('lost', 150);
    expect((await after(10_000))?.context.results).toEqual([1, 2, 3]);
  });

  it('parks its entity if its result cannot be stored, also after a resume', async () => {
    const charge = vi.fn(async () => new (class Decimal {})());
    const { orders, after } = await open(orderWith(charge));
    expect((await after(90_000))?.status).toBe('parked');
    await test.settle(orders.get('1').resume());
    expect((await after(90_000))?.status).toBe('parked');
    expect(charge).toHaveBeenCalledOnce();
  });
});

describe('a running promise with a signal', () => {
  const start = async (chargeMs: number) => {
    const charge = vi.fn<Charge>(({ signal }) => test.sleep(chargeMs).then(() => signal.aborted));
    const order = orderWith(charge);
    const failing = { src: fromCallback(() => test.sleep(10).then(() => JSON.parse('')) as never) };
    const machine = createMachine({ ...order.config, invoke: failing } as never, order.implementations as never);
    return { ...(await open(machine as never)), charge, signal: charge.mock.calls[0]?.[0].signal };
  };

  it('is called once although its machine keeps restarting', async () => {
    const { after, charge } = await start(2_000);
    expect((await after(20_000))?.context.results).toEqual([false]);
    expect(charge).toHaveBeenCalledOnce();
  });

  it.each(['deleted', 'handed over'])('is aborted once its parked entity is %s', async (end) => {
    const { after, orders, signal } = await start(1e9);
    expect((await after(90_000))?.status).toBe('parked');
    expect(signal?.aborted).toBe(false);
    await test.settle(end === 'deleted' ? orders.get('1').delete() : orders.close());
    expect(signal?.aborted).toBe(true);
  });
});

describe('a promise that sends events to its machine', () => {
  type Report = (row: number) => void;
  const INPUTS: Record<'a reference' | 'a reference in a Map', (args: { self: unknown }) => object> = {
    'a reference': ({ self }) => ({ parent: self }),
    'a reference in a Map': ({ self }) => ({ actors: new Map([['parent', self]]) }),
  };

  async function start(work: (report: Report) => Promise<unknown>, input = INPUTS['a reference']) {
    const job = vi.fn(({ input: { parent, actors } }) =>
      work((row) => (parent ?? actors.get('parent')).send({ type: 'ROW', row })),
    );
    const machine = createMachine({
      id: 'order',
      context: { rows: [] as number[] },
      initial: 'importing',
      states: { importing: { invoke: { src: fromPromise(job), input, onDone: 'imported' } }, imported: {} },
      on: {
        ROW: { actions: assign({ rows: ({ context, event }) => [...new Set([...context.rows, event.row])] }) },
        SPOIL: { actions: assign(({ context }) => JSON.parse(Object.assign(context, { note: '' }).note)) },
      },
    });
    return { ...(await open(machine as never)), job };
  }

  const threeRows = async (report: Report) => {
    for (const row of range(3)) await test.sleep(100).then(() => report(row));
  };
  const IMPORTED = { value: 'imported', context: { rows: [0, 1, 2] } };

  it.each(Object.entries(INPUTS))('through %s starts again when its machine restarts', async (_, input) => {
    const { orders, after } = await start(threeRows, input);
    await test.clock.advance(150);
    await expect(test.settle(orders.get('1').send({ type: 'SPOIL' }))).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
    expect(await after(10_000)).toMatchObject(IMPORTED);
  });

  it.each([50, 150, 250])('loses no event if writes fail after %i ms', async (ms) => {
    const { after } = await start(threeRows);
    await test.clock.advance(ms);
    await failStore('refused', 100);
    expect(await after(10_000)).toMatchObject(IMPORTED);
  });

  it('loses no event that it sends as it starts', async () => {
    let calls = 0;
    const { after } = await start(async (report) => {
      if (++calls === 1) test.storeFault = () => 'refused';
      test.clock.setTimer(() => (test.storeFault = () => undefined), 100);
      range(3).forEach(report);
    });
    expect(await after(10_000)).toMatchObject(IMPORTED);
  });

  it('does not run again if its events are stored, and only its result is not', async () => {
    const { after, job } = await start((report) => threeRows(report).then(() => test.sleep(100)));
    await test.clock.advance(350);
    await failStore('refused', 100);
    expect(await after(10_000)).toMatchObject(IMPORTED);
    expect(job).toHaveBeenCalledOnce();
  });
});

describe('a promise that outlasts its lease', () => {
  it('goes on if it uses only its input', async () => {
    const charge = vi.fn(() => test.sleep(40_000));
    const { after } = await open(orderWith(charge));
    await failStore('refused', 10_000);
    expect((await after(31_000))?.value).toBe('paid');
    expect(charge).toHaveBeenCalledOnce();
  });

  it('starts again if it can have seen its abort', async () => {
    const { after } = await open(orderWith(({ signal }) => test.sleep(8_000).then(() => signal.aborted)));
    await failStore('refused', 10_000);
    expect((await after(30_000))?.context.results).toEqual([false]);
  });

  it('parks its entity after 20 interruptions', async () => {
    const charge = vi.fn<Charge>(({ signal: _ }) => never());
    const { after } = await open(orderWith(charge));
    for (const _ of range(22)) await failStore('refused', 6_000).then(() => test.clock.advance(8_000));
    expect(await after(0)).toMatchObject({ status: 'parked', error: expect.stringContaining('interrupted 20 times') });
    expect(charge).toHaveBeenCalledTimes(20);
  });
});

describe('a stored promise', () => {
  it('does not start after its deadline', async () => {
    const charge = vi.fn(never);
    await open(orderWith(charge, 30_000));
    await test.kill('a');
    await test.clock.advance(60_000);
    const { after } = await open(orderWith(charge, 30_000));
    expect((await after(1_000))?.value).toBe('expired');
    expect(charge).toHaveBeenCalledOnce();
  });

  it('does not start after its deadline under `persist`', async () => {
    const charge = vi.fn(never);
    const clock = createVirtualClock();
    const codes: string[] = [];
    const system = await createSystem({
      node: 'a',
      clock,
      storage: createMemoryStorage(),
      log: ({ code }) => codes.push(code),
    });
    const spawn = () => system.spawn('order', orderWith(charge, 30_000), { persist: true });
    await (await spawn()).stop();
    await clock.advance(60_000);
    const order = await spawn();
    await clock.advance(1_000);
    expect([order.getSnapshot().value, charge.mock.calls.length]).toEqual(['expired', 1]);
    expect(codes).toEqual(['PROMISE_ABANDONED']);
    await system.shutdown();
  });

  it.each([
    [5_000, 'paid'],
    [40_000, 'failed'],
  ])('that misses a kind which opens after %i ms is %s', async (ms, value) => {
    await test.open('a', createMachine({ id: 'account' }));
    await open(orderWith(never), { handOverMs: 0 });
    await test.shutdown('a');
    const { after } = await open(orderWith(async () => accounts.name));
    await test.clock.advance(ms);
    const accounts = await test.open('a', createMachine({ id: 'account' }));
    expect((await after(2_000))?.value).toBe(value);
    const [late, failed] = value === 'paid' ? [[], []] : [['ENTITY_OPENED_LATE'], ['ENTITY_PROMISE_FAILED']];
    expect(test.logs.map(({ code }) => code)).toEqual([...late, 'ENTITY_PROMISE_REPEATED', ...failed]);
  });

  it.each([
    ['sum', 'parked'],
    ['note', 'active'],
  ])('whose input needs its event, after a migration of "%s", is %s', async (field, status) => {
    const machine = createMachine({
      id: 'order',
      context: { sum: 5, note: 5 },
      invoke: { src: fromPromise(never), input: ({ context, event }) => context.sum * event.input.count },
    });
    await test.settle((await test.open('a', machine, { handOverMs: 0 })).get('1').create({ count: 2 }));
    await test.shutdown('a');
    const migrate = { 1: { context: (old: object) => ({ ...old, [field]: 500 }) } };
    const { after } = await open(machine as never, { version: 2, migrate });
    expect((await after(2_000))?.status).toBe(status);
  });

  it('waits until the app has opened its other kinds', async () => {
    await test.start('a');
    const system = test.nodes.system('a');
    const store = localStore();
    const charge = vi.fn(never);
    const options = { system, store, name: 'order', machine: orderWith(charge), handOverMs: 0 };
    const before = await entities(options);
    await before.get('1').create();
    await test.settle(before.close());
    const orders = await entities(options);
    const slow: typeof store = { open: (table) => test.sleep(3_000).then(() => store.open(table)) };
    void entities({ system, store: slow, name: 'account', machine: createMachine({}) });
    void orders.get('1').getSnapshot();
    await test.clock.advance(2_900);
    expect(charge).toHaveBeenCalledOnce();
    await test.clock.advance(1_000);
    expect(charge).toHaveBeenCalledTimes(2);
  });
});

describe('the option `actors`', () => {
  it('counts attempts and keeps their pauses across a crash', async () => {
    const times: number[] = [];
    const machine = orderWith(() => Promise.reject(new Error(`down ${times.push(test.clock.now())}`)));
    const options = { actors: { charge: { attempts: 4, backoffMs: 10_000 } } };
    const first = await open(machine, options);
    expect((await first.after(16_000))?.waiting.promises).toMatchObject([
      { failures: 2, error: expect.stringContaining('down 2') },
    ]);
    await test.kill('a');
    const { after } = await open(machine, options, 'b');
    expect((await after(100_000))?.value).toBe('failed');
    const pauses = times.slice(1).map((ms, at) => (ms - (times[at] as number)) / (10_000 * 2 ** at));
    expect(pauses.map((share) => share >= 1 && share < 1.01)).toEqual([true, true, true]);
  });

  it.each([
    ['failed', { retryIf: () => false }],
    ['failed', { retryIf: async () => false }],
    ['expired', { backoffMs: 6_000 }],
  ])('makes no further attempt once the order has %s', async (value, policy) => {
    const charge = vi.fn(() => Promise.reject(new Error('declined')));
    const { after } = await open(orderWith(charge, 5_000), { actors: { charge: { attempts: 3, ...policy } } });
    expect([(await after(20_000))?.value, charge.mock.calls.length]).toEqual([value, 1]);
  });

  it('parks an entity without `onError` after the last attempt', async () => {
    const charge = vi.fn(() => Promise.reject(new Error('declined')));
    const machine = setup({ actors: { charge: fromPromise(charge) } }).createMachine({
      id: 'order',
      invoke: { src: 'charge' },
    });
    const { after, orders } = await open(machine as never, { actors: { charge: { attempts: 2 } } });
    expect([(await after(90_000))?.status, charge.mock.calls.length]).toEqual(['parked', 2]);
    await test.settle(orders.get('1').resume());
    expect([(await after(90_000))?.status, charge.mock.calls.length]).toEqual(['parked', 3]);
  });

  it('repeats calls and steps with unchanged values', async () => {
    const asked: unknown[] = [];
    const charge = fromPromise<number[], number[]>(async ({ input }) => {
      if (asked.push(input.shift()) < 3) throw new Error('down');
      test.storeFault = (_, method) => (method === 'commit' ? 'refused' : undefined);
      return input;
    });
    const machine = setup({ actors: { charge } }).createMachine({
      id: 'order',
      invoke: {
        src: 'charge',
        input: () => [1, 2, 3],
        onDone: { actions: assign({ next: ({ event }) => event.output.shift() }) },
      },
    });
    const { after } = await open(machine as never, { actors: { charge: { attempts: 3 } } });
    await test.clock.advance(4_000);
    test.storeFault = () => undefined;
    expect([asked, (await after(5_000))?.context]).toEqual([[1, 1, 1], { next: 2 }]);
  });

  it('limits the calls of a host, and skips those whose deadline passes in the queue', async () => {
    const charge = vi.fn(() => test.sleep(1_000));
    const { orders } = await open(orderWith(charge, 2_500), { actors: { charge: { concurrency: 2 } } });
    await test.settle(Promise.all(range(10).map((id) => orders.get(`${id}`).getOrCreate())));
    const calls = [];
    for (const _ of range(5)) calls.push(await test.clock.advance(900).then(() => charge.mock.calls.length));
    expect(calls).toEqual([2, 4, 6, 6, 6]);
  });

  it('names the call that holds up the others', async () => {
    const { orders } = await open(orderWith(never), { actors: { charge: { concurrency: 1 } } });
    await test.settle(orders.get('2').create());
    await test.clock.advance(61_000);
    expect(test.logs).toMatchObject([{ code: 'ENTITY_PROMISE_QUEUED', text: expect.stringMatching(/order.+1/) }]);
    await test.shutdown('a');
    await test.clock.advance(1_000);
    expect(test.clock.pending).toBe(0);
  });

  it('keeps its limit when the kind is opened again', async () => {
    const charge = vi.fn(() => test.sleep(12_000));
    const options = { actors: { charge: { concurrency: 1 } } };
    await test.settle((await open(orderWith(charge), options)).orders.close());
    const { after } = await open(orderWith(charge), options);
    expect([(await after(10_000))?.value, charge.mock.calls.length]).toEqual(['paid', 1]);
  });

  it('logs a `retryIf` that throws', async () => {
    const charge = { attempts: 3, retryIf: () => JSON.parse('') };
    const { after } = await open(
      orderWith(() => Promise.reject(new Error('down'))),
      { actors: { charge } },
    );
    expect((await after(100))?.value).toBe('failed');
    expect(test.logs).toMatchObject([{ code: 'ENTITY_PROMISE_FAILED' }, { text: expect.stringContaining('retryIf') }]);
  });

  it('frees the turn of an aborted promise that never ends', async () => {
    const charge = vi.fn(never);
    const { orders } = await open(orderWith(charge), { actors: { charge: { concurrency: 1 } } });
    await test.settle(Promise.all([orders.get('2').create(), orders.get('1').delete()]));
    await test.clock.advance(29_000);
    expect(charge).toHaveBeenCalledOnce();
    await test.clock.advance(2_000);
    expect(charge).toHaveBeenCalledTimes(2);
  });

  it('lets a shutdown skip the promises that only wait', async () => {
    await open(
      orderWith(() => Promise.reject(new Error('down'))),
      { actors: { charge: { attempts: 2, backoffMs: 60_000 } } },
    );
    await test.shutdown('a');
    expect(test.clock.now()).toBeLessThan(1_000);
  });

  it.each([{ chrage: {} }, { charge: 3 }, { charge: { attempts: 0 } }, { charge: { backoffMs: 1 } }])(
    'refuses %j',
    async (actors) => {
      await expect(open(orderWith(never), { actors })).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
    },
  );

  it('refuses an unknown option of an actor', async () => {
    const actors: object = { charge: { retries: 3 } };
    await expect(open(orderWith(never), { actors })).rejects.toMatchObject({ code: 'OPTION_UNKNOWN' });
  });
});
