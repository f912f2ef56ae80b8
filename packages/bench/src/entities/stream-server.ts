// One server process with live orders. It answers each message of its parent with its memory.
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { getRequestListener } from '@hono/node-server';
import { type EntitySnapshot, entities } from '@synod/entities';
import { serveEntities } from '@synod/entities/http';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { benchOrderMachine, type ORDER_EVENTS } from './order.ts';

type OrderSnapshot = EntitySnapshot<typeof benchOrderMachine>;

process.once('disconnect', () => process.exit());

const [kind, count] = process.argv.slice(2);
const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
// An order that left memory would hide a leak.
const orders = await entities({ system, name: 'order', machine: benchOrderMachine, idleMs: 3_600_000 });
for (let id = 0; id < Number(count); id++) {
  await orders.get(`${id}`).create();
  // An order grows with its first step, which must not count for its subscribers.
  await orders.get(`${id}`).send({ type: 'CHECKOUT' });
}

const view = ({ value, context }: OrderSnapshot) => ({ value, ...context });

/** Sends one text to all readers after its own writes. It has no callers, no `can`, and no limits. */
function handWrittenListener(): RequestListener {
  const readers = new Map<string, Set<ServerResponse>>();
  const textOf = (id: string, snapshot: OrderSnapshot) =>
    `data: ${JSON.stringify({ id, revision: snapshot.revision, view: view(snapshot) })}\n\n`;
  return async (request, response) => {
    const body = (await json(request)) as { ids?: [string]; type: (typeof ORDER_EVENTS)[number] };
    const id = body.ids?.[0] ?? (request.url as string).slice(1);
    if (!body.ids) {
      const text = textOf(id, await orders.get(id).send(body));
      for (const reader of readers.get(id) ?? []) reader.write(text);
      return void response.end(text);
    }
    const own = readers.get(id) ?? new Set();
    readers.set(id, own.add(response));
    response.on('close', () => own.delete(response) && own.size === 0 && readers.delete(id));
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.write(textOf(id, (await orders.get(id).getSnapshot()) as OrderSnapshot));
  };
}

const handlerListener = () =>
  getRequestListener(
    serveEntities(orders, {
      caller: (request) => ({ id: request.headers.get('user') }),
      events: { CHECKOUT: true, CONFIRM: true, EDIT: true },
      view,
    }),
  );

process.on('message', async () => {
  // Finalizers run between collections.
  for (let pass = 0; pass < 2; pass++) await setImmediate((gc as () => void)());
  process.send?.(process.memoryUsage());
});
const server = createServer({ keepAliveTimeout: 0 }, kind === 'baseline' ? handWrittenListener() : handlerListener());
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
