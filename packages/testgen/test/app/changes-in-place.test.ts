/** @module-tag slow */

import { expect, it } from 'vitest';
import { assign, createMachine, enqueueActions } from 'xstate';
import { checkMachine, searchMachine } from '../../src/index.ts';

type Args = { context: { room: { isOpen: boolean }; other: number } };

const machineWith = (open: unknown) =>
  createMachine(
    {
      id: 'hall',
      context: () => ({ room: { isOpen: false }, other: 0 }),
      initial: 'a',
      states: { a: { on: { OPEN: { target: 'b', actions: 'open' } } }, b: { type: 'final' } },
    },
    { actions: { open: open as never } },
  );

function change({ context }: Args): void {
  context.room.isOpen = true;
}

const enqueuing = enqueueActions(({ context, enqueue }) => {
  context.room.isOpen = true;
  enqueue.assign({ other: 1 });
});

it.each([
  ['a custom action', change],
  ['enqueueActions', enqueuing],
])('notes that %s changes the context in place, and passes the strict check', async (_, open) => {
  const { verdict, warnings, changesInPlace } = await searchMachine(machineWith(open));
  expect({ verdict, warnings }).toEqual({ verdict: 'holds', warnings: [] });
  expect(changesInPlace).toEqual([
    expect.stringContaining('The action "open" of the machine "hall" changes the context field "room" in place'),
  ]);
  await checkMachine(machineWith(open), { strict: true });
});

it('has no note for an assign', async () => {
  const result = await searchMachine(machineWith(assign({ room: { isOpen: true } })));
  expect(result.changesInPlace).toBeUndefined();
});
