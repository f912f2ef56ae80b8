import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type AnyStateMachine, createMachine } from 'xstate';
import { Table } from './rows.ts';

// The further save that stores an action's change in place, with faults and with other processes.

const machine: AnyStateMachine = createMachine({
  context: () => ({ items: [] as unknown[], count: 0, scene: 'start' }),
  on: {
    ADD: { actions: ({ context, event }) => void context.items.push(event.item) },
    COUNT: { actions: ({ context }) => void context.count++ },
    SHOW: { actions: ({ context, event }) => void Object.assign(context, { scene: event.scene }) },
    MAIL: { actions: () => {} },
  },
});

const add = (item: unknown) => ({ type: 'ADD', item });
const LOST = { status: 'rejected', reason: { code: 'CONTEXT_MUTATED', definite: false } };
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

async function settle<T>(...calls: Promise<T>[]) {
  const results = Promise.allSettled(calls);
  await vi.runAllTimersAsync();
  return results;
}

/** Two processes, whose loads and saves take 2 ms. With `isWarm`, each has changed another row in place. */
async function setUp({ isWarm = false } = {}) {
  const table = new Table();
  const open = () =>
    table.open(machine, {
      load: (id) => sleep(2).then(() => table.load(id)),
      save: (...args) => sleep(2).then(() => table.save(...args)),
    });
  const one = open();
  const two = open();
  await settle(one.create('1'), one.create('other'));
  for (const each of isWarm ? [one, two] : []) await settle(each.send('other', add(0)));
  return { table, open, one, two, context: () => table.snapshotOf('1').context };
}

it.each(['refused', 'lost'] as const)('repeats a save that was %s, before the next call', async (fault) => {
  const { table, one, context } = await setUp();
  let faults = 3;
  table.fault = ({ event }) => (!event && faults-- > 0 ? fault : undefined);
  const results = await settle(one.send('1', add('a')), one.send('1', add('b')));
  expect(results).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }]);
  expect(context().items).toEqual(['a', 'b']);
});

it('fails the call and its repeat if the database keeps refusing the change', async () => {
  const { table, one, two, context } = await setUp();
  table.fault = ({ state }) => (state.context.items.length > 0 ? 'refused' : undefined);
  for (const each of [one, two]) expect(await settle(each.send('1', add('a'), { key: 'k' }))).toMatchObject([LOST]);
  expect(context().items).toEqual([]);
});

it('gives up if the database stays down', async () => {
  const { table, one } = await setUp();
  table.fault = ({ event }) => (event ? undefined : 'refused');
  expect(await settle(one.send('1', add('a'), { key: 'k' }))).toMatchObject([LOST]);
});

it.each([0, 1, 2, 3, 4, 5])('stores all changes of two processes that begin %i ms apart', async (ms) => {
  const { table, one, two, context } = await setUp({ isWarm: true });
  const items = [0, 1, 2, 3, 4, 5, 6, 7];
  const send = (item: number) => (item % 2 ? one.send('1', add(item)) : sleep(ms).then(() => two.send('1', add(item))));
  const results = await settle(...items.map(send));
  expect(results).toMatchObject(items.map(() => ({ status: 'fulfilled' })));
  expect(context().items.sort()).toEqual(items);
  expect(table.errors).toEqual([]);
});

it.each([0, 1, 2, 3, 4, 5, 6, 7, 8])('keeps the value of the later step, which begins after %i ms', async (ms) => {
  const { table, one, two, context } = await setUp({ isWarm: true });
  const later = sleep(ms).then(() => two.send('1', { type: 'SHOW', scene: 'b' }));
  const results = await settle(one.send('1', { type: 'SHOW', scene: 'a' }), later);
  expect(results).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }]);
  expect(context().scene).toBe(table.changes.findLast(({ event }) => event)?.event?.scene);
});

it.each([0, 1, 2, 3])('stores the changes of two new processes, %i ms apart, if the row has had one', async (ms) => {
  const { table, open, one, context } = await setUp();
  await settle(one.send('1', add(0)));
  const later = sleep(ms).then(() => open().send('1', add(2)));
  await settle(open().send('1', add(1), { defer: (run) => run() }), later);
  expect([context().items, table.errors]).toEqual([[0, 1, 2], []]);
});

it('saves once again, a month after the last change in place', async () => {
  const { table, open, one } = await setUp();
  await settle(one.send('1', add(0)));
  table.now += 31 * 86_400_000;
  table.changes.length = 0;
  await settle(open().send('1', { type: 'MAIL' }));
  expect(table.changes).toHaveLength(1);
});

it('fails no call for an overlap, and reports an increment that has met another with the same value', async () => {
  const { table, one, two, context } = await setUp();

  const results = await settle(
    one.send('1', { type: 'COUNT' }),
    sleep(3).then(() => two.send('1', { type: 'COUNT' })),
  );
  expect(results).toMatchObject([{ status: 'fulfilled' }, { value: { snapshot: { context: { count: 1 } } } }]);
  expect([context().count, table.codes]).toEqual([1, ['CONTEXT_MUTATED']]);
});

it('fails no repeat of a key whose deferred change has met another', async () => {
  const { table, one, two, context } = await setUp();
  const effects: (() => Promise<void>)[] = [];
  const count = (key: string, options = {}) =>
    (key === 'a' ? one : two).send('1', { type: 'COUNT' }, { key, ...options });
  for (const key of ['a', 'b']) await settle(count(key, { defer: (run: () => Promise<void>) => effects.push(run) }));
  for (const run of effects) await settle(run());
  expect(context().count).toBe(1);
  expect(await settle(count('a'), count('b'))).toMatchObject(Array(2).fill({ value: { isRepeat: true } }));
  expect(table.codes).toEqual(['CONTEXT_MUTATED']);
});

it('frees the row after actions that change nothing', async () => {
  const { one, two } = await setUp({ isWarm: true });
  await settle(one.send('1', { type: 'MAIL' }));
  const start = Date.now();
  await settle(two.wake('1'));
  expect(Date.now() - start).toBe(2);
});

it('waits only once for a process that has died between its two saves', async () => {
  const { table, two } = await setUp();
  const dying = table.open(machine, {
    save: (id, change, revision) =>
      id === '1' && !change.event ? new Promise(() => {}) : table.save(id, change, revision),
  });
  await dying.send('other', add(0));
  void dying.send('1', add('a'));
  const waits: number[] = [];
  for (const _ of [1, 2]) {
    const start = Date.now();
    expect(await settle(two.wake('1'))).toMatchObject([{ status: 'fulfilled' }]);
    waits.push(Math.round((Date.now() - start) / 1_000));
  }
  expect(waits).toEqual([1, 0]);
});
