import { createMemoryStorage, createSystem, type Migration } from '@synod/runtime';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { entities } from '../src/index.ts';

interface Deployment {
  readonly state: string;
  readonly version?: number;
  readonly migrate?: Record<number, Migration>;
}

/** Returns a function that deploys a machine on one storage, and tells what becomes of an event there. */
function deployments() {
  const storage = createMemoryStorage();
  return async ({ state, ...versions }: Deployment, type = 'PAY') => {
    const machine = createMachine({ initial: state, states: { [state]: { on: { PAY: 'paid', LOOK: {} } }, paid: {} } });
    const system = await createSystem({ node: 'n', storage, log: () => {} });
    try {
      const order = (await entities({ system, name: 'order', machine, shards: 1, ...versions })).get('17');
      if (type === 'LOOK') await order.create();
      return (await order.send({ type })).value;
    } catch (error) {
      return (error as { code: string }).code;
    } finally {
      await system.shutdown();
    }
  };
}

const REPAIRED = { state: 'basket', version: 2, migrate: { 1: { states: { cart: 'basket' } } } };

it.each<[string, Deployment, Deployment]>([
  ['a change without a version is undone', { state: 'basket' }, { state: 'cart' }],
  ['a change without a version gets its migration', { state: 'basket' }, REPAIRED],
  ['a wrong migration is repaired', { state: 'basket', version: 2, migrate: { 1: {} } }, REPAIRED],
])('a parked entity resumes with its next request once %s', async (_, wrong, right) => {
  const deploy = deployments();
  expect(await deploy({ state: 'cart' }, 'LOOK')).toBe('cart');
  expect([await deploy(wrong), await deploy(wrong)]).toEqual(['ENTITY_PARKED', 'ENTITY_PARKED']);
  expect(await deploy(right)).toBe('paid');
});
