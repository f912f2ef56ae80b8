/** @module-tag slow */

import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { type EntityStore, entities } from '../../src/index.ts';
import { localStore } from '../../src/stores/local/index.ts';
import { entityWrite, newDirectory, onDisk, openOrders, startStoreSystem } from './support.ts';

test('the dashboard gets estimates while its first count runs', async () => {
  const directory = newDirectory();
  const first = await startStoreSystem(onDisk(directory));
  const table = await openOrders(localStore(), first);
  await table.commit([['a', 'a.b'], ['a'], ['a"']].map((states, at) => entityWrite(`"${at}`, { states })));
  await first.shutdown();
  const system = await startStoreSystem(onDisk(directory));
  const store: EntityStore = {
    isExclusive: true,
    open: async (options) => ({ ...(await localStore().open(options)), groups: () => new Promise(() => {}) }),
  };
  await entities({ system, store, name: 'order', machine: createMachine({}) });
  const reader = Reflect.get(system.trace$, Symbol.for('synod.entityReaders')).get('order');
  const estimate = async () => Object.fromEntries((await reader.counts()).estimate ?? []);
  await expect.poll(estimate, { timeout: 50_000 }).toEqual({ a: 2, 'a.b': 1, 'a"': 1 });
}, 60_000);
