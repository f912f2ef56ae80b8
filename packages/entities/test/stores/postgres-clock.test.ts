/** @module-tag slow */

import { createSystem, createVirtualClock, type LogEntry, type SystemOptions } from '@synod/runtime';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { setup } from 'xstate';
import { entities, fromSql } from '../../src/index.ts';
import { postgresStore } from '../../src/stores/postgres/index.ts';

const machine = setup({
  delays: { review: 30 * 86_400_000 },
  actors: { refund: fromSql(async ({ client }) => void (await client.query('CREATE TABLE refunds ()'))) },
}).createMachine({
  initial: 'review',
  states: {
    review: { after: { review: 'refunding' } },
    refunding: { invoke: { src: 'refund', onDone: 'expired' } },
    expired: {},
  },
});

it.skipIf(lacksPostgres)('a virtual clock gets a warning, and the way that it names works', async () => {
  const pool = postgresPool((await startPostgres()).url);
  async function open(name: string, options: Pick<SystemOptions, 'clock'>) {
    const logs: LogEntry[] = [];
    const system = await createSystem({ node: 'a', log: (entry) => logs.push(entry), ...options });
    onTestFinished(() => system.kill());
    const short = machine.provide({ delays: { review: 50 } });
    return { logs, kind: await entities({ system, store: postgresStore(pool), name, machine: short }) };
  }
  const virtual = await open('virtual', { clock: createVirtualClock(Date.now()) });
  expect(virtual.logs).toMatchObject([{ code: 'CLOCK_UNSUPPORTED', text: expect.stringContaining('machine.provide') }]);

  const { kind, logs } = await open('real', {});
  await kind.get('1').create();
  await kind.get('1').waitFor((snapshot) => snapshot.matches('expired'));
  expect([(await pool.query('SELECT FROM refunds')).rowCount, logs]).toEqual([0, []]);
});
