// One server process with a list of runs for each user. Its parent asks it to add a run, or for its figures.

import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { entities } from '@synod/entities';
import { serveEntities } from '@synod/entities/http';
import { postgresStore } from '@synod/entities/postgres';
import { createSystem } from '@synod/runtime';
import pg from 'pg';
import { type NewRun, runMachine } from './run.ts';
import { versions } from './run.versions.ts';

interface RunServer {
  readonly listener: RequestListener;
  add(run: NewRun): Promise<unknown>;
}

const RUNS_PER_USER = 10;

process.once('disconnect', () => process.exit());

const [kind, users, connectionString] = process.argv.slice(2);
const pool = new pg.Pool({ connectionString, idleTimeoutMillis: 0 });

/** A plain table with an index, and one prepared query for each request. */
async function startPolled(): Promise<RunServer> {
  await pool.query(`CREATE TABLE runs (id text PRIMARY KEY, owner text, state text, at timestamptz DEFAULT now());
    CREATE INDEX ON runs (owner, at)`);
  const text = 'SELECT id, state FROM runs WHERE owner = $1 ORDER BY at DESC LIMIT 20';
  return {
    add: ({ id, owner }) => pool.query(`INSERT INTO runs VALUES ($1, $2, 'open')`, [id, owner]),
    async listener({ headers }, response) {
      response.end(JSON.stringify((await pool.query({ name: 'list', text, values: [headers.user] })).rows));
    },
  };
}

async function startLive(): Promise<RunServer> {
  const system = await createSystem({ node: 'a' });
  const store = postgresStore(pool, { schema: 'pages' });
  const runs = await entities({
    system,
    store,
    name: 'run',
    machine: runMachine,
    ...versions,
    fields: ({ context }) => ({ owner: context.owner }),
  });
  const handler = serveEntities(runs, {
    caller: ({ headers }) => ({ id: String(headers.get('user')) }),
    view: ({ value, context }, { id }) => context.owner === id && { state: value },
    lists: { mine: ({ id }) => ({ where: { owner: id }, orderBy: 'createdAt', descending: true }) },
  });
  return { add: (run) => runs.get(run.id).create(run), listener: getRequestListener(handler) };
}

const { add, listener } = await (kind === 'polling' ? startPolled() : startLive());
for (let at = 0; at < RUNS_PER_USER; at++)
  await Promise.all(Array.from({ length: Number(users) }, (_, user) => add({ id: `${user}-${at}`, owner: `${user}` })));

const sockets: { readonly bytesWritten: number }[] = [];
const server = createServer({ keepAliveTimeout: 0 }, listener).on('connection', (socket) => sockets.push(socket));
process.on('message', (message: NewRun | 'bytes') => {
  if (message === 'bytes') process.send?.(sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0));
  else void add(message);
});
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
