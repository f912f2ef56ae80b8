import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise, raise } from 'xstate';
import { Table } from './rows.ts';

type Args = { context: { notes: unknown[] }; event: { type: string; text?: unknown } };

const push = ({ context, event }: Args) => void context.notes.push(event.text);
const chart = (config: object, implementations = {}): AnyStateMachine =>
  createMachine({ id: 'room', context: { notes: [] }, ...config }, implementations);

it('gives each row its own initial context', async () => {
  const table = new Table();
  const rooms = table.open(chart({ entry: assign((args: Args) => push(args) ?? args.context) }));
  for (const id of ['ann', 'bob']) await rooms.create(id);
  expect(table.snapshotOf('bob').context.notes).toHaveLength(1);
});

it('gives each row its own copy of a constant or a part of an event that it assigns', async () => {
  const empty: unknown[] = [];
  const add = assign((args: Args) => push(args) ?? args.context);
  const on = {
    IN_PLACE: { actions: [assign(({ context }) => Object.assign(context, { notes: empty })), add] },
    CONSTANT: { actions: [assign({ notes: empty }), add] },
    EVENT: { actions: [assign({ notes: ({ event }) => event.notes }), add] },
  };
  const rooms = new Table().open(chart({ on }));
  for (const event of [
    { type: 'CONSTANT', text: 'own' },
    { type: 'IN_PLACE', text: 'own' },
    { type: 'EVENT', text: 'own', notes: empty },
  ])
    for (const id of ['ann', 'bob']) {
      await rooms.create(id);
      expect((await rooms.send(id, event)).snapshot.context).toEqual({ notes: ['own'] });
    }
  expect(empty).toEqual([]);
});

it.each<[string, unknown, (value: never) => unknown, unknown]>([
  ['a nested list', [[]], ([list]: number[][]) => list?.push(1), [[1]]],
  ['a Date', new Date(0), (date: Date) => date.setTime(1), new Date(1)],
  ['a Set', new Set(), (set: Set<number>) => set.add(1), new Set([1])],
])('stores what a guard changes in %s, and nothing if it only reads', async (_, notes, change, changed) => {
  const table = new Table();
  const guard = ({ context, event }: Args) => event.type === 'CHANGE' && !change(context.notes as never);
  const rooms = table.open(chart({ context: { notes }, on: { '*': { guard, actions: [] } } }));
  await rooms.create('ann');
  await rooms.send('ann', { type: 'READ' });
  expect(table.changes).toHaveLength(1);
  await rooms.send('ann', { type: 'CHANGE' });
  expect((await rooms.get('ann'))?.snapshot.context.notes).toEqual(changed);
});

it.each([
  ['Set', new Set(['a', 'b']), (set: Set<string>) => set.delete('a') && set.add('a')],
  ['Map', new Map(Object.entries({ a: 1, b: 2 })), (map: Map<string, number>) => map.delete('a') && map.set('a', 1)],
])('stores the order that an action gives to a %s in place', async (_, notes, use) => {
  const actions = ({ context }: Args) => void use(context.notes as never);
  const rooms = new Table().open(chart({ context: { notes }, on: { USE: { actions } } }));
  await rooms.create('ann');
  await rooms.send('ann', { type: 'USE' });
  expect([...Object((await rooms.get('ann'))?.snapshot.context).notes.keys()]).toEqual(['b', 'a']);
});

it('shows an action the context of its own place in the step', async () => {
  const shipped: unknown[] = [];
  const ship = ({ context }: Args) => shipped.push([...context.notes]);
  const empty = assign(({ context }: Args) => Object.assign(context, { notes: [] }));
  const rooms = new Table().open(chart({ context: { notes: ['tea'] }, on: { BUY: { actions: [ship, empty, ship] } } }));
  await rooms.create('ann');
  await rooms.send('ann', { type: 'BUY' });
  expect(shipped).toEqual([['tea'], []]);
});

