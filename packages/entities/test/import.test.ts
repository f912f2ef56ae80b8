/** @module-tag slow */

import { fingerprintOf } from '@synod/statechart/internal';
import { readKeys } from '@synod/statechart/internal/host';
import { type StoredChange, type StoredMachineOptions, storedMachine } from '@synod/stored';
import { describe, expect, it, vi } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  fromPromise,
  sendTo,
} from 'xstate';
import { serveEntities } from '../src/web/server/index.ts';
import { TestInstances } from './instances.ts';
import { requestOf } from './web/served-claims.ts';

const MINUTE = 60_000;
const NO_CLOCK = { setTimeout: () => 0, clearTimeout() {} };
const ORDER = { type: 'ORDER' };
const PAY = { type: 'PAY' };

function orderOf({ invoice = () => {}, charge = async () => 'receipt', paid = () => {} } = {}): AnyStateMachine {
  const parcel = createMachine({ initial: 'open', states: { open: { on: { PACK: 'packed' } }, packed: {} } });
  const notePaid = assign(() => {
    paid();
    return {};
  });
  const readParcel = assign({ parcelWas: ({ context }) => context.parcel.getSnapshot().value });
  return createMachine(
    {
      id: 'order',
      context: ({ spawn }: { spawn(src: string, options: object): unknown }) => ({
        total: 0,
        parcel: spawn('parcel', { id: 'parcel' }),
      }),
      initial: 'cart',
      on: { TIP: { actions: assign({ total: ({ context }) => context.total + 1 }) } },
      states: {
        cart: {
          on: { ORDER: { target: 'unpaid', actions: [assign({ total: 40 }), sendTo('parcel', { type: 'PACK' })] } },
        },
        unpaid: { entry: invoice, after: { [10 * MINUTE]: 'expired' }, on: { PAY: 'charging', CANCEL: 'cancelled' } },
        charging: { invoke: { src: 'charge', onDone: { target: 'paid', actions: notePaid } } },
        paid: {},
        expired: { entry: readParcel },
        cancelled: { type: 'final' },
      },
    },
    { actors: { parcel, charge: fromPromise(charge) } },
  );
}

const asJson = (value: unknown) => JSON.parse(JSON.stringify(value));

/** The row that an app without Synod has after these events. */
function plainRow(...events: AnyEventObject[]) {
  const actor = createActor(orderOf({ charge: () => new Promise(() => {}) }), { clock: NO_CLOCK }).start();
  for (const event of events) actor.send(event);
  return asJson(actor.getPersistedSnapshot());
}

/** One row of `synod/stored`, on the time of the instances. */
function storedRow(test: TestInstances, machine: AnyStateMachine, options: Partial<StoredMachineOptions> = {}) {
  const row = { snapshot: undefined as unknown, revision: 0 };
  const save = (_: string, { snapshot }: StoredChange) => {
    row.snapshot = asJson(snapshot);
    row.revision++;
    return true;
  };
  const now = () => nowOf(test);
  const common = { load: () => row, save, now, onError() {}, uncheckedShape: true };
  return { row, api: storedMachine({ ...common, machine, ...options }) };
}

const nowOf = ({ clock }: TestInstances): number => clock.wall?.() ?? Number.NaN;

async function begin(machine = orderOf(), options = {}) {
  const test = new TestInstances();
  await test.clock.advance(60 * MINUTE);
  const orders = await test.open('a', machine, options);
  return { test, orders, order: orders.get('1') };
}

