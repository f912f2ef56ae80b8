import { expect, it, vi } from 'vitest';
import { assign, createActor, createMachine } from 'xstate';
import { listenToGuards } from '../src/open/guard-hooks.ts';
import { compiled, start } from './compile/hosted.ts';

const ignore = () => {};

it('XState takes the steps of plain actors, and of those whose guards are traced', () => {
  const key = Symbol('key');
  // A field with a symbol as its key is not stored, so it lasts only for its step.
  const actions = [assign(() => ({ [key]: 1 })), assign({}), assign(({ context }) => ({ seen: Object(context)[key] }))];
  const { machine, interpreted } = compiled(createMachine({ context: {}, on: { GO: { actions: actions as never } } }));
  const actor = start(machine);
  for (const _ of [1, 2, 3]) actor.send({ type: 'GO' });
  expect([actor.snapshot.context.seen, interpreted.mock.calls.length]).toEqual([1, 0]);
  createActor(machine).start().send({ type: 'GO' });
  expect(interpreted).toHaveBeenCalledOnce();
  const selected = vi.fn();
  listenToGuards(machine, actor.root, {
    explain: undefined,
    begin: () => true,
    selected,
    eventless: ignore,
    end: ignore,
  });
  actor.send({ type: 'GO' });
  expect(selected).toHaveBeenCalledOnce();
});
