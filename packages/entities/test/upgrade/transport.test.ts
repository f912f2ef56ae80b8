/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { startTransport } from '@synod/test-support/transport/contract';
import { describe, expect, it } from 'vitest';
import { createPostgresTransport, postgresTransportSchema } from '../../src/stores/postgres/index.ts';
import { loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

describe.skipIf(lacksPostgres)('a host of 0.7.0', needsBuildOf('0.7.0'), () => {
  it.each(['the transport', 'an administrator'])('opens a schema that %s has created', async (creator) => {
    const old = await loadOldBuild(releasesFrom('0.7.0')[0]);
    const { start, site } = await createDeployment('postgres', old);
    const pool = postgresPool(site.databaseUrl);
    if (creator === 'an administrator') await pool.query(NEW_BUILD.postgresSchema() + postgresTransportSchema());
    await startTransport('b', createPostgresTransport({ cluster: 'test', pool }));
    const machine = old.xstate.createMachine({ initial: 'open', states: { open: { on: { PAY: 'paid' } }, paid: {} } });
    const orders = await (await start('a', old)).open('order', machine);
    await orders.get('1').create();
    expect((await orders.get('1').send({ type: 'PAY' })).value).toBe('paid');
  });
});
