import { describe, expect, expectTypeOf, it, vi } from 'vitest';
import { createMachine, fromPromise, fromTransition } from 'xstate';
import type { Entities } from '../src/index.ts';
import { TestInstances } from './instances.ts';
import { journalMachine, orderMachine } from './machines.ts';

/** With `remote`, the other instance runs a newer version and was there first, so it owns all shards. */
describe.each(['local', 'remote'])('a %s entity', (place) => {
  async function start(machine = orderMachine) {
    const test = new TestInstances();
    const owner = await test.open('a', machine, place === 'local' ? { store: undefined } : { version: 2 });
    await test.until(() => owner.status().shards === 16);
    const orders = place === 'local' ? owner : await test.open('b', machine);
    const order = orders.get('ann@example.com/17');
    await test.settle(order.create({ items: [] }));
    const fails = (work: Promise<unknown>, code: string, definite = true) =>
      expect(test.settle(work)).rejects.toMatchObject({ code, definite });
    return { test, owner, orders, order, fails };
  }

  it('can be created, run to its final state and deleted, and a watcher sees each step', async () => {
    const { test, owner, orders, order, fails } = await start();
    const seen: unknown[] = [];
    const emitted = vi.fn();
    owner.emitted$.subscribe(emitted);
    const watch = order.snapshots$.subscribe(({ value }) => seen.push(value));
    await fails(order.create({ items: [] }), 'ENTITY_EXISTS');
    const open = await test.settle(order.getOrCreate({ items: [1] }));
    expect([open.context, open.hasTag('editable'), open.can({ type: 'PAY' }), open.can({ type: 'SHIP' })]).toEqual([
      { items: [] },
      true,
      true,
      false,
    ]);
    expect((await test.settle(order.send({ type: 'PAY' }))).matches('paying')).toBe(true);
    await test.settle(order.waitFor((snapshot) => snapshot.matches('paid')));
    expect([await test.ids(orders.list({ state: 'paid' })), await test.ids(orders.list({ state: 'open' }))]).toEqual([
      [order.id],
      [],
    ]);
    const shipped = order.send({ type: 'SHIP' });
    await fails(order.send({ type: 'SHIP' }), 'ENTITY_DONE');
    expect(await shipped).toMatchObject({ status: 'done', output: 'done' });
    await fails(
      order.waitFor(() => false),
      'ENTITY_DONE',
    );
    expect([seen, watch.closed]).toEqual([['open', { paying: 'card' }, 'paid', 'shipped'], true]);
    expect(emitted.mock.calls).toEqual([[{ id: order.id, event: { type: 'paid' } }]]);
    await test.settle(order.delete());
    expect([await test.settle(order.getSnapshot()), await test.ids(orders.list())]).toEqual([undefined, []]);
    await fails(order.send({ type: 'PAY' }), 'ENTITY_NOT_FOUND');
    expect(await test.settle(order.create({ items: [2] }))).toMatchObject({ value: 'open', context: { items: [2] } });
    expect([test.logs, owner.status().shards]).toEqual([[], 16]);
  });

  it('applies events in order, and deduplicates an idempotency key even after 200 other keys', async () => {
    const { test, order } = await start();
    const items = [...Array(200).keys()];
    const add = (item: number) => order.send({ type: 'ADD', item }, { key: `${item}` });
    const first = await test.settle(Promise.all(items.map(add)));
    expect(first.map(({ context }) => context.items.length)).toEqual(items.map((item) => item + 1));
    expect(test.commits).toBeLessThan(20);
    const again = await test.settle(Promise.all([...items, 200, 200].map(add)));
    expect(again.at(-1)?.context.items).toEqual([...items, 200]);
  });

  it('accepts unusual ids without collisions, and stores Dates, Maps, bigints and bytes', async () => {
    const { test, orders } = await start();
    const ids = [
      'a b',
      'a%20b',
      '\0',
      '\x010',
      '\x01k',
      '__proto__',
      "'; drop table --",
      '🦊'.repeat(256),
      `\ufeff${'x'.repeat(99)}`,
    ];
    const items = [new Date(5), new Map([[1, new Set([2n])]]), Uint8Array.of(1), undefined];
    await test.settle(Promise.all(ids.map((id) => orders.get(id).create({ items: [id, ...items] }))));
    await test.clock.advance(62_000);
    for (const id of ids)
      expect((await test.settle(orders.get(id).getSnapshot()))?.context.items).toEqual([id, ...items]);
    expect(await test.ids(orders.list())).toEqual([...ids, 'ann@example.com/17'].sort());
  });

  it.each(['key', { idempotencyKey: 'key' }])('refuses the options %j, and takes no step', async (options) => {
    const { test, order } = await start();
    const before = await test.settle(order.getSnapshot());
    const sent = order.send({ type: 'ADD', item: 'x' }, options as never);
    await expect(sent).rejects.toMatchObject({ code: 'OPTION_UNKNOWN', definite: true });
    expect((await test.settle(order.getSnapshot()))?.context).toEqual(before?.context);
  });

  it('refuses bad input and keeps its state', async () => {
    const { test, orders, order, fails } = await start();
    for (const id of ['', 17, '\ud800', 'x'.repeat(1_025)])
      expect(() => orders.get(id as string)).toThrow(/Invalid id/);
    await fails(orders.get('new').create(undefined as never), 'EVENT_REFUSED');
    await fails(order.send({ type: 'THROW' }), 'EVENT_REFUSED');
    await fails(order.send('PAY' as never), 'ENTITY_INVALID');
    await fails(order.send({ type: 'xstate.stop' } as never), 'ENTITY_INVALID');
    await fails(order.send({ type: 'PAY' }, { key: '' }), 'ENTITY_INVALID');
    await fails(order.send({ type: 'ADD', item: () => {} }), 'NOT_SERIALISABLE');
    await fails(order.send({ type: 'ADD', item: 'x'.repeat(1e6) }), 'ENTITY_TOO_LARGE');
    const large = { type: 'ADD', item: 'x'.repeat(600_000) } as const;
    await test.settle(order.send(large));
    await fails(order.send(large), 'EVENT_REFUSED');
    const reads = await test.settle(Promise.all(Array.from({ length: 12 }, () => order.getSnapshot())));
    expect(reads.map((each) => each?.context.items.length)).toEqual(Array(12).fill(1));
    expect(await test.ids(orders.list())).toEqual([order.id]);
  });

  it('undoes a step whose action throws, with its key and its messages', async () => {
    const notify = vi.fn().mockImplementationOnce(() => JSON.parse('planted'));
    const { test, order, fails } = await start(orderMachine.provide({ actions: { notify } }));
    const mail = (await test.open('a', journalMachine)).get('mail');
    await fails(order.send({ type: 'NOTIFY' }, { key: 'k' }), 'EVENT_REFUSED', false);
    expect(await test.settle(order.getSnapshot())).toMatchObject({ value: 'open' });
    expect(await test.settle(order.send({ type: 'NOTIFY' }, { key: 'k' }))).toMatchObject({ value: 'paid' });
    await test.clock.advance(1_000);
    expect((await test.settle(mail.getSnapshot()))?.context.notes).toEqual(['sent']);
  });

  it('is parked after a failed call without affecting others, and can be listed and resumed', async () => {
    const charge = vi.fn<() => Promise<void>>().mockRejectedValue(new Error('bank is down'));
    const { test, orders, order, fails } = await start(
      orderMachine.provide({ actors: { charge: fromPromise(charge) } }),
    );
    await test.settle(order.send({ type: 'PAY' }));
    await fails(
      order.waitFor((snapshot) => snapshot.matches('paid')),
      'ENTITY_PARKED',
    );
    await test.settle(orders.get('other').create({ items: [] }));
    await test.clock.advance(80_000);
    await fails(order.send({ type: 'SHIP' }), 'ENTITY_PARKED');
    expect(await test.ids(orders.list({ status: 'parked', state: 'paying.card' }))).toEqual([order.id]);
    expect((await test.settle(order.getSnapshot()))?.error).toContain('bank is down');
    charge.mockResolvedValue();
    await test.settle(order.resume());
    await test.settle(order.waitFor((snapshot) => snapshot.matches('paid')));
  });

  it('rejects waitFor on an abort, a timeout or its deletion', async () => {
    const { test, order, fails } = await start();
    const controller = new AbortController();
    test.clock.setTimer(() => controller.abort('enough'), 12_000);
    await expect(test.settle(order.waitFor(() => false, controller))).rejects.toBe('enough');
    await fails(
      order.waitFor(() => false, { timeoutMs: 100 }),
      'ENTITY_TIMEOUT',
    );
    test.clock.setTimer(() => order.delete(), 100);
    await fails(
      order.waitFor(() => false),
      'ENTITY_NOT_FOUND',
    );
  });

  it('leaves memory when it is idle, and its timer wakes it on time', async () => {
    const { test, owner, orders, order } = await start();
    await test.clock.advance(62_000);
    expect(owner.status().active).toBe(0);
    await test.clock.advance(57_900);
    expect(await test.ids(orders.list({ state: 'expired' }))).toEqual([]);
    await test.clock.advance(120);
    expect(await test.ids(orders.list({ state: 'expired' }))).toEqual([order.id]);
  });
});

