import { createLmdbStorage, createMemoryStorage, createSystem, type Storage } from '@synod/runtime';
import { createActor, fromPromise, setup } from 'xstate';

// The child process that measures one case of restore.ts. Note that plain XState does not restart the order's timer
// on restore.

const order = setup({ actors: { charge: fromPromise(async () => 'ok') } }).createMachine({
  id: 'order',
  context: { customer: 'alice@example.com', items: [{ name: 'tea', count: 2, price: 450 }], total: 900 },
  initial: 'cart',
  states: {
    cart: { on: { PAY: 'paying' }, after: { 604800000: 'expired' } },
    paying: { invoke: { src: 'charge', onDone: 'paid', onError: 'cart' } },
    paid: { type: 'final' },
    expired: { type: 'final' },
  },
});

const [name, count, directory = ''] = process.argv.slice(2);
const names = Array.from({ length: Number(count) }, (_, at) => `order-${at}`);
const actors: unknown[] = [];

/** Copies one persisted order to all actor names. Spawning each order would warm up the code before it is measured. */
async function fill(storage: Storage): Promise<void> {
  const system = await createSystem({ node: 'a', storage });
  await system.spawn('first', order, { persist: true });
  const value = (await storage.recover('first'))?.actor;
  await Promise.all(
    names.map((each) => storage.write(each, [{ field: 'actor', kind: 'value', value: structuredClone(value) }])),
  );
  await system.shutdown();
}

async function measure(restore: () => unknown): Promise<void> {
  const heap = () => {
    globalThis.gc?.();
    return process.memoryUsage().heapUsed;
  };
  const before = heap();
  const begun = process.cpuUsage();
  await restore();
  const { user, system } = process.cpuUsage(begun);
  process.stdout.write(
    JSON.stringify({ micros: (user + system) / actors.length, bytes: (heap() - before) / actors.length }),
  );
}

const storage = name === 'memory' ? createMemoryStorage() : createLmdbStorage({ cluster: 'shop', directory });
if (name === 'prepare' || name === 'memory') await fill(storage);
if (name === 'xstate') {
  const text = JSON.stringify(createActor(order).start().getPersistedSnapshot());
  await measure(() => {
    for (const id of names) actors.push(createActor(order, { id, snapshot: JSON.parse(text) }).start());
  });
} else if (name !== 'prepare') {
  await measure(async () => {
    const system = await createSystem({ node: 'a', storage });
    for (const each of names) actors.push(await system.spawn(each, order, { persist: true }));
  });
  await storage.close();
}
process.exit(0);
