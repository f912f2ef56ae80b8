import { beforeEach, describe, expect, it } from 'vitest';
import { createMachine, fromPromise, setup, spawnChild } from 'xstate';
import type { Entities, EntitiesApi, EntitiesOptions, HistoryRecord } from '../src/index.ts';
import { sendToEntity } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { range, TestInstances } from './instances.ts';

type Charge = (args: { input: { iban?: string; id?: string }; signal: AbortSignal }) => Promise<unknown>;

let test: TestInstances;
beforeEach(() => {
  test = new TestInstances();
});

const never = () => new Promise(() => {});
const failing = (text: string, cause?: unknown) => () => Promise.reject(new Error(text, { cause }));
const refused = Object.assign(new Error('connect ECONNREFUSED 127.0.0.1:9'), { code: 'ECONNREFUSED' });

function open(charge: Charge, options: Partial<EntitiesOptions> = {}, handlesErrors = true): Promise<Entities> {
  const machine = setup({ actors: { charge: fromPromise(charge), refund: fromPromise(never) } }).createMachine({
    id: 'order',
    context: ({ input }) => ({ ...(input as object) }),
    initial: 'paying',
    states: {
      paying: {
        invoke: {
          id: 'pay',
          src: 'charge',
          input: ({ context }) => context,
          onDone: 'paid',
          ...(handlesErrors && { onError: 'failed' }),
        },
        after: { 600000: 'expired' },
        on: { CANCEL: 'cancelled', NOTE: {} },
      },
      paid: {},
      failed: { on: { RETRY: 'paying' } },
      expired: { type: 'final' },
      cancelled: {},
    },
  });
  return test.open('a', machine, { historyMs: 1e10, ...options } as never) as never;
}

async function create(orders: Entities, ids = ['1'], input: object = {}): Promise<void> {
  await test.settle(Promise.all(ids.map((id) => orders.get(id).create({ id, ...input }))));
}

async function historyOf(orders: Entities, id = '1'): Promise<HistoryRecord[]> {
  const records: HistoryRecord[] = [];
  const read = async () => {
    for await (const record of orders.get(id).history()) records.push(record);
  };
  await test.settle(read());
  return records;
}

const callsOf = async (orders: Entities) => (await historyOf(orders)).map(({ kind, calls }) => [kind, calls]);
const logged = (code: string) => test.logs.filter((entry) => entry.code === code).map(({ text }) => text);

function observe(orders: Entities) {
  const observer = observeEntities(orders);
  return async () => {
    const samples = (await observer.metrics()).matchAll(/^synod_entities_promises_failed_total.*actor="(.*)"\} (.+)/gm);
    return Object.fromEntries([...samples].map(([, actor, count]) => [actor, Number(count)]));
  };
}

describe('the metric of failed calls', () => {
  const throwing = () => {
    throw new Error('at once');
  };
  const abortable: Charge = ({ signal }) => new Promise((_, reject) => signal.addEventListener('abort', reject));

  it.each([
    ['an error without a policy', failing('503'), undefined, 1],
    ['each attempt', failing('503'), { attempts: 3 }, 3],
    ['a function that throws at once', throwing, undefined, 1],
    ['each timeout once', abortable, { attempts: 2, timeoutMs: 100 }, 2],
    ['no call that was only aborted', abortable, undefined, 0],
  ])('counts %s', async (_, charge, policy, count) => {
    const orders = await open(charge, policy && { actors: { charge: policy } });
    const read = observe(orders);
    expect(await read()).toEqual({ charge: 0, refund: 0 });
    await create(orders);
    await test.clock.advance(10_000);
    await test.settle(orders.get('1').send({ type: 'CANCEL' }));
    await test.clock.advance(100);
    expect(await read()).toEqual({ charge: count, refund: 0 });
    expect((await historyOf(orders)).flatMap(({ calls = [] }) => calls.map((call) => call.failures ?? 0))).toEqual([
      count,
    ]);
  });

  it('has no series for the id of a spawned actor', async () => {
    const machine = setup({ actors: { mail: fromPromise(failing('503')) } }).createMachine({
      id: 'order',
      on: { MAIL: { actions: spawnChild('mail', { id: ({ event }) => event.to }) }, 'xstate.error.*': {} },
    });
    const orders = (await test.open('a', machine)) as unknown as Entities;
    const read = observe(orders);
    await create(orders);
    for (const to of ['ann', 'bob']) await test.settle(orders.get('1').send({ type: 'MAIL', to }));
    await test.clock.advance(100);
    expect(await read()).toEqual({ mail: 2 });
  });
});