describe('createFrom', () => {
  it('continues a row of plain XState with its child and its timer, and runs no entry action', async () => {
    const invoice = vi.fn();
    const { test, orders, order } = await begin(orderOf({ invoice }), { historyMs: 60 * MINUTE });
    const enteredAt = nowOf(test) - 4 * MINUTE;
    const first = await test.settle(order.createFrom(plainRow(ORDER), { enteredAt: new Date(enteredAt), by: 'ann' }));
    expect(first).toMatchObject({ value: 'unpaid', context: { total: 40 }, revision: 1 });
    expect(first.waiting.timers).toMatchObject([{ dueAt: enteredAt + 10 * MINUTE }]);
    expect((await test.settle(orders.list().next())).value).toMatchObject({ id: '1', enteredAt });
    expect((await test.settle(order.history().next())).value).toMatchObject({
      kind: 'start',
      by: 'ann',
      value: 'unpaid',
    });

    await test.kill('a');
    const later = (await test.open('b', orderOf({ invoice }))).get('1');
    await test.clock.advance(6 * MINUTE);
    expect(await test.settle(later.getSnapshot())).toMatchObject({
      value: 'expired',
      context: { parcelWas: 'packed' },
    });
    expect(invoice).not.toHaveBeenCalled();
  });

  it('keeps a shared object from a stored machine, and back', async () => {
    const machine = createMachine({
      id: 'list',
      context: () => ((item) => ({ items: [item], selected: item }))({ id: 1 }),
    });
    const { test, order } = await begin(machine);
    const { row, api } = storedRow(test, machine);
    await api.create('1');
    const { context } = await test.settle(order.createFrom(row.snapshot));
    expect(context.selected).toBe(context.items[0]);
    row.snapshot = asJson(await test.settle(order.getPersistedSnapshot()));
    const back = (await api.wake('1')).snapshot.context;
    expect(back.selected).toBe(back.items[0]);
  });

  it('refuses an enteredAt in seconds, with which each timer would be overdue', async () => {
    const test = new TestInstances();
    await test.clock.advance(1_800_000_000_000);
    const order = (await test.open('a', orderOf())).get('1');
    const imported = order.createFrom(plainRow(ORDER), { enteredAt: 1_800_000_000 });
    await expect(test.settle(imported)).rejects.toThrow('its enteredAt is in seconds');
  });

  it('fires an overdue timer, calls an unfinished promise, and takes a finished row', async () => {
    const charge = vi.fn(async () => 'receipt');
    const { test, orders } = await begin(orderOf({ charge }));
    await test.settle(orders.get('late').createFrom(plainRow(ORDER), { enteredAt: nowOf(test) - 11 * MINUTE }));
    await test.settle(orders.get('late').waitFor((order) => order.matches('expired')));
    await test.settle(orders.get('busy').createFrom(plainRow(ORDER, PAY)));
    await test.settle(orders.get('busy').waitFor((order) => order.matches('paid')));
    expect(charge).toHaveBeenCalledTimes(1);
    const done = await test.settle(orders.get('done').createFrom(plainRow(ORDER, { type: 'CANCEL' })));
    expect(done).toMatchObject({ status: 'done', value: 'cancelled' });
    expect(await test.ids(orders.list({ status: 'done' }))).toEqual(['done']);
    expect(test.logs).toEqual([]);
  });

  it('carries the timers, values and keys of a stored row to an owner on another instance', async () => {
    const { test, orders } = await begin();
    const { row, api } = storedRow(test, orderOf());
    await api.create('1');
    await api.send('1', ORDER);
    await api.send('1', { type: 'TIP' }, { key: 'tip' });
    const dueAt = nowOf(test) + 10 * MINUTE;
    await test.clock.advance(MINUTE);
    const client = (await test.open('script', orderOf(), { host: false })).get('1');
    expect((await test.settle(client.createFrom(row.snapshot))).waiting.timers).toMatchObject([{ dueAt }]);
    const repeated = await test.settle(orders.get('1').send({ type: 'TIP' }, { key: 'tip' }));
    expect(repeated).toMatchObject({ context: { total: 41 }, outcome: { taken: true, repeated: true } });

    const context = { at: new Date(5), text: 'half \ud83d', big: 7n, none: undefined };
    const typed = await test.settle(orders.get('2').createFrom({ value: 'paid', context }));
    expect(typed.context).toMatchObject(context);
  });

  it.each([
    [3, 14_600],
    [2, 3_500],
  ])('takes the keys of a full row of format %i, and refuses one with another event', async (format, count) => {
    const { test, order } = await begin();
    const { row, api } = storedRow(test, orderOf());
    await api.create('1');
    await api.send('1', ORDER);
    await api.send('1', { type: 'TIP' }, { key: 'tip' });
    const field = JSON.parse(Object(row.snapshot).synod);
    const keys = Array.from({ length: count }, (_, at) => String(at).padEnd(36, '-'));
    const refused = { taken: false, guards: ['isOpen'] } as const;
    const use = [1, fingerprintOf({ type: 'TIP' }) as string] as const;
    const plain = { keys, uses: keys.map((_, at) => (at === 0 ? ([...use, refused] as const) : use)) };
    field.work = format === 2 ? plain : readKeys(plain, 0);
    await test.settle(order.createFrom({ ...Object(row.snapshot), synod: JSON.stringify({ ...field, format }) }));
    await test.shutdown('a');
    const restarted = (await test.open('a', orderOf())).get('1');
    const tip = async (key?: string) => (await test.settle(restarted.send({ type: 'TIP' }, { key }))).outcome;
    expect(await tip('new')).toEqual({ taken: true });
    expect(await tip(keys[0])).toEqual({ ...refused, repeated: true });
    expect(await tip(keys.at(-1))).toEqual({ taken: true, repeated: true });
    await expect(test.settle(restarted.send(PAY, { key: keys[1] }))).rejects.toMatchObject({ code: 'KEY_REUSED' });
  });

  it('forgets the events of imported keys with an erasure, and the keys after keyTtlMs', async () => {
    const machine = createMachine({ id: 'note', context: { text: 'hello' }, on: { SEE: { actions: assign({}) } } });
    const { test, orders: notes } = await begin(machine, { keyTtlMs: MINUTE });
    const { row, api } = storedRow(test, machine);
    await api.create('1');
    await api.send('1', { type: 'SEE', text: 'hello' }, { key: 'k' });
    await test.settle(notes.get('1').createFrom(row.snapshot));
    const see = async (key?: string) => (await test.settle(notes.get('1').send({ type: 'SEE' }, { key }))).outcome;
    await expect(see('k')).rejects.toMatchObject({ code: 'KEY_REUSED' });
    await test.settle(notes.erase('1', { fields: ['text'] }));
    expect(await see('k')).toEqual({ taken: true, repeated: true });
    await test.clock.advance(MINUTE + 1);
    await see();
    expect(await see('k')).toEqual({ taken: true });
  });

  it('migrates a row, and keeps what a stored row has dropped, also on the way out', async () => {
    const machine = createMachine({ id: 'note', context: {} });
    const drop = { context: ({ text: _, ...rest }: { text: string }) => rest };
    const second = { version: 2, migrate: { 1: drop } };
    const third = { version: 3, migrate: { 1: drop, 2: { recover: [1] } } };
    const { test, orders: notes } = await begin(machine, second);
    const plain = { status: 'active', value: {}, context: { text: 'hello' } };
    const { row, api } = storedRow(test, machine, { ...second, plainVersion: 1 } as never);
    row.snapshot = plain;
    await api.wake('1');
    expect((await test.settle(notes.get('plain').createFrom(plain, { plainVersion: 1 }))).context).toEqual({});
    expect((await test.settle(notes.get('stored').createFrom(row.snapshot))).context).toEqual({});
    const exported = await test.settle(notes.get('stored').getPersistedSnapshot());

    await test.shutdown('a');
    const later = await test.open('b', machine, third as never);
    await test.settle(later.get('exported').createFrom(asJson(exported)));
    for (const id of ['plain', 'stored', 'exported'])
      expect((await test.settle(later.get(id).getPersistedSnapshot()))?.context, id).toEqual({ text: 'hello' });
  });

  it('refuses a row without a version if there are migrations, also from a script that knows of none', async () => {
    const { test, order } = await begin(orderOf(), { version: 2, migrate: { 1: { context: Object } } });
    const script = (await test.open('script', orderOf(), { host: false })).get('1');
    for (const entity of [order, script])
      await expect(test.settle(entity.createFrom(plainRow()))).rejects.toMatchObject({
        code: 'SNAPSHOT_VERSION_UNKNOWN',
      });
    expect((await test.settle(script.createFrom(plainRow(), { plainVersion: 1 }))).value).toBe('cart');
  });

  it.each([
    ['SNAPSHOT_MISMATCH', 'an unknown state', { ...plainRow(), value: 'lost' }, {}],
    ['SNAPSHOT_MISMATCH', 'an unknown child', { value: 'cart', children: { x: { src: 'x', snapshot: {} } } }, {}],
    ['SNAPSHOT_MISMATCH', 'a later version', plainRow(), { plainVersion: 2 }],
    ['SNAPSHOT_INVALID', 'text', JSON.stringify(plainRow()), {}],
    ['SNAPSHOT_INVALID', 'nothing', undefined, {}],
    ['SNAPSHOT_INVALID', 'a stopped actor', { ...plainRow(), status: 'stopped' }, {}],
    ['NOT_SERIALISABLE', 'a function', { value: 'cart', context: { work() {} } }, {}],
    ['ENTITY_TOO_LARGE', 'a large context', { value: 'cart', context: { text: 'x'.repeat(1_000_000) } }, {}],
    ['ENTITY_INVALID', 'a time as text', plainRow(), { enteredAt: '2030-01-01' }],
    ['ENTITY_INVALID', 'a version as text', plainRow(), { plainVersion: '1' }],
  ])('fails with %s for %s, and stores nothing', async (code, _, snapshot, options) => {
    const { test, order } = await begin();
    await expect(test.settle(order.createFrom(snapshot, options as never))).rejects.toMatchObject({
      code,
      definite: true,
    });
    expect(test.commits).toBe(0);
    expect((await test.settle(order.create())).value).toBe('cart');
  });

  it.each(['promise', 'result'])('refuses a stored row with a failed %s, until it is retried', async (part) => {
    const fail = vi.fn().mockImplementationOnce(() => expect.fail('broken'));
    const machine = orderOf(part === 'promise' ? { charge: async () => fail() } : { paid: fail });
    const { test, order } = await begin(machine);
    const { row, api } = storedRow(test, machine);
    await api.create('1');
    for (const event of [ORDER, PAY]) await api.send('1', event);
    await expect(order.createFrom(row.snapshot)).rejects.toMatchObject({ code: 'STORED_WORK_FAILED' });
    await api.retry('1');
    expect((await test.settle(order.createFrom(row.snapshot))).value).toBe('paid');
  });

  it('leaves an entity alone, even long after keepDoneMs has deleted it', async () => {
    const { test, order } = await begin(orderOf(), { keepDoneMs: MINUTE, keyTtlMs: MINUTE });
    const repeat = () => test.settle(order.createFrom(plainRow(ORDER)));
    await repeat();
    await test.settle(order.send({ type: 'TIP' }));
    await expect(repeat()).rejects.toMatchObject({ code: 'ENTITY_EXISTS', definite: true });
    expect((await test.settle(order.send({ type: 'CANCEL' }))).context.total).toBe(41);
    await test.clock.advance(60 * MINUTE);
    expect(await test.settle(order.getSnapshot())).toBeUndefined();
    await expect(repeat()).rejects.toMatchObject({
      code: 'ENTITY_EXISTS',
      message: expect.stringContaining('keepDoneMs has deleted'),
    });
    expect(await test.tables.get('order')?.load(['1'])).toMatchObject([{ status: null, wakeAt: null }]);

    await test.settle(order.delete());
    await test.clock.advance(60 * MINUTE);
    expect((await test.tables.get('order')?.load(['1']))?.filter(Boolean)).toEqual([]);
    expect((await repeat()).value).toBe('unpaid');
  });

  it('keeps no idle entity in memory, also when it is repeated', async () => {
    const { test, orders } = await begin();
    const importAll = () => {
      const imports = [0, 11].map((minutes) =>
        orders.get(`${minutes}`).createFrom(plainRow(ORDER), { enteredAt: nowOf(test) - minutes * MINUTE }),
      );
      return test.settle(Promise.allSettled(imports));
    };
    for (const status of ['fulfilled', 'rejected']) {
      expect(await importAll()).toMatchObject([{ status }, { status }]);
      await test.clock.advance(100);
      expect(orders.status().active).toBe(0);
    }
    expect(await test.ids(orders.list({ state: 'expired' }))).toEqual(['11']);
  });

  it('succeeds once if the answer to its commit is lost', async () => {
    const { test, order } = await begin();
    const faults = ['lost' as const];
    test.storeFault = (_, method) => (method === 'commit' ? faults.pop() : undefined);
    expect(await test.settle(order.createFrom(plainRow(ORDER)))).toMatchObject({ value: 'unpaid', revision: 1 });
    expect(faults).toEqual([]);
  });

  it('can be repeated after an action of its first step has thrown', async () => {
    const actions = vi.fn().mockImplementationOnce(() => expect.fail('broken'));
    const states = { old: { always: { target: 'new', actions } }, new: {} };
    const { test, order } = await begin(createMachine({ id: 'job', initial: 'old', states }));
    await expect(test.settle(order.createFrom({ value: 'old' }))).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
    expect((await test.settle(order.createFrom({ value: 'old' }))).value).toBe('new');
    expect(actions).toHaveBeenCalledTimes(2);
  });
});

