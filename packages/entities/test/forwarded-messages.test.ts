/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, forwardTo, fromCallback, sendTo } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { TestInstances } from './instances.ts';

const count = assign(({ context }) => ({ count: context.count + 1 }));
const machineOf = (config: object): AnyStateMachine => createMachine({ context: { count: 0 }, ...config } as never);

const frozen = machineOf({ on: { CREDIT: { guard: () => false, actions: count } } });
const open = machineOf({ on: { CREDIT: { actions: count } } });

/** A machine whose transition on `type` has `actions`, with a child `wallet` and any further ones. */
const parentOf = (wallet: unknown, actions: unknown = forwardTo('wallet'), others: object[] = [], type = 'CREDIT') => ({
  invoke: [{ id: 'wallet', src: wallet }, ...others],
  on: { [type]: { actions } },
});

/** Sends one credit, and returns the codes of the dead letters and the sender's count. */
async function credit(receiver: object, sender: object = {}, optional = false) {
  const t = new TestInstances();
  const accounts = await t.open('a', machineOf({ id: 'account', ...receiver }));
  const entry = sendToEntity('account', 'bob', { type: 'CREDIT' }, { optional });
  const payers = await t.open('a', machineOf({ id: 'payer', entry, ...sender }));
  await t.settle(accounts.get('bob').create());
  await t.settle(payers.get('ann').create());
  await t.clock.advance(5_000);
  const codes = async () => {
    const all: string[] = [];
    for await (const { code } of payers.keptMessages.list()) all.push(code);
    return all;
  };
  const { context, waiting } = (await t.settle(payers.get('ann').getSnapshot())) ?? expect.fail();
  expect(waiting.unsent).toBe(0);
  return { letters: await t.settle(codes()), refunds: context.count };
}

describe('a message that its receiver only passes on', () => {
  it.each([
    ['the guard of the child refuses it', parentOf(frozen)],
    ['the child does not handle it', parentOf(machineOf({}))],
    ['the child gets another event for it, and ignores that', parentOf(open, sendTo('wallet', { type: 'ADD' }))],
    ['a grandchild refuses it', parentOf(machineOf(parentOf(frozen)))],
    ['a wildcard has passed it on', parentOf(frozen, forwardTo('wallet'), [], '*')],
  ])('is a dead letter if %s', async (_, receiver) => {
    expect((await credit(receiver)).letters).toEqual(['EVENT_NOT_TAKEN']);
  });

  it.each([
    ['the child takes it', parentOf(open)],
    [
      'the child takes it without a change',
      parentOf(machineOf({ initial: 'a', states: { a: { on: { CREDIT: 'a' } } } })),
    ],
    ['one of two children takes it', parentOf(frozen, [forwardTo('wallet'), forwardTo('b')], [{ id: 'b', src: open }])],
    ['a callback gets it', parentOf(fromCallback(({ receive }) => receive(() => {})))],
    ['the receiver has also changed', parentOf(frozen, [count, forwardTo('wallet')])],
    ['the receiver has also run an action', parentOf(frozen, [() => {}, forwardTo('wallet')])],
  ])('is taken if %s', async (_, receiver) => {
    expect((await credit(receiver)).letters).toEqual([]);
  });

  it('may be ignored if it is optional', async () => {
    expect((await credit(parentOf(frozen), {}, true)).letters).toEqual([]);
  });

  it('is reported to its sender', async () => {
    const sender = { on: { 'entity.notTaken': { actions: count } } };
    expect(await credit(parentOf(frozen), sender)).toEqual({ letters: [], refunds: 1 });
  });

  it('is a dead letter if the sender only passes the report on, and its child ignores that', async () => {
    const sender = parentOf(open, forwardTo('wallet'), [], 'entity.notTaken');
    expect((await credit(parentOf(frozen), sender)).letters).toEqual(['EVENT_NOT_TAKEN']);
  });
});
