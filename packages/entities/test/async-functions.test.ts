import { createMemoryStorage, createSystem } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  emit,
  enqueueActions,
  fromTransition,
  not,
  raise,
  sendTo,
} from 'xstate';
import { entities } from '../src/index.ts';

const never = async () => false;
const load = async () => ({ paid: 1 });
const pay = assign({ paid: 1 });
// biome-ignore lint/suspicious/noThenProperty: it stands for the query of a database library
const query = () => ({ then: () => {} });
const on = (PAY: object) => ({ on: { PAY } });

const PROMISING: [string, () => object][] = [
  ['a guard', () => on({ guard: () => never(), actions: pay })],
  ['an async guard', () => on({ guard: never, actions: pay })],
  ['a named guard', () => on({ guard: { type: 'may', params: 1 }, actions: pay })],
  ['a part of a guard', () => on({ guard: not((() => never()) as never), actions: pay })],
  ['a guard with a query', () => on({ guard: query, actions: pay })],
  ['a guard at the start', () => ({ initial: 'a', states: { a: { always: { guard: 'may', target: 'b' } }, b: {} } })],
  ['an assign', () => on({ actions: assign(() => load()) })],
  ['an enqueued assign', () => on({ actions: enqueueActions(({ enqueue }) => enqueue.assign(load as never)) })],
  ['enqueueActions', () => on({ actions: enqueueActions(async ({ enqueue }) => enqueue(await (pay as never))) })],
  ['a check', () => on({ actions: enqueueActions(({ check }) => void check(never as never)) })],
  ['a part of a check', () => on({ actions: enqueueActions(({ check }) => void check(not(never as never))) })],
  ['a named part of a check', () => on({ actions: enqueueActions(({ check }) => void check(not('may') as never)) })],
  ['a raise', () => on({ actions: raise(load as never) })],
  ['an emit', () => on({ actions: emit(load as never) })],
  [
    'a sendTo',
    () => ({ invoke: { id: 'c', src: fromTransition(() => 0, 0) }, ...on({ actions: sendTo('c', load as never) }) }),
  ],
  ['the context', () => ({ context: load })],
];

type System = Awaited<ReturnType<typeof createSystem>>;

const PAY = { type: 'PAY' };

/** Each gets a machine of its own, because a host hooks the machine that it runs. */
const HOSTS: Record<string, (machine: AnyStateMachine, system: System) => Promise<unknown>> = {
  async stored(machine) {
    const rows = new Map<unknown, never>();
    const stored = storedMachine({
      machine,
      uncheckedShape: true,
      load: (id) => rows.get(id),
      save: (id, { snapshot }) => !!rows.set(id, { snapshot, revision: 1 } as never),
    });
    return stored.create('1').then(() => stored.send('1', PAY));
  },
  async entities(machine, system) {
    const entity = (await entities({ system, name: 'payout', machine })).get('1');
    return entity.create().then(() => entity.send(PAY));
  },
  persist: async (machine, system) => (await system.spawn('persisted', machine, { persist: true })).dispatch(PAY),
};

describe.each(Object.entries(HOSTS))('%s', (_, run) => {
  it('runs a machine with an async action, and an async guard that no step asks', async () => {
    const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
    onTestFinished(() => system.shutdown());
    const guards = { unused: never as never };
    const machine = createMachine(
      { context: { paid: 0 }, ...on({ actions: [pay, load] }) } as never,
      { guards } as never,
    );
    const answer = Object(await run(machine, system));
    expect((answer.snapshot ?? answer).context).toEqual({ paid: 1 });
  });

  // Vitest fails for an unhandled rejection.
  it('handles the rejection of a refused guard', async () => {
    const system = await createSystem({ node: 'a', storage: createMemoryStorage(), log: () => {} });
    onTestFinished(() => system.shutdown());
    const machine = createMachine(on({ guard: () => Promise.reject(new Error('offline')) }) as never);
    await expect(run(machine, system)).rejects.toThrow('returns a promise');
    await new Promise(setImmediate);
  });

  it.each(PROMISING)('stores no step in which %s returns a promise', async (_, config) => {
    const system = await createSystem({ node: 'a', storage: createMemoryStorage(), log: () => {} });
    onTestFinished(() => system.shutdown());
    const guards = { may: (() => never()) as never };
    const machine = createMachine({ id: 'payout', context: { paid: 0 }, ...config() }, { guards });
    await expect(run(machine, system)).rejects.toThrow('returns a promise, which XState does not await');
    const plain = createActor(machine).start();
    plain.send(PAY);
    expect(plain.getSnapshot().status).toBe('active');
  });
});
