import { serve } from '@hono/node-server';
import type { Hono } from 'hono';
import pg from 'pg';
import type { Entities } from 'synod/entities';
import { postgresStore } from 'synod/entities/postgres';
import { createLmdbStorage, createSystem, createWebSocketTransport } from 'synod/runtime';

const cluster = 'shop';
const { DATABASE_URL, CLUSTER_KEY = '', PORT = '0' } = process.env;
const { INSTANCE_ADDRESS, INSTANCE_PORT = '7000', INSTANCE_NAME } = process.env;

// Only a deployed instance can be reached from other computers.
export const isDeployed = Boolean(INSTANCE_ADDRESS);
if (isDeployed && !(DATABASE_URL && CLUSTER_KEY))
  throw new Error('With INSTANCE_ADDRESS, set DATABASE_URL and CLUSTER_KEY too.');
const hostname = isDeployed ? '0.0.0.0' : '127.0.0.1';
const network = isDeployed
  ? { listen: { host: hostname, port: Number(INSTANCE_PORT) }, trust: { clusterKey: CLUSTER_KEY } }
  : {};

export const pool = DATABASE_URL ? new pg.Pool({ connectionString: DATABASE_URL }) : undefined;
const options = pool
  ? { node: INSTANCE_NAME || crypto.randomUUID(), transport: createWebSocketTransport({ cluster, ...network }) }
  : { node: cluster, storage: createLmdbStorage({ cluster, directory: 'data' }) };

/** The options that each call of `entities` needs. */
export const instance = {
  // With `reuse`, a hot reload gives the running entities the new code.
  system: await createSystem({ ...options, reuse: cluster }),
  store: pool && postgresStore(pool),
  url: isDeployed ? `wss://${INSTANCE_ADDRESS}:${INSTANCE_PORT}` : undefined,
};

/** Serves the app and its health check, until a signal ends the process. */
export function listen(app: Hono, entities: Pick<Entities, 'get'>) {
  app.get('/health', async (c) => {
    const read = entities.get('health').getSnapshot({ timeoutMs: 10_000 });
    return read.then(() => c.text('ok')).catch(({ code }) => c.text(code, 503));
  });
  const server = serve({ fetch: app.fetch, hostname, port: Number(PORT) }, ({ port }) =>
    console.log(`Process ${process.pid} serves http://${hostname}:${port}`),
  );
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, async () => {
      server.close();
      await instance.system.shutdown();
      process.exit();
    });
}
