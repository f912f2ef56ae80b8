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
])('warns that %s changes the context in place', async (_, open) => {
  const text = 'The action "open" of the machine "hall" changes the context field "room" in place';
  expect(await searchMachine(machineWith(open))).toMatchObject({
    verdict: 'holds',
    warnings: [{ name: 'in-place:context.room', message: expect.stringContaining(text) }],
  });
  await expect(checkMachine(machineWith(open), { strict: true })).rejects.toThrow('fails on 1 warning');
});

it('does not warn of an assign', async () => {
  expect((await searchMachine(machineWith(assign({ room: { isOpen: true } })))).warnings).toEqual([]);
});
