// Takes as many steps as each message says, and answers with the CPU time of one in microseconds.

import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { inParallel, MANY_CLIENTS } from './load.ts';

export interface StepWorkerConfig {
  readonly checkout: string;
  readonly ids: number;
  readonly isEntity: boolean;
}

process.once('disconnect', () => process.exit());

const { checkout, ids, isEntity }: StepWorkerConfig = JSON.parse(process.env.STEP_WORKER as string);
const { resolve } = createRequire(new URL('packages/bench/', checkout));
const load = (name: string) => import(pathToFileURL(resolve(name)).href);
const { assign, createActor, createMachine }: typeof import('xstate') = await load('xstate');

const machine = createMachine({
  context: { count: 0, items: ['a', 'b'].map((sku, at) => ({ sku, quantity: at + 1 })) },
  initial: 'open',
  states: {
    open: {
      on: { ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
      after: { 3600000: 'expired' },
    },
    expired: {},
  },
});

const randomId = () => Math.floor(Math.random() * ids);

function startActors() {
  const actors = Array.from({ length: ids }, () => createActor(machine).start());
  return (steps: number) => {
    for (let left = steps; left > 0; left--) {
      const actor = actors[randomId()];
      actor?.send({ type: 'ADD' });
      JSON.stringify(actor?.getPersistedSnapshot());
    }
  };
}

async function startEntities() {
  const { entities }: typeof import('@synod/entities') = await load('@synod/entities');
  const { createMemoryStorage, createSystem }: typeof import('@synod/runtime') = await load('@synod/runtime');
  const orders = await entities({
    system: await createSystem({ node: 'a', storage: createMemoryStorage() }),
    name: 'order',
    machine,
    idleMs: 3_600_000,
  });
  await inParallel(MANY_CLIENTS, ids, (id) => orders.get(`${id}`).create());
  return (steps: number) => inParallel(MANY_CLIENTS, steps, () => orders.get(`${randomId()}`).send({ type: 'ADD' }));
}

const takeSteps = isEntity ? await startEntities() : startActors();
process.on('message', async (steps: number) => {
  const before = process.cpuUsage();
  await takeSteps(steps);
  const { user, system } = process.cpuUsage(before);
  process.send?.((user + system) / steps);
});
process.send?.(0);
