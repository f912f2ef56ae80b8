import { type StoredRows, storedMachine } from '@synod/stored';
import { fromPromise } from 'xstate';
import { type OrderEvent, order } from './order.ts';
import type { OrderTable } from './worker-table.ts';

export interface Env {
  readonly ORDERS: { getByName(name: string): OrderTable };
  readonly PAYMENTS: { fetch(url: string): Promise<Response> };
}

export const orderRows = (table: OrderTable): StoredRows<typeof order, number> => ({
  load: (id) => table.load(id),
  save: (id, { snapshot, wakeAt }, revision) => table.save(id, JSON.stringify(snapshot), wakeAt, revision),
});

function ordersOf(env: Env) {
  const charge = fromPromise(async () => (await env.PAYMENTS.fetch('http://payments/charge')).text());
  return storedMachine({ machine: order.provide({ actors: { charge } }), ...orderRows(env.ORDERS.getByName('shop')) });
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
};
