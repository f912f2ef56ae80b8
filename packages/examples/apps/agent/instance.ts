import pg from 'pg';
import { entities } from 'synod/entities';
import { postgresStore } from 'synod/entities/postgres';
import { createSystem, createWebSocketTransport } from 'synod/runtime';
import { CREATE_CREDITS } from './credits.ts';
import { runMachine } from './run.ts';
import { versions } from './run.versions.ts';

const { DATABASE_URL, MODEL_TIMEOUT_MS = 30_000 } = process.env;
if (!DATABASE_URL) {
  console.error('Set DATABASE_URL to a PostgreSQL database, such as postgres://localhost/agent, and run "npm start".');
  process.exit(2);
}

const pool = new pg.Pool({ connectionString: DATABASE_URL });
await pool.query(CREATE_CREDITS);

const transport = createWebSocketTransport({ cluster: 'agent' });
export const system = await createSystem({ node: crypto.randomUUID(), transport });

export const runs = await entities({
  system,
  store: postgresStore(pool),
  name: 'run',
  machine: runMachine,
  ...versions,
  finishedChildren: 'drop',
  fields: ({ context }) => ({ author: context.author }),
  actors: { ask: { timeoutMs: Number(MODEL_TIMEOUT_MS) } },
});
