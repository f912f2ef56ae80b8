import { createMemoryStorage, createSystem } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine, not } from 'xstate';
import { entities } from '../src/index.ts';

const never = async () => false;
const machineWith = (PAY: object, given?: object) => createMachine({ id: 'payout', on: { PAY } }, given);

async function outcomesOf(machine: AnyStateMachine) {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const hosts = [
    async () => storedMachine({ machine, load: () => undefined, save: () => true }),
    async () => entities({ system, name: 'payout', machine }),
    async () => system.spawn('persisted', machine, { persist: true }),
  ];
  const results = await Promise.allSettled(hosts.map((open) => open()));
  return results.map((result) => (result.status === 'rejected' ? result.reason.code : 'opened'));
}

it.each([
  ['an inline guard', machineWith({ guard: never })],
  ['a named guard', machineWith({ guard: 'may' }, { guards: { may: never } })],
  ['a part of a guard', machineWith({ guard: not(never as never) })],
  ['an assign', machineWith({ actions: assign(async () => ({ paid: 1 })) })],
  [
    'the guard of a child',
    createMachine({ invoke: { src: 'pay' } }, { actors: { pay: machineWith({ guard: never }) } }),
  ],
])('no host stores a machine if %s is async', async (_, machine) => {
  expect(await outcomesOf(machine)).toEqual(['MACHINE_ASYNC', 'MACHINE_ASYNC', 'MACHINE_ASYNC']);
});

it('each host takes an async action, and a guard that the app has replaced', async () => {
  const machine = machineWith({ guard: 'may', actions: async () => {} }, { guards: { may: never } });
  expect(await outcomesOf(machine.provide({ guards: { may: () => true } }))).toEqual(['opened', 'opened', 'opened']);
});