describe('the log of failed calls', () => {
  it('has the first failure of a cause and its totals, also if the errors have ids and are minutes apart', async () => {
    const orders = await open(({ input }) => failing(`no charge ch_${input.id}`, refused)());
    for (const id of range(25)) {
      await create(orders, [`o${id}`]);
      await test.clock.advance(120_000);
    }
    expect(logged('ENTITY_PROMISE_FAILED')).toEqual([
      'The promise "charge" has failed for order "o0": no charge ch_o0 (cause: connect ECONNREFUSED 127.0.0.1:9)',
      'The promise "charge" has failed 10 times with one cause, last for order "o9": no charge ch_o9 (cause: connect ECONNREFUSED 127.0.0.1:9)',
    ]);
  });

  it('counts the causes beyond the tenth together', async () => {
    let calls = 0;
    const orders = await open(() => failing('x'.repeat(++calls))());
    await create(orders, range(110).map(String));
    await test.clock.advance(100);
    expect(logged('ENTITY_PROMISE_FAILED')).toHaveLength(13);
    expect(logged('ENTITY_PROMISE_FAILED').at(-1)).toContain('100 times with further causes');
  });
});

describe('the record that ends a promise', () => {
  const retried = { actors: { charge: { attempts: 5 } } };

  it('has no calls after a success at the first attempt', async () => {
    const orders = await open(() => test.sleep(100));
    await create(orders);
    await test.settle(orders.get('1').send({ type: 'NOTE' }));
    await test.clock.advance(1_000);
    expect((await historyOf(orders)).map((record) => 'calls' in record)).toEqual([false, false, false]);
  });

  it('has the failures before a success, also across a restart', async () => {
    await create(await open(failing('fetch failed', refused), retried));
    await test.clock.advance(1_500);
    await test.shutdown('a');
    const orders = await open(async () => 'ok', retried);
    await test.clock.advance(20_000);
    expect(await callsOf(orders)).toEqual([
      ['created', undefined],
      ['result', [{ id: 'pay', actor: 'charge', failures: 2, error: 'fetch failed', cause: refused.message }]],
    ]);
  });

  it('has the failures of an abandoned promise, which the snapshot showed until then', async () => {
    const orders = await open(failing('fetch failed', refused), retried);
    await create(orders);
    await test.clock.advance(1_500);
    const failure = { id: 'pay', failures: 2, error: 'fetch failed', cause: refused.message };
    expect((await test.settle(orders.get('1').getSnapshot()))?.waiting.promises).toMatchObject([failure]);
    await test.settle(orders.get('1').send({ type: 'CANCEL' }));
    expect((await callsOf(orders))[1]).toEqual(['event', [{ ...failure, actor: 'charge', abandoned: true }]]);
  });

  it('says that an abandoned promise was never called, unless a crash leaves a doubt', async () => {
    const limited = { actors: { charge: { concurrency: 1 } } };
    const cancel = async (orders: Entities, id: string) => {
      await test.settle(orders.get(id).send({ type: 'CANCEL' }));
      await test.clock.advance(100);
      return (await historyOf(orders, id)).at(-1)?.calls;
    };
    const call = { id: 'pay', actor: 'charge', abandoned: true };
    const orders = await open(never, limited);
    for (const id of ['began', 'queued', 'late', 'first', 'second']) await create(orders, [id]);
    expect(await cancel(orders, 'queued')).toEqual([{ ...call, neverCalled: true }]);
    expect(await cancel(orders, 'began')).toEqual([call]);
    await test.clock.advance(31_000);
    expect(await cancel(orders, 'late')).toEqual([call]);
    await test.clock.advance(31_000);
    await test.kill('a');
    await test.clock.advance(30_000);
    const restarted = await open(never, limited);
    for (const id of ['second', 'first']) expect(await cancel(restarted, id)).toEqual([call]);
  });

  it('says so exactly for the promises without a call, if the next event follows at once', async () => {
    const called = new Set<string | undefined>();
    const charge: Charge = ({ input }) => {
      called.add(input.id);
      return never();
    };
    const orders = await open(charge, { actors: { charge: { concurrency: 3 } } });
    const ids = range(10).map(String);
    const createAndCancel = (id: string) => [orders.get(id).create({ id }), orders.get(id).send({ type: 'CANCEL' })];
    await test.settle(Promise.all(ids.flatMap(createAndCancel)));
    await test.clock.advance(120_000);
    expect(called.size).toBe(3);
    for (const id of ids)
      expect((await historyOf(orders, id))[1]?.calls?.[0]?.neverCalled, id).toBe(called.has(id) ? undefined : true);
  });

  it('counts only the failures of its own run', async () => {
    const orders = await open(failing('503'));
    await create(orders);
    await test.clock.advance(100);
    await test.settle(orders.get('1').send({ type: 'RETRY' }));
    await test.clock.advance(100);
    expect((await callsOf(orders))[3]).toEqual(['result', [{ id: 'pay', actor: 'charge', failures: 1, error: '503' }]]);
  });

  it('names the promise of a child machine that is stopped', async () => {
    const child = setup({ actors: { charge: fromPromise(never) } }).createMachine({
      invoke: { id: 'pay', src: 'charge' },
    });
    const machine = setup({ actors: { child } }).createMachine({
      id: 'order',
      initial: 'open',
      states: { open: { invoke: { id: 'payment', src: 'child' }, on: { CANCEL: 'cancelled' } }, cancelled: {} },
    });
    const orders = (await test.open('a', machine, { historyMs: 1e10 })) as unknown as Entities;
    await create(orders);
    await test.settle(orders.get('1').send({ type: 'CANCEL' }));
    expect((await callsOf(orders))[1]).toEqual(['event', [{ id: 'payment/pay', actor: 'charge', abandoned: true }]]);
  });

  it('has no secret, and neither has the log', async () => {
    const iban = 'DE89370400440532013000';
    const charge: Charge = ({ input }) => failing(`no ${input.iban}`, new Error(`unknown ${input.iban}`))();
    const orders = await open(charge, { redact: ['iban', 'actor'], actors: { charge: { attempts: 2 } } });
    await create(orders, ['1'], { iban });
    await test.clock.advance(5_000);
    const history = await historyOf(orders);
    expect(history[1]?.calls).toMatchObject([{ actor: 'charge', cause: expect.stringContaining('unknown') }]);
    const errors = test.logs.map(({ error }) => [String(error), String(Object(error).cause)]);
    expect(JSON.stringify([history[1]?.calls, test.logs, errors])).not.toContain(iban);
  });
});

