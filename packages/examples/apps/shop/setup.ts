import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { getRequestListener } from '@hono/node-server';
import type { Hono } from 'hono';
import pg from 'pg';
import type { Entities } from 'synod/entities';
import { createPostgresTransport, postgresStore } from 'synod/entities/postgres';
import { createLmdbStorage, createSystem, createWebSocketTransport } from 'synod/runtime';
import { stopOnSignal } from './shutdown.ts';

// The folder `data` belongs to this name, so keep it when you rename the app.
const cluster = 'shop';
const { DATABASE_URL, DATA_FOLDER, LISTEN_ADDRESS, PORT = '0', NODE_ENV } = process.env;
const { INSTANCE_NAME, INSTANCE_ADDRESS, INSTANCE_PORT = '7000', CLUSTER_KEY = '' } = process.env;
if (INSTANCE_ADDRESS && !(DATABASE_URL && CLUSTER_KEY))
  throw new Error('With INSTANCE_ADDRESS, set DATABASE_URL and CLUSTER_KEY too.');
// A container loses its disk with the next deployment.
if (NODE_ENV === 'production' && !DATABASE_URL && !DATA_FOLDER)
  throw new Error('In production, set DATABASE_URL. For a single instance with a lasting disk, set DATA_FOLDER=data.');

/** Opens the metrics and the dashboard; see `operator.ts`. It must be valid as a bearer token. */
export const { OPERATOR_SECRET = '' } = process.env;
if (OPERATOR_SECRET && !/^[\w.~+/-]{32,}=*$/.test(OPERATOR_SECRET))
  throw new Error('OPERATOR_SECRET needs at least 32 letters, digits or ._~+/-. Make one with: openssl rand -hex 16');

export const isDeployed = Boolean(DATABASE_URL) || NODE_ENV === 'production';
export const pool = DATABASE_URL ? new pg.Pool({ connectionString: DATABASE_URL }) : undefined;

// An empty host means all addresses. Unlike `::`, it also works on a computer without IPv6.
const ALL = '';
const bare = (host: string) => host.replace(/^\[(.*)\]$/, '$1');
const inUrl = (host: string) => (host.includes(':') ? `[${bare(host)}]` : host);

function connect(pool: pg.Pool) {
  if (!INSTANCE_ADDRESS) return createPostgresTransport({ cluster, pool });
  const listen = { host: ALL, port: Number(INSTANCE_PORT) };
  return createWebSocketTransport({ cluster, listen, trust: { clusterKey: CLUSTER_KEY } });
}

const options = pool
  ? { node: INSTANCE_NAME || crypto.randomUUID(), transport: connect(pool) }
  : { node: cluster, storage: createLmdbStorage({ cluster, directory: DATA_FOLDER || 'data' }) };

/** The options that each call of `entities` needs. */
export const instance = {
  // With `reuse`, a hot reload gives the running entities the new code.
  system: await createSystem({ ...options, reuse: cluster }),
  store: pool && postgresStore(pool),
  url: INSTANCE_ADDRESS ? `wss://${inUrl(INSTANCE_ADDRESS)}:${INSTANCE_PORT}` : undefined,
};

export const server = createServer();
let served: Hono | undefined;

/** Waits up to three seconds for `listen`. After that, a proxy should try another instance. */
async function answer(request: Request, env: unknown) {
  for (let waits = 0; !served && waits < 150; waits++) await setTimeout(20);
  return served?.fetch(request, env) ?? new Response('Starting', { status: 503 });
}

/**
 * Accepts requests, which wait for `listen`. Call it before `entities`: from then on, a new version migrates entities,
 * and old instances refuse the requests for them.
 */
export async function openPort() {
  if (server.listening) return;
  const host = bare(LISTEN_ADDRESS || '127.0.0.1');
  server.on('request', getRequestListener(answer)).listen({ host: host === '::' ? ALL : host, port: Number(PORT) });
  await once(server, 'listening');
}

/** Serves the app and its health check, until a signal ends the process. */
export function listen(app: Hono, entities: Pick<Entities, 'get'>) {
  app.get('/health', async (c) => {
    const read = entities.get('health').getSnapshot({ timeoutMs: 10_000 });
    return read.then(() => c.text('ok')).catch(({ code }) => c.text(code, 503));
  });
  served = app;
  stopOnSignal(server, () => instance.system.shutdown());
  void openPort().then(() => {
    const { address, port } = server.address() as AddressInfo;
    console.log(`Process ${process.pid} serves http://${inUrl(address)}:${port}`);
  });
}
