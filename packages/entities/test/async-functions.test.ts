import { createMemoryStorage, createSystem } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import { expect, it, onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine, enqueueActions, not } from 'xstate';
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

const load = async () => ({ paid: 1 });
const pay = assign({ paid: 1 });
const payoutWith = (PAY: object, context: object = { paid: 0 }) =>
  createMachine({ id: 'payout', context, on: { PAY } });

const PROMISING = [
  ['a guard', payoutWith({ guard: () => never(), actions: pay })],
  ['a part of a guard', payoutWith({ guard: not((() => never()) as never), actions: pay })],
  ['an assign', payoutWith({ actions: assign(() => load()) })],
  ['an enqueued assign', payoutWith({ actions: enqueueActions(({ enqueue }) => enqueue.assign(load as never)) })],
  ['enqueueActions', payoutWith({ actions: enqueueActions(async ({ enqueue }) => enqueue(await (pay as never))) })],
  ['a check', payoutWith({ actions: enqueueActions(({ check }) => void check(never as never)) })],
  ['the context', payoutWith({}, load)],
] as const;

it.each(PROMISING)('no host stores a step in which %s returns a promise', async (_, machine) => {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage(), log: () => {} });
  onTestFinished(() => system.shutdown());
  const rows = new Map<unknown, never>();
  const stored = storedMachine({
    machine,
    load: (id) => rows.get(id),
    save: (id, { snapshot }) => !!rows.set(id, { snapshot, revision: 1 } as never),
  });
  const entity = (await entities({ system, name: 'payout', machine })).get('1');
  const PAY = { type: 'PAY' };
  const calls = [
    () => stored.create('1').then(() => stored.send('1', PAY)),
    () => entity.create().then(() => entity.send(PAY)),
    () => system.spawn('persisted', machine, { persist: true }).then((actor) => actor.dispatch(PAY)),
  ];
  for (const call of calls) await expect(call()).rejects.toThrow('returns a promise, which XState does not await');
  const plain = createActor(machine).start();
  plain.send(PAY);
  expect(plain.getSnapshot().status).toBe('active');
});