it('migrates an entity on load, and parks it if the new machine lacks its state', async () => {
  const test = new TestInstances();
  const chart = (initial: string) => createMachine({ id: 'cart', initial, states: { [initial]: {} } });
  await test.settle((await test.open('a', chart('old'))).get('1').create());
  await test.shutdown('a');
  const unfit = await test.open('a', chart('new'), { version: 2 });
  expect(await test.settle(unfit.get('1').getSnapshot())).toMatchObject({ status: 'parked', value: 'old' });
  await test.shutdown('a');
  const fixed = await test.open('a', chart('new'), { version: 2, migrate: { 1: { states: { old: 'new' } } } });
  expect(await test.settle(fixed.get('1').resume())).toMatchObject({ status: 'active', value: 'new' });
  await test.shutdown('a');
  const rolledBack = await test.open('a', chart('old'));
  await expect(test.settle(rolledBack.get('1').getSnapshot())).rejects.toMatchObject({
    code: 'ENTITY_PARKED',
    message: expect.stringContaining('stored by version 2'),
  });
  expect(await test.ids(rolledBack.list({ state: 'new', status: 'parked' }))).toEqual(['1']);
  await test.open('b', chart('new'), { version: 2 });
  await test.clock.advance(2_000);
  expect(await test.settle(rolledBack.get('1').getSnapshot())).toMatchObject({ value: 'new' });
  for (const node of ['a', 'b']) await test.shutdown(node);
  await test.clock.advance(10);
  expect(test.clock.pending).toBe(0);
});

