import { expect, it } from 'vitest';
import { assign, createMachine, emit, enqueueActions, forwardTo, fromCallback, sendParent, sendTo } from 'xstate';
import { outcomeOfStep } from '../src/hosting.ts';
import { start } from './compile/hosted.ts';

const wallet = (CREDIT: object) => createMachine({ on: { CREDIT } }, { guards: { isOpen: () => false } });
const frozen = wallet({ guard: 'isOpen', actions: assign({}) });
const forwarding = (src: object, ...actions: unknown[]) =>
  createMachine({
    invoke: { id: 'child', src },
    on: { CREDIT: { actions: [forwardTo('child'), ...actions] } },
  } as never);
const mirroring = (src: object, ...actions: unknown[]) =>
  createMachine({
    invoke: { id: 'child', src, onSnapshot: { actions: [assign({}), emit({ type: 'changed' }), () => {}] } },
    on: { CREDIT: { actions: [forwardTo('child'), ...actions] }, COUNT: { actions: assign({}) } },
  } as never);

it.each([
  ['whose guard refuses it', forwarding(frozen), ['isOpen']],
  ['that is mirrored by onSnapshot, and whose guard refuses it', mirroring(frozen), ['isOpen']],
  ['below two that have onSnapshot', mirroring(mirroring(frozen)), ['isOpen']],
  [
    'that gets it from enqueueActions',
    createMachine({
      invoke: { id: 'child', src: frozen },
      on: { CREDIT: { actions: enqueueActions(({ event, enqueue }) => enqueue.sendTo('child', event)) } },
    }),
    ['isOpen'],
  ],
  ['that does not know it', forwarding(createMachine({})), []],
  ['that passes it to a child which refuses it', forwarding(forwarding(frozen)), ['isOpen']],
])('an event for a child %s is refused', (_, machine, guards) => {
  expect(outcomeOfStep(start(machine).send({ type: 'CREDIT' }))).toEqual({ taken: false, guards });
});

it.each([
  ['the child takes it', forwarding(wallet({ actions: assign({}) }))],
  ['the child only replies', forwarding(wallet({ actions: sendParent({ type: 'NOTED' }) }))],
  ['a callback gets it', forwarding(fromCallback(() => {}))],
  ['the parent assigns too', forwarding(frozen, assign({}))],
  ['the parent acts too', forwarding(frozen, () => {})],
  ['the parent has onSnapshot, and assigns too', mirroring(frozen, assign({}))],
  [
    'the parent has onSnapshot, and sends itself an event',
    mirroring(
      frozen,
      sendTo(({ self }) => self, { type: 'COUNT' }),
    ),
  ],
  ['the parent has onSnapshot, and the child takes it', mirroring(wallet({ actions: assign({}) }))],
])('an event is not refused by children if %s', (_, machine) => {
  expect(outcomeOfStep(start(machine).send({ type: 'CREDIT' }))).toEqual({ taken: true });
});

it('an event that is not passed on has its own outcome', () => {
  expect(outcomeOfStep(start(frozen).send({ type: 'CREDIT' }))).toEqual({ taken: false, guards: ['isOpen'] });
});