describe('getPersistedSnapshot', () => {
  it('gives a snapshot from which plain XState and a stored machine continue', async () => {
    const { test, order } = await begin();
    expect(await test.settle(order.getPersistedSnapshot())).toBeUndefined();
    const writes = [order.create(), order.send(ORDER)];
    const snapshot = asJson(await test.settle(order.getPersistedSnapshot()));
    await Promise.all(writes);
    const actor = createActor(orderOf(), { snapshot: asJson(snapshot) }).start();
    actor.send({ type: 'TIP' });
    expect(actor.getSnapshot().context.total).toBe(41);
    expect(actor.getSnapshot().context.parcel.getSnapshot().value).toBe('packed');

    const { row, api } = storedRow(test, orderOf());
    row.snapshot = snapshot;
    await test.clock.advance(9 * MINUTE);
    expect((await api.wake('1')).snapshot.value).toBe('unpaid');
    await test.clock.advance(MINUTE);
    expect((await api.wake('1')).snapshot).toMatchObject({ value: 'expired', context: { parcelWas: 'packed' } });
  });

  it('refuses an entity whose kept result it would lose', async () => {
    const paid = vi.fn(() => expect.fail('broken'));
    const { test, order } = await begin(orderOf({ paid }));
    await test.settle(order.createFrom(plainRow(ORDER, PAY)));
    await test.clock.advance(1_000);
    await expect(test.settle(order.getPersistedSnapshot())).rejects.toMatchObject({ code: 'ENTITY_BUSY' });
    await test.clock.advance(5 * MINUTE);
    await expect(test.settle(order.getPersistedSnapshot())).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    paid.mockReset().mockReturnValue(undefined as never);
    await test.settle(order.resume());
    expect((await test.settle(order.getPersistedSnapshot()))?.value).toBe('paid');
  });

  it("refuses an entity that the caller's machine cannot read", async () => {
    const { test, order } = await begin(orderOf(), { version: 2 });
    await test.settle(order.create());
    const older = await test.open('older', orderOf(), { host: false, version: 1 });
    await expect(test.settle(older.get('1').getPersistedSnapshot())).rejects.toMatchObject({ code: 'ENTITY_TOO_NEW' });
    const renamed = createMachine({ id: 'order', initial: 'basket', states: { basket: {} } });
    const newer = await test.open('newer', renamed, { host: false, version: 3 });
    await expect(test.settle(newer.get('1').getPersistedSnapshot())).rejects.toMatchObject({
      code: 'SNAPSHOT_MISMATCH',
    });
  });

  it('adds nothing to what snapshots and the HTTP handler show', async () => {
    const { test, orders, order } = await begin();
    const first = await test.settle(order.createFrom(plainRow(ORDER)));
    expect(asJson(first.context)).toEqual({ total: 40, parcel: { path: ['parcel'] } });
    const api = serveEntities(orders, { caller: () => 'ann', events: {}, view: (snapshot) => ({ ...snapshot }) });
    const text = await test.settle(api(requestOf('ann', 'GET 1')).then((response) => response.text()));
    expect(text).toContain('unpaid');
    expect(text).not.toMatch(/packed|children|synod/);
  });
});

