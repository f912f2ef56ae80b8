/** @module-tag slow */

import { createSystem } from '@synod/runtime';
import { lacksPostgres, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { entities } from '../../src/index.ts';
import { postgresStore } from '../../src/stores/postgres/index.ts';
import { createEntityClient, createEntityList } from '../../src/web/client/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';

const machine = createMachine({ initial: 'open', states: { open: { on: { CLOSE: 'closed' } }, closed: {} } });

it.skipIf(lacksPostgres)('a list on PostgreSQL stays live through hot reloads', { tags: 'exhaustive' }, async () => {
  const server = await startPostgresServer({ settings: { fsync: 'off' } });
  onTestFinished(() => server.close());
  const store = postgresStore(postgresPool(server.url));
  const system = await createSystem({ node: 'lists', reuse: 'lists' });
  onTestFinished(() => system.shutdown());
  const load = () => entities({ system, name: 'door', machine, store, shards: 2, fields: () => ({ floor: 1 }) });
  const doors = await load();
  const serve = (mark: string) =>
    serveEntities(doors, {
      caller: () => 'ann',
      view: () => ({ mark }),
      lists: { open: () => ({ state: 'open', where: { floor: 1 }, orderBy: 'createdAt', descending: true }) },
    });
  let api = serve('a');
  const client = createEntityClient<typeof api>('http://localhost/doors', {
    fetch: (url, init) => api(new Request(url, init)),
  });
  const list = createEntityList(client, 'open');
  onTestFinished(list.subscribe(() => {}));
  const text = ({ items, connection } = list.getState()) =>
    `${items?.map(({ id, snapshot }) => id + snapshot.mark)} ${connection}`;
  const shows = (expected: string) => expect.poll(() => text(), { timeout: 20_000 }).toBe(expected);
  await doors.get('1').create();
  await shows('1a live');
  await load();
  await doors.get('2').create();
  await shows('2a,1a live');
  api = serve('b');
  await shows('2b,1b live');
  await doors.get('1').send({ type: 'CLOSE' });
  await shows('2b live');
});
