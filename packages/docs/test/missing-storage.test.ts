/** @module-tag slow */

import { entities } from '@synod/entities';
import { replicatedStore } from '@synod/entities/replicated';
import { createKvNode, createShardedKvNode } from '@synod/kv';
import { coordinate, replicate } from '@synod/replicated';
import {
  createMemoryStorage,
  createSkewedClock,
  createSystem,
  createVirtualClock,
  type System,
  type SystemOptions,
} from '@synod/runtime';
import { transactions } from '@synod/transactions';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';

const machine = createMachine({});

const DURABLE: Readonly<Record<string, (system: System) => Promise<unknown>>> = {
  persist: (system) => system.spawn('card', machine, { persist: true }),
  entities: (system) => entities({ system, name: 'card', machine, shards: 1 }),
  replicatedStore: (system) =>
    entities({ system, name: 'card', machine, shards: 1, store: replicatedStore({ peers: [] }) }),
  replicate: (system) => replicate({ system, peers: [], stateMachine: { initial: 0, apply: () => [0, 0] } }),
  coordinate: (system) => coordinate({ system, peers: [] }),
  createKvNode: (system) => createKvNode({ system, peers: [] }),
  createShardedKvNode: (system) => createShardedKvNode({ system, peers: [], shards: 2 }),
  transactions: (system) => transactions({ system }),
};

async function start(options: Partial<SystemOptions> = {}): Promise<System> {
  const system = await createSystem({ node: 'a', log: false, ...options });
  onTestFinished(() => system.kill());
  return system;
}

describe.each(Object.entries(DURABLE))('%s', (_, open) => {
  it('refuses a system without a storage', async () => {
    await expect(open(await start())).rejects.toMatchObject({ code: 'STORAGE_MISSING' });
  });

  it('takes a storage in memory that the app has chosen', async () => {
    expect(await open(await start({ storage: createMemoryStorage() }))).toBeDefined();
  });

  it.each([false, true])('needs no storage on a virtual clock (skewed: %s)', async (isSkewed) => {
    const clock = createVirtualClock();
    const opened = open(await start({ clock: isSkewed ? createSkewedClock(clock) : clock }));
    await clock.advance(5_000);
    expect(await opened).toBeDefined();
  });
});

it('a system without a storage runs actors that are not persisted', async () => {
  expect((await (await start()).spawn('card', machine)).getSnapshot().status).toBe('active');
});