describe('can', () => {
  const seat = createMachine({ context: { isHungry: true } });
  const spawnSeat = assign({
    seats: ({ context, event, spawn }) => [...context.seats, spawn('seat', { id: event.id })],
  });
  const table = createMachine(
    {
      id: 'table',
      context: { seats: [] as { id: string; getSnapshot(): { context: { isHungry: boolean } } }[] },
      on: {
        SIT: { actions: spawnSeat as never },
        SERVE: { guard: ({ context, event }) => context.seats.some(({ id }) => id === event.id), actions() {} },
        FEED: { guard: ({ context }) => !!context.seats[0]?.getSnapshot().context.isHungry, actions() {} },
        ASK: { guard: ({ context }) => context.seats[0]?.getSnapshot?.().context.isHungry ?? true, actions() {} },
      },
    },
    { actors: { seat } },
  );

  it('knows the ids of children, and refuses a guard that reads their state', async () => {
    const { test, order } = await begin(table);
    await test.settle(order.create());
    const snapshot = await test.settle(order.send({ type: 'SIT', id: 'a' }));
    for (const [id, taken] of Object.entries({ a: true, b: false })) {
      expect(snapshot.can({ type: 'SERVE', id })).toBe(taken);
      expect((await test.settle(order.send({ type: 'SERVE', id }))).outcome.taken).toBe(taken);
    }
    expect(snapshot.context.seats[0].id).toBeUndefined();
    expect(() => snapshot.can({ type: 'FEED' })).toThrow('has no children');
    expect(snapshot.can({ type: 'ASK' })).toBe(true);
  });
});
