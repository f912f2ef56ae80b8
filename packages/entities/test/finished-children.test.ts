/** @module-tag slow */
/** @module-tag core */

import { expect, it } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromPromise,
  sendTo,
  spawnChild,
} from 'xstate';
import { type EntitiesOptions, sendToEntity } from '../src/index.ts';
import { stateOfRow } from '../src/row/state.ts';
import { range, TestInstances } from './instances.ts';

const count = ({ self }: { self: AnyActorRef }) => Object.keys(self.getSnapshot().children).length;
const spawns = spawnChild('pay', { id: ({ event }) => Object(event).id });
const keeps = assign(({ spawn, event }) => ({ [event.id]: spawn('pay', { id: event.id }) }));

it.each<[string, unknown, unknown, number]>([
  ['cannot reach them', spawns, [sendToEntity('a', '1', ({ event }) => event), (_: unknown, n: 1) => n], 1],
  ['names one', spawns, sendTo('0', { type: 'X' }), 1],
  ['refers to them', keeps, [], 9],
])("with 'drop', the finished children of a machine that %s", async (name, pay, other, expected) => {
  const on = { PAY: { actions: pay }, OTHER: { actions: other } };
  const actors = { pay: fromPromise(async () => 1) };
  const machine: AnyStateMachine = createMachine({ id: 'account', on } as never, { actors });
  const test = new TestInstances();
  const account = (await test.open('a', machine, { finishedChildren: 'drop' })).get('1');
  await test.settle(account.create());
  for (const id of range(9)) await test.settle(account.send({ type: 'PAY', id: String(id) }));
  await test.shutdown('a');
  const rows = await test.tables.get('account')?.load(['1']);
  const ids = Object.keys(stateOfRow(rows?.[0], '').actor?.snapshot.children ?? {});
  expect([ids.length, ids[0]]).toEqual([expected, name === 'cannot reach them' ? '8' : '0']);
});

it('warns once many finished children must stay', async () => {
  const config = { id: 'account', on: { PAY: { actions: keeps } } };
  const machine: AnyStateMachine = createMachine(config as never, { actors: { pay: fromPromise(async () => 1) } });
  const test = new TestInstances();
  const account = (await test.open('a', machine)).get('1');
  await test.settle(account.create());
  await test.settle(Promise.all(range(205).map((id) => account.send({ type: 'PAY', id: String(id) }))));
  expect(test.logs).toMatchObject([{ code: 'CHILDREN_ACCUMULATE' }]);
});

/** Spawns 20 children that finish, and returns how many the machine counts, and the log. */
async function countAfterTwenty(other: unknown, finishedChildren?: EntitiesOptions['finishedChildren']) {
  const on = { PAY: { actions: spawns }, COUNT: { actions: other } };
  const actors = { pay: fromPromise(async () => 1) };
  const machine: AnyStateMachine = createMachine({ id: 'account', on } as never, { actors });
  const test = new TestInstances();
  const account = (await test.open('a', machine, { finishedChildren })).get('1');
  await test.settle(account.create());
  for (const id of range(20)) await test.settle(account.send({ type: 'PAY', id: String(id) }));
  const { context } = await test.settle(account.send({ type: 'COUNT' }));
  return { children: context.n, logs: test.logs };
}

const countsInline = assign({ n: count });
const countsByName = enqueueActions(({ enqueue }) => enqueue.assign({ n: count }));

it.each([
  [undefined, 20],
  ['keep', 20],
  ['drop', 4],
] as const)('finishedChildren: %s holds whatever the text of the functions is', async (option, children) => {
  expect(await countAfterTwenty(countsInline, option)).toEqual({ children, logs: [] });
  expect(await countAfterTwenty(countsByName, option)).toEqual({ children, logs: [] });
});

it('the error for an entity that its finished children make too large names the option', async () => {
  const job = createMachine({ context: { text: 'x'.repeat(400_000) }, type: 'final' });
  const machine: AnyStateMachine = createMachine({ id: 'account', on: { PAY: { actions: spawns } } } as never, {
    actors: { pay: job },
  });
  const test = new TestInstances();
  const account = (await test.open('a', machine)).get('1');
  await test.settle(account.create());
  const sendAll = async () => {
    for (const id of range(50)) await account.send({ type: 'PAY', id: String(id) });
  };
  await expect(test.settle(sendAll())).rejects.toThrow("finishedChildren: 'drop'");
});

it('refuses another value of finishedChildren', async () => {
  await expect(countAfterTwenty([], true as never)).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
});
