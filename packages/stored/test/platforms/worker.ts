import { type StoredRows, storedMachine } from '@synod/stored';
import { fromPromise } from 'xstate';
import { type OrderEvent, order } from './order.ts';
import type { OrderTable } from './worker-table.ts';

export interface Env {
  readonly ORDERS: { getByName(name: string): OrderTable };
  readonly PAYMENTS: { fetch(url: string, init: RequestInit): Promise<Response> };
}

export const orderRows = (table: OrderTable): StoredRows<typeof order, number> => ({
  load: (id) => table.load(id),
  save: (id, { snapshot, wakeAt }, revision) => table.save(id, JSON.stringify(snapshot), wakeAt, revision),
});

function ordersOf(env: Env) {
  const charge = fromPromise<string>(async ({ signal }) => {
    return (await env.PAYMENTS.fetch('http://payments/charge', { signal })).text();
  });
  return storedMachine({
    machine: order.provide({ actors: { charge } }),
    ...orderRows(env.ORDERS.getByName('shop')),
    actors: { charge: { timeoutMs: 20_000 } },
  });
}

export default {
  async fetch(request: Request, env: Env, ctx: { waitUntil(work: Promise<unknown>): void }): Promise<Response> {
    const orders = ordersOf(env);
    const id = new URL(request.url).pathname.slice(1);
    if (request.method === 'PUT') return Response.json((await orders.create(id)).snapshot.value);
    const event: OrderEvent = await request.json();
    const { snapshot } = await orders.send(id, event, { defer: (effects) => ctx.waitUntil(effects()) });
    return Response.json(snapshot.value);
  },

  async scheduled(_trigger: unknown, env: Env): Promise<void> {
    const orders = ordersOf(env);
    for (const id of await env.ORDERS.getByName('shop').due(Date.now())) await orders.wake(id).catch(console.error);
  },
};