it.each([
  { name: 'a b' },
  { shards: 0 },
  { store: {} as never },
  { idleMs: Number.NaN },
  { peers: ['b'] },
  { url: 'ws://0.0.0.0:7000' },
])('refuses the options %o', async (options) => {
  await expect(new TestInstances().open('a', orderMachine, options)).rejects.toMatchObject({
    code: 'ENTITY_INVALID',
  });
});

it('takes its types from the machine', () => {
  const use = async (orders: Entities<typeof orderMachine>) => {
    const order = orders.get('1');
    // @ts-expect-error: the input is missing
    await order.create();
    // @ts-expect-error: the machine has no such event
    await order.send({ type: 'PAID' });
    // @ts-expect-error: the machine has no such state
    await order.waitFor((snapshot) => snapshot.matches('payed'));
    // @ts-expect-error: the machine has no such state
    orders.list({ state: 'paying.cash' });
    return (await order.send({ type: 'PAY' })).context;
  };
  expectTypeOf(use).returns.resolves.toEqualTypeOf<{ items: unknown[] }>();
});

it('an evicted entity takes no step when it is reloaded', async () => {
  const test = new TestInstances();
  const actions = vi.fn();
  const machine = createMachine({
    id: 'parent',
    invoke: { src: fromTransition((state) => state, 0), onSnapshot: { actions } },
  });
  const parents = await test.open('a', machine, { idleMs: 0 });
  await test.settle(parents.get('1').create());
  await test.until(() => parents.status().active === 0);
  await test.settle(parents.get('1').send({ type: 'UNKNOWN' }));
  expect(actions).toHaveBeenCalledTimes(1);
});

it('a finished entity stays done if a new machine lacks its final state', async () => {
  const test = new TestInstances();
  for (const version of [1, 2]) {
    const machine = createMachine({
      id: 'job',
      initial: `end${version}`,
      states: { [`end${version}`]: { type: 'final' } },
    });
    const job = (await test.open('a', machine, { version })).get('1');
    expect(await test.settle(job.getOrCreate())).toMatchObject({ status: 'done', value: 'end1' });
    await test.shutdown('a');
  }
});
