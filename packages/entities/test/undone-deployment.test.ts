import { createMemoryStorage, createSystem, type Migration } from '@synod/runtime';
import { firstValueFrom } from 'rxjs';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { entities } from '../src/index.ts';

interface Deployment {
  readonly state: string;
  readonly version?: number;
  readonly migrate?: Record<number, Migration>;
}

const machineWith = (state: string) =>
  createMachine({ initial: state, states: { [state]: { on: { PAY: 'paid' } }, paid: {} } });

type Orders = Awaited<ReturnType<typeof entities<ReturnType<typeof machineWith>>>>;

/** Returns a function that deploys a machine on one storage, and uses its entities. */
function deployments() {
  const storage = createMemoryStorage();
  return async <T>({ state, ...versions }: Deployment, use: (orders: Orders) => Promise<T>) => {
    const system = await createSystem({ node: 'n', storage, log: () => {} });
    try {
      return await use(await entities({ system, name: 'order', machine: machineWith(state), shards: 1, ...versions }));
    } finally {
      await system.shutdown();
    }
  };
}

const pay = async (orders: Orders) => (await orders.get('17').send({ type: 'PAY' })).value;
const statusOf = async (orders: Orders) => (await orders.get('17').getSnapshot())?.status;

const REPAIRED = { state: 'basket', version: 2, migrate: { 1: { states: { cart: 'basket' } } } };

describe.each<[string, Deployment, Deployment]>([
  ['a change without a version is undone', { state: 'basket' }, { state: 'cart' }],
  ['a change without a version gets its migration', { state: 'basket' }, REPAIRED],
  ['a wrong migration is repaired', { state: 'basket', version: 2, migrate: { 1: {} } }, REPAIRED],
])('once %s, a parked entity', (_, wrong, right) => {
  async function afterRepair<T>(use: (orders: Orders) => Promise<T>): Promise<T> {
    const deploy = deployments();
    await deploy({ state: 'cart' }, (orders) => orders.get('17').create());
    await expect(deploy(wrong, pay)).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    await expect(deploy(wrong, pay)).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    return deploy(right, use);
  }

  it('resumes with its next event', async () => {
    expect(await afterRepair(pay)).toBe('paid');
  });

  it('stays parked when it is read, and resumes with a later event', async () => {
    expect(await afterRepair(async (orders) => [await statusOf(orders), await pay(orders)])).toEqual([
      'parked',
      'paid',
    ]);
  });

  it('resumes with a subscription', async () => {
    const snapshot = await afterRepair((orders) => firstValueFrom(orders.get('17').snapshots$));
    expect(snapshot).toMatchObject({ status: 'active', value: right.state });
  });

  it('resumes with migrateAll', async () => {
    expect(await afterRepair((orders) => orders.migrateAll().then(() => statusOf(orders)))).toBe('active');
  });
});
