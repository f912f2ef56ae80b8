import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createSubject } from '../../src/world/subject.ts';

it("the order of keys distinguishes the states of a protocol's role", () => {
  const machine = createMachine({
    context: { waiting: {} },
    on: { '*': { actions: assign(({ context, event }) => ({ waiting: { ...context.waiting, [event.type]: true } })) } },
  });
  const subject = createSubject(machine, { hosted: true });
  const keyAfter = (...types: string[]) =>
    types.reduce((world, type) => subject.step(world, { send: { type } }).world, subject.start(undefined).world).key;
  expect(keyAfter('a', 'b')).not.toBe(keyAfter('b', 'a'));
  expect(keyAfter('a', 'b')).toBe(keyAfter('a', 'b', 'a'));
});