describe('a change of the context in place', () => {
  const JOIN = { type: 'JOIN', text: 'ann' };
  const count = assign(({ context }) => ({ count: context.notes.length }));
  const later = async (args: Args) => push(await new Promise((resolve) => setImmediate(resolve, args)));
  const promising = (src: (args: Args) => unknown) => ({
    initial: 'idle',
    states: {
      idle: { on: { JOIN: 'joining' } },
      joining: {
        invoke: {
          src: fromPromise(async ({ input }) => src(input as Args)),
          input: ({ context, event }: Args) => ({ context, event }),
          onDone: [{ guard: ({ context }: Args) => context.notes.length > 0, target: 'idle' }, { target: 'missed' }],
        },
      },
      missed: {},
    },
  });

  async function room(config: object, options: Parameters<Table['open']>[1] = {}) {
    const table = new Table();
    const rooms = table.open(chart(config), options);
    await rooms.create('1');
    return { table, rooms, notes: () => table.snapshotOf('1').context.notes };
  }

  it.each([
    ['an action', { on: { JOIN: { actions: push } } }],
    ['an async action', { on: { JOIN: { actions: later } } }],
    ['a guard that refuses', { on: { JOIN: { guard: push, actions: () => {} } } }],
    ['a promise', promising(push)],
    ['a promise that has waited', promising(later)],
  ])('by %s is stored before the answer', async (_, config) => {
    const { table, rooms, notes } = await room(config);
    for (const expected of [['ann'], ['ann', 'ann']]) {
      expect((await rooms.send('1', JOIN)).snapshot.context.notes).toEqual(expected);
      expect(notes()).toEqual(expected);
    }
    expect(table.errors).toEqual([]);
  });

  it('is stored before the next call of the process', async () => {
    const { rooms, notes } = await room({ on: { JOIN: { actions: push } } });
    await Promise.all([1, 2, 3].map((text) => rooms.send('1', { type: 'JOIN', text })));
    expect(notes()).toEqual([1, 2, 3]);
  });

  it('by the action of an overdue timer is stored before the event', async () => {
    const { table, rooms } = await room({ after: { 5: { actions: push } }, on: { COUNT: { actions: count } } });
    table.now += 5;
    expect((await rooms.send('1', { type: 'COUNT' })).snapshot.context.count).toBe(1);
  });

  it("by a child's action is stored in that child", async () => {
    const child = chart({ entry: ({ context }: Args) => void context.notes.push('child') });
    const { table } = await room({ invoke: { id: 'child', src: child } });
    expect(table.snapshotOf('1').children.child.snapshot.context.notes).toEqual(['child']);
  });

  it.each([
    ['another field', 'other', ['ann']],
    ['the same field', 'notes', ['bob']],
  ])('meets a step that has changed %s', async (_, field, expected) => {
    const { table, rooms, notes } = await room({
      on: { JOIN: { actions: later }, SET: { actions: assign({ [field]: ['bob'] }) } },
    });
    const [joined] = await Promise.all([rooms.send('1', JOIN), rooms.send('1', { type: 'SET' })]);
    expect(joined.snapshot.context.notes).toEqual(expected);
    expect(table.codes).toEqual(field === 'notes' ? ['CONTEXT_MUTATED'] : []);
    expect(notes()).toEqual(expected);
  });

  it.each([
    ['the rest of the step has missed it', [push, count]],
    ['it cannot be stored', ({ context }: Args) => void context.notes.push(() => {})],
  ])('fails the call, and each repeat of its key, if %s', async (_, actions) => {
    const { rooms, notes } = await room({ on: { JOIN: { actions } } });
    const refused = { code: 'CONTEXT_MUTATED', definite: false };
    for (const _ of [1, 2]) await expect(rooms.send('1', JOIN, { key: 'k' })).rejects.toMatchObject(refused);
    expect(notes()).toEqual([]);
  });

  it('by a deferred action is stored after the answer, or reported', async () => {
    const { table, rooms, notes } = await room({ on: { JOIN: { actions: push } } });
    const deferred: (() => Promise<void>)[] = [];
    for (const _ of [1, 2]) await rooms.send('1', JOIN, { defer: (effects) => deferred.push(effects) });
    for (const effects of deferred) await effects();
    expect(notes()).toEqual(['ann']);
    expect(table.codes).toEqual(['CONTEXT_MUTATED']);
  });

  it('by a repeated call of a promise is reported, because its input is a copy', async () => {
    const { table, rooms } = await room(promising(push));
    await rooms.send('1', JOIN, { defer() {} });
    table.now += 61_000;
    await rooms.wake('1');
    expect(table.errors).toMatchObject([
      { code: 'CONTEXT_MUTATED', message: expect.stringContaining('repeated call') },
    ]);
  });
});

it('fails the call if an action returns an action', async () => {
  const rooms = new Table().open(chart({ on: { GO: { actions: () => raise({ type: 'NEXT' }) } } }));
  await rooms.create('ann');
  await expect(rooms.send('ann', { type: 'GO' })).rejects.toMatchObject({ code: 'ACTION_RETURNED', definite: false });
});

it('stores values of another realm', async () => {
  const table = new Table();
  const rooms = table.open(chart({ on: { KEEP: { actions: assign({ notes: ({ event }) => event.notes }) } } }));
  await rooms.create('ann');
  const notes: unknown = runInNewContext('[{ a: 1 }, new Date(5), new Map([[1, 2]]), new Set([3])]');
  await rooms.send('ann', { type: 'KEEP', notes });
  await rooms.send('ann', { type: 'KEEP', notes });
  expect(table.changes.at(-1)?.before?.context.notes).toEqual([{ a: 1 }, new Date(5), new Map([[1, 2]]), new Set([3])]);
  expect(table.errors).toEqual([]);
});
