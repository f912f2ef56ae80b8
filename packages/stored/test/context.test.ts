import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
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

it.each([
  ['an action', push],
  ['an async action', async (args: Args) => push(await Promise.resolve(args))],
])('reports once that %s changes the context in place', async (_, join) => {
  const table = new Table();
  const rooms = table.open(chart({ on: { JOIN: { actions: 'join' } } }, { actions: { join } }));
  await rooms.create('ann');
  for (const text of ['a', 'b']) await rooms.send('ann', { type: 'JOIN', text });
  expect(table.errors).toMatchObject([{ code: 'CONTEXT_MUTATED', message: expect.stringContaining('field "notes"') }]);
  expect(String(table.errors[0])).toContain('action "join"');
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
