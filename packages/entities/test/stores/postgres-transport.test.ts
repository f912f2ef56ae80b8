/** @module-tag slow */
/** @module-tag core */

import { lacksPostgres, type PostgresServer, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import { startTransport, testTransportContract } from '@synod/test-support/transport/contract';
import { afterAll, beforeAll, describe } from 'vitest';
import { postgresTransport } from '../../src/stores/postgres/transport/index.ts';

describe.skipIf(lacksPostgres)('a transport through PostgreSQL', () => {
  let server: PostgresServer;
  let schemas = 0;
  beforeAll(async () => {
    server = await startPostgresServer();
  });
  afterAll(() => server.close());

  testTransportContract(() => {
    const options = { cluster: 'test', pool: postgresPool(server.url), schema: `s${++schemas}` };
    return (name) => startTransport(name, postgresTransport(options, { forgetMs: 300 }));
  });
});
