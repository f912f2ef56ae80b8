/** @module-tag slow */

import { sendToEntity } from '@synod/entities';
import { sendToActor } from '@synod/protocol';
import { expect, it } from 'vitest';
import { assign, createMachine, enqueueActions, raise, sendParent } from 'xstate';
import { searchMachine } from '../../src/index.ts';

async function defectsOf(credit: unknown): Promise<string[]> {
  const machine = createMachine(
    { id: 'customer', on: { APPLY: { actions: 'credit' } } },
    { actions: { credit: credit as never } },
  );
  const { defects } = await searchMachine(machine);
  return defects.filter(({ kind }) => kind === 'returned').map(({ message }) => message);
}

type Args = { event: { id: string } };

const reset = assign({});
const creditOf = (id: string) => sendToEntity('invoice', id, { type: 'CREDIT' });
const forwardTo = (id: string) => id.length;

it.each<[string, unknown]>([
  ['sendToEntity', ({ event }: Args) => sendToEntity('invoice', event.id, { type: 'CREDIT' })],
  ['sendToActor', () => sendToActor('a@b', { type: 'CREDIT' })],
  ['sendParent', () => sendParent({ type: 'CREDIT' })],
  ['assign', () => assign({})],
  ['raise in one branch', ({ event }: Args) => (event.id ? raise({ type: 'DONE' }) : undefined)],
  ['a list of actions', () => [assign({})]],
  ['an action of a helper', () => creditOf('1')],
  ['an action in a variable', () => reset],
])('a check reports a custom action that returns %s', async (_, credit) => {
  expect(await defectsOf(credit)).toEqual([expect.stringContaining('of the machine "customer" returns an action')]);
});

it.each<[string, unknown]>([
  ['the action itself', creditOf('1')],
  ['an enqueued action', enqueueActions(({ enqueue }) => enqueue(assign({})))],
  ['enqueue.assign', enqueueActions(({ enqueue }) => enqueue.assign({}))],
  ['a function with the name of an action', () => forwardTo('1')],
])('a check does not report %s', async (_, credit) => {
  expect(await defectsOf(credit)).toEqual([]);
});
