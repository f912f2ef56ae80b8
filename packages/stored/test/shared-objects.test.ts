import { asAssign } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine, raise } from 'xstate';
import { START, Table } from './rows.ts';

// An object in several places is one object after a load, as long as the row has equal values in these places.

type Item = { id: number; name?: string };
type Context = { items: Item[]; selected: Item | null; seen?: Item | null };

const inPlace = (change: (context: Context) => unknown) => ({
  actions: asAssign(({ context }) => change(context as Context)) as never,
});

const list: AnyStateMachine = createMachine({
  context: (): Context => ({ items: [1, 2].map((id) => ({ name: 'tea', id })), selected: null }),
  on: {
    SELECT: { actions: assign({ selected: ({ context }) => context.items[0] as Item }) },
    SEE: { actions: assign({ seen: ({ context }) => context.selected }) },
    REMOVE: {
      actions: assign({ items: ({ context }) => context.items.filter((item: Item) => item !== context.selected) }),
    },
    REMOVE_LATER: { actions: raise(({ context }) => ({ type: 'DUE', item: context.items[0] }), { delay: 5 }) },
    DUE: {
      actions: assign({ items: ({ context, event }) => context.items.filter((item: Item) => item !== event.item) }),
    },
    PICK: inPlace((context) => Object.assign(context, { selected: context.items[1] })),
    REVERSE: inPlace(({ items }) => items.reverse()),
    RENAME: inPlace(({ selected }) => Object.assign(selected ?? {}, { name: 'milk' })),
    DETACH: inPlace((context) => Object.assign(context, { selected: { ...context.selected } })),
  },
});

async function listAfter(...types: string[]) {
  const table = new Table();
  await table.open(list).create('1');
  for (const type of types) await table.open(list).send('1', { type });
  const load = async (): Promise<Context> => (await table.open(list).wake('1')).snapshot.context;
  const edit = (change: (context: Context) => unknown) => {
    const snapshot = table.snapshotOf('1');
    change(snapshot.context);
    table.put('1', snapshot);
  };
  return { table, load, edit };
}

/** Stores a value, lets the app replace it in the row, and loads it. */
async function reloaded<T>(value: T, ...edited: unknown[]): Promise<T> {
  const machine = createMachine({ context: () => ({ value }) });
  const table = new Table();
  await table.open(machine).create('1');
  for (const each of edited) table.put('1', { ...table.snapshotOf('1'), context: { value: each } });
  return (await table.open(machine).wake('1')).snapshot.context.value;
}

it.each([
  'SELECT REMOVE',
  'PICK REMOVE',
  'SELECT PICK REMOVE',
  'SELECT REVERSE REMOVE',
  'SELECT RENAME',
  'SELECT RENAME REMOVE',
  'SELECT DETACH RENAME REMOVE',
])('gives the context of XState after %s', async (steps) => {
  const actor = createActor(list).start();
  for (const type of steps.split(' ')) actor.send({ type });
  const { table, load } = await listAfter(...steps.split(' '));
  expect(await load()).toEqual(actor.getSnapshot().context);
  expect(table.errors).toEqual([]);
});

it('keeps an object that a delayed event shares with the context', async () => {
  const { table, load } = await listAfter('REMOVE_LATER');
  table.now += 5;
  expect((await load()).items).toEqual([{ id: 2, name: 'tea' }]);
});

it.each([
  ['an object', () => ({ at: new Date(START), absent: undefined })],
  ['a Date', () => new Date(START)],
  ['a Map', () => new Map([[1n, Number.NaN]])],
  ['an error', () => new TypeError('wrong', { cause: 'typo' })],
])('keeps %s in arrays, Maps, Sets and fields with NUL', async (_, create) => {
  const one = create();
  const value = { one, equal: create(), list: [one], map: new Map([[one, one]]), set: new Set([one]), 'a\0': one };
  const copy = await reloaded(value);
  expect(copy).toEqual(value);
  for (const each of [...copy.list, ...[...copy.map].flat(), ...copy.set, copy['a\0']]) expect(each).toBe(copy.one);
  expect(copy.equal).not.toBe(copy.one);
});

it('keeps a null prototype, a hole and -0', async () => {
  const copy = await reloaded({ names: Object.create(null), slots: new Array(1), zero: -0 });
  expect(['constructor' in copy.names, 0 in copy.slots, copy.zero]).toEqual([false, false, -0]);
});

describe('a row with a shared object', () => {
  it('has the whole value in each place, for SQL and plain XState', async () => {
    const { table, load } = await listAfter('SELECT');
    const items = [1, 2].map((id) => ({ id, name: 'tea' }));
    expect(table.snapshotOf('1').context).toEqual({ items, selected: items[0] });
    table.writePlain('1', list, [{ type: 'RENAME' }]);
    expect(await load()).toEqual({ items, selected: { id: 1, name: 'milk' } });
  });

  it('keeps it if the keys have another order', async () => {
    const { load, edit } = await listAfter('SELECT');
    edit((context) => Object.assign(context, { selected: { id: 1, name: 'tea' } }));
    const { items, selected } = await load();
    expect(selected).toBe(items[0]);
  });

  it('keeps it in the places that the app has not edited', async () => {
    const { load, edit } = await listAfter('SELECT', 'SEE');
    edit(({ items }) => items.reverse());
    const { items, selected, seen } = await load();
    expect([items.map(({ id }) => id), selected?.id]).toEqual([[2, 1], 1]);
    expect(seen).toBe(selected);
  });

  it.each([[{ id: 2 }], [{ id: 1, more: 1 }], [{ id: '1' }], [{}], [[]], [null], [0], ['text']])(
    'follows an edit of either place to %j',
    async (other) => {
      for (const one of [{ id: 1 }, {}, Object.create(null)])
        for (const edited of [[one, other], [other, one], [other], other])
          expect(await reloaded([one, one], edited)).toEqual(edited);
    },
  );

  it('follows an edit of the order of a Set', async () => {
    const set = new Set([1, 2]);
    const orders = [[...set], [2, 1]];
    expect((await reloaded([set, set], orders)).map((each) => [...each])).toEqual(orders);
  });

  it('keeps it through a migration', async () => {
    const { table } = await listAfter('SELECT');
    const migrate = { 1: { context: (old: Context) => ({ ...old, seen: null }) } };
    const lists = table.open(list, { version: 2, migrate } as never);
    await lists.wake('1');
    expect((await lists.send('1', { type: 'REMOVE' })).snapshot.context.items).toHaveLength(1);
  });

  it('loses the names of its fields with the object', async () => {
    const { table, edit } = await listAfter('SELECT', 'SEE');
    edit((context) => delete context.seen);
    await table.open(list).send('1', { type: 'REMOVE' });
    expect(table.snapshotOf('1').synod).not.toMatch(/seen|traits/);
  });
});