it('records the chain of causes of a parked entity beside its error', async () => {
  const inner = Object.assign(new Error('inner', { cause: new Error('too deep') }), { code: 'E_INNER' });
  const chain = ['quoted', 'middle (quoted)', 'outer'].reduce<Error>(
    (cause, text) => new Error(text, { cause }),
    inner,
  );
  const orders = await open(failing('fetch failed', chain), {}, false);
  await create(orders);
  await test.clock.advance(120_000);
  const failure = { error: 'fetch failed', cause: 'outer: middle (quoted): E_INNER inner' };
  expect((await historyOf(orders)).slice(-2)).toMatchObject([
    { kind: 'failed', ...failure },
    { kind: 'parked', ...failure },
  ]);
  expect(await test.settle(orders.get('1').getSnapshot())).toMatchObject({ status: 'parked', error: 'fetch failed' });
});

it('names each entity whose call a crash and a deadline have abandoned, in few lines', async () => {
  const ids = range(300).map((at) => `order-${at}`);
  await create(await open(never), ids);
  await test.kill('a');
  await test.clock.advance(700_000);
  const orders = await open(never);
  await test.clock.advance(60_000);
  const lines = logged('ENTITY_PROMISE_ABANDONED');
  expect(lines.flatMap((line) => line.match(/order-\d+/g)).sort()).toEqual(ids.toSorted());
  expect(lines.length).toBeLessThan(20);
  expect((await historyOf(orders, 'order-7')).at(-1)).toMatchObject({
    kind: 'timer',
    calls: [{ id: 'pay', actor: 'charge', abandoned: true }],
  });
});

it('logs the code of a mismatch once, and does not advise to resume', async () => {
  const chart = (initial: string) => createMachine({ id: 'order', initial, states: { [initial]: {} } });
  await test.settle((await test.open('a', chart('old'))).get('1').create());
  await test.shutdown('a');
  const order = (await test.open('a', chart('new'), { version: 2 })).get('1');
  await test.settle(order.getSnapshot());
  expect(logged('SNAPSHOT_MISMATCH')).toEqual([expect.not.stringContaining('SNAPSHOT_MISMATCH')]);
  await expect(test.settle(order.send({ type: 'GO' }))).rejects.toMatchObject({
    code: 'ENTITY_PARKED',
    message: expect.not.stringContaining('until it is resumed'),
  });
});

it.each(['atomic', 'final'] as const)(
  'a message to a kind that is not open is a trouble of its %s sender',
  async (type) => {
    const paid = { type, entry: sendToEntity('acount', '1', { type: 'CREDIT' }, { input: {} }) };
    const machine = createMachine({ id: 'order', initial: 'cart', states: { cart: { on: { PAY: 'paid' } }, paid } });
    const orders: EntitiesApi = (await test.open('a', machine)) as never;
    await create(orders);
    await test.settle(orders.get('1').send({ type: 'PAY' }));
    await test.clock.advance(120_000);
    expect((await test.settle(orders.summary())).retrying.count).toBe(1);
    const { value } = await test.settle(orders.list({ trouble: 'retrying' }).next());
    expect(value?.retrying).toMatchObject([{ actor: 'sendToEntity', error: expect.stringContaining('"acount"') }]);
    await test.open('a', createMachine({ id: 'acount', on: { CREDIT: {} } }));
    await test.clock.advance(120_000);
    expect((await test.settle(orders.summary())).retrying.count).toBe(0);
  },
);
