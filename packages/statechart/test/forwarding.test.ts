import { expect, it } from 'vitest';
import { assign, createMachine, forwardTo, fromCallback } from 'xstate';
import { refusalByChildren } from '../src/host/internal.ts';
import { start } from './compile/hosted.ts';

const wallet = (CREDIT: object) => createMachine({ on: { CREDIT } }, { guards: { isOpen: () => false } });
const frozen = wallet({ guard: 'isOpen', actions: assign({}) });
const forwarding = (src: object, ...actions: unknown[]) =>
  createMachine({
    invoke: { id: 'child', src },
    on: { CREDIT: { actions: [forwardTo('child'), ...actions] } },
  } as never);

it.each([
  ['whose guard refuses it', forwarding(frozen), ['isOpen']],
  ['that does not know it', forwarding(createMachine({})), []],
  ['that passes it to a child which refuses it', forwarding(forwarding(frozen)), ['isOpen']],
])('an event for a child %s is refused', (_, machine, guards) => {
  expect(refusalByChildren(start(machine).send({ type: 'CREDIT' }))).toEqual({ taken: false, guards });
});

it.each([
  ['the child takes it', forwarding(wallet({ actions: assign({}) }))],
  ['a callback gets it', forwarding(fromCallback(() => {}))],
  ['the parent assigns too', forwarding(frozen, assign({}))],
  ['the parent acts too', forwarding(frozen, () => {})],
  ['it is not passed on', frozen],
])('an event is not refused by children if %s', (_, machine) => {
  expect(refusalByChildren(start(machine).send({ type: 'CREDIT' }))).toBeUndefined();
});
