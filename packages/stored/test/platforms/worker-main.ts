import { storedMachine } from '@synod/stored';
import { testRows } from '@synod/stored/test';
import { HOUR, order } from './order.ts';
import { runScenario } from './scenario.ts';
import app, { type Env, orderRows } from './worker.ts';

// The worker of the test: the app, and routes that look at it.

export { OrderTable } from './worker-table.ts';

export default {
  async fetch(request: Request, env: Env, ctx: Parameters<typeof app.fetch>[2]): Promise<Response> {
    if (request.method !== 'GET') return app.fetch(request, env, ctx);
    const path = new URL(request.url).pathname.slice(1);
    if (path === 'node') return Response.json(['process', 'Buffer'].filter((name) => name in globalThis));
    if (path === 'trigger') {
      const rows = orderRows(env.ORDERS.getByName('shop'));
      await storedMachine({ machine: order, ...rows, now: () => Date.now() - 2 * HOUR }).create('late');
      await app.scheduled({}, env);
      return Response.json(await rows.load('late'));
    }
    if (path !== 'scenario') return Response.json(await env.ORDERS.getByName('shop').load(path));
    const table = env.ORDERS.getByName('scenario');
    await testRows({ machine: order, ...orderRows(table), remove: (id) => table.remove(id) });
    return Response.json(await runScenario(orderRows(table), (now) => table.due(now)));
  },
};
