// A host of an earlier release on PostgreSQL, in a process of its own, so that a test can pause it.
// Its arguments are the folder of its sources, the URL of the database, and the host's lease in milliseconds.
// It answers each message of its parent with the outcome of one write.

import { join } from 'node:path';
import { Pool } from 'pg';
import { assign, createMachine } from 'xstate';

const [sources, connectionString, lease] = process.argv.slice(2);
const load = (path) => import(join(sources, path));
const { createSystem } = await load('runtime/src/index.ts');
const { entities } = await load('packages/entities/src/index.ts');
const { createPostgresTransport, postgresStore } = await load('packages/entities/src/stores/postgres/index.ts');

const leaseMs = Number(lease);
const pool = new Pool({ connectionString });
const transport = createPostgresTransport({ cluster: 'shop', pool, timeoutMs: leaseMs });
const system = await createSystem({ node: 'old', transport, log: ({ code, text }) => process.send({ code, text }) });
const machine = createMachine({
  context: { items: [] },
  on: { ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) } },
});
const notes = await entities({
  system,
  store: postgresStore(pool),
  name: 'note',
  machine,
  leaseMs,
  timeoutMs: leaseMs,
});

process.on('disconnect', () => process.exit());
process.on('message', async ({ id, item }) => {
  try {
    await notes.get(id).getOrCreate();
    await notes.get(id).send({ type: 'ADD', item });
    process.send({ outcome: 'stored' });
  } catch (error) {
    process.send({ outcome: error.code });
  }
});
process.send({ outcome: 'open' });
