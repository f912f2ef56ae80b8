import { runInNewContext } from 'node:vm';
import { asAssign } from '@synod/protocol';
import { describe, expect, it, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, enqueueActions, fromPromise, raise } from 'xstate';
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
])('stores the order that an assign gives to a %s in place, and refuses that of an action', async (_, notes, use) => {
  const actions = ({ context }: Args) => void use(context.notes as never);
  const on = { ACT: { actions }, USE: { actions: asAssign(actions) } };
  const rooms = new Table().open(chart({ context: { notes }, on }));
  await rooms.create('ann');
  await expect(rooms.send('ann', { type: 'ACT' })).rejects.toMatchObject({ code: 'CONTEXT_MUTATED' });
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

describe('a change of the context by an action', () => {
  const JOIN = { type: 'JOIN', text: 'ann' };
  const REFUSED = { code: 'CONTEXT_MUTATED', definite: false };

  async function room(config: object) {
    const table = new Table();
    const rooms = table.open(chart(config));
    await rooms.create('1');
    return { table, rooms, notes: () => table.snapshotOf('1').context.notes };
  }

  it('fails the call, and each repeat of its key', async () => {
    const { table, rooms, notes } = await room({ on: { JOIN: { actions: push } } });
    for (const _ of [1, 2]) await expect(rooms.send('1', JOIN, { key: 'k' })).rejects.toMatchObject(REFUSED);
    expect([notes(), table.errors]).toEqual([[], []]);
  });

  it('fails create, if it is the action of a child', async () => {
    const child = chart({ entry: ({ context }: Args) => void context.notes.push('child') });
    await expect(room({ invoke: { id: 'child', src: child } })).rejects.toMatchObject(REFUSED);
  });

  it('goes to onError, if it is the action of an overdue timer', async () => {
    const { table, rooms, notes } = await room({ after: { 5: { actions: push } }, on: { OTHER: { actions() {} } } });
    table.now += 5;
    expect((await rooms.send('1', { type: 'OTHER' })).outcome.taken).toBe(true);
    expect([notes(), table.codes]).toEqual([[], ['CONTEXT_MUTATED']]);
  });

  it('rejects the deferred effects of each overlapping call, and goes to onError', async () => {
    const { table, rooms, notes } = await room({ on: { JOIN: { actions: push } } });
    const deferred: (() => Promise<void>)[] = [];
    for (const _ of [1, 2]) await rooms.send('1', JOIN, { defer: (effects) => deferred.push(effects) });
    for (const effects of deferred) await expect(effects()).rejects.toMatchObject(REFUSED);
    await rooms.send('1', JOIN, { defer: (effects) => void effects() });
    await vi.waitFor(() => expect(table.codes).toEqual(Array(3).fill('CONTEXT_MUTATED')));
    expect(notes()).toEqual([]);
  });
});

it('reports a change of the input by a repeated call of a promise', async () => {
  const table = new Table();
  const src = fromPromise(async ({ input }) => push(input as Args));
  const rooms = table.open(chart({ invoke: { src, input: ({ context }: Args) => ({ context, event: {} }) } }));
  await rooms.create('1', undefined, { defer() {} });
  table.now += 61_000;
  expect((await rooms.wake('1')).snapshot.context.notes).toEqual([]);
  expect(table.codes).toEqual(['CONTEXT_MUTATED']);
});

it('copies a list once for all actions of a step', async () => {
  const contexts = new Set<unknown>();
  const notify = ({ context }: Args) => contexts.add(context.notes);
  const actions = enqueueActions(({ context, enqueue }) => {
    for (const _ of context.notes) enqueue(notify as never);
    enqueue.assign({ isSent: true });
    enqueue(notify as never);
  });
  const rooms = new Table().open(chart({ context: { notes: [{}, {}, {}] }, on: { GO: { actions } } }));
  await rooms.create('1');
  await rooms.send('1', { type: 'GO' });
  expect([...contexts]).toEqual([[{}, {}, {}]]);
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
