/** @module-tag exhaustive */
/** @module-tag upgrade */

import { join } from 'node:path';
import { type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { unpack } from 'msgpackr';
import { describe, expect, it } from 'vitest';
import { importEntities } from '../../src/index.ts';
import { autocommit } from '../autocommit.ts';
import { type Build, NEW_BUILD } from './builds.ts';
import type { Instance } from './deployment.ts';
import { storedDeployment } from './stored-deployment.ts';

const EXPORT = 'export.jsonl';
const RECEIPT = { cents: 500n, at: new Date(5) };
/** The next host waits for the lease of a killed one. */
const SHORT_LEASE = { leaseMs: 3_000 };

/** `onCharged` runs after the charge has committed, in the step that takes its result. */
function openJobs({ build: { xstate, fromSql }, open }: Instance, onCharged = () => {}) {
  const charge = fromSql(async ({ client }) => {
    await client.query('INSERT INTO charges DEFAULT VALUES');
    return RECEIPT;
  });
  const keep = xstate.assign(({ event }) => {
    onCharged();
    return { receipt: event.output };
  });
  const machine = xstate.createMachine({
    initial: 'charging',
    states: {
      charging: { invoke: { src: charge, onDone: { target: 'paid', actions: keep } } },
      paid: {},
    },
  });
  return open('job', machine, SHORT_LEASE);
}

const noteOf = ({ xstate: { assign, createMachine } }: Build) =>
  createMachine({
    context: ({ input }) => ({ items: [input] }),
    on: { ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) } },
  });

/** Leaves a result of `fromSql` that its machine has not taken, a rejected message, and messages in the inbox. */
const storedBy = (release: OldRelease, kind: 'postgres' | 'restricted postgres') =>
  storedDeployment(release, kind, 'sql', async (restart, old, { databaseUrl, directory }) => {
    const pool = postgresPool(databaseUrl);
    await pool.query('CREATE TABLE charges ()');
    const [host] = await restart(old);
    const notes = await host.open('note', noteOf(old), SHORT_LEASE);
    const sender = old.sqlSender(notes);
    await sender.create(autocommit(pool), 'typed', 'input');
    await sender.send(autocommit(pool), 'typed', { type: 'ADD', item: 'delivered' }, { key: 'first' });
    await sender.send(autocommit(pool), 'missing', { type: 'ADD', item: 'rejected' });
    await expect.poll(async () => (await pool.query('SELECT FROM synod.entity_inbox')).rowCount).toBe(0);
    await notes.close();

    await new Promise((resolve) => {
      const jobs = openJobs(host, () => {
        resolve(host.kill());
        throw new Error('killed');
      });
      jobs.then((opened) => opened.get('1').create()).catch(() => {});
    });
    await sender.send(autocommit(pool), 'typed', { type: 'ADD', item: 'repeated' }, { key: 'first' });
    await sender.send(autocommit(pool), 'typed', { type: 'ADD', item: RECEIPT }, { by: 'ann' });
    await pool.query(`SELECT synod.entity_create('note', 'json', '"input"', version => 1);
      SELECT synod.entity_send('note', 'json', '{"type": "ADD", "item": [1.5]}', key => 'k', version => 1)`);
    const [{ system }] = await restart(old);
    await old.exportEntities({ system, store: old.postgresStore(pool), to: join(directory, EXPORT) });
  });

async function expectToGoOn(host: Instance, databaseUrl: string): Promise<void> {
  const [jobs, notes] = await Promise.all([openJobs(host), host.open('note', noteOf(NEW_BUILD), SHORT_LEASE)]);
  const pool = postgresPool(databaseUrl);
  expect((await jobs.get('1').waitFor(({ value }) => value === 'paid')).context).toEqual({ receipt: RECEIPT });
  expect((await pool.query('TABLE charges')).rowCount).toBe(1);

  await expect.poll(async () => (await pool.query('SELECT FROM synod.entity_inbox')).rowCount).toBe(0);
  expect((await notes.get('typed').getSnapshot())?.context.items).toEqual(['input', 'delivered', RECEIPT]);
  expect((await notes.get('json').getSnapshot())?.context.items).toEqual(['input', [1.5]]);
  expect((await notes.keptMessages.list().next()).value).toMatchObject({
    id: 'missing',
    code: 'ENTITY_NOT_FOUND',
    event: { item: 'rejected' },
  });
}

describe.skipIf(lacksPostgres).each(releasesFrom('0.6.0'))(
  'results and messages from SQL under $version',
  (release) => {
    it.for(['postgres', 'restricted postgres'] as const)('take effect once, on the %s store', async (kind) => {
      const { site, restart } = await storedBy(release, kind);
      const pool = postgresPool(site.databaseUrl);
      const [job] = (await pool.query("SELECT data FROM synod.entities WHERE id = '1'")).rows;
      expect(unpack(job.data)).toMatchObject({ format: releasesFrom('0.9.0').includes(release) ? 7 : 4 });
      expect((await pool.query('SELECT FROM synod.entity_inbox')).rowCount).toBe(4);
      await expectToGoOn((await restart(NEW_BUILD))[0], site.databaseUrl);
    });

    it('take effect once after an import', async () => {
      const { site, restart } = await storedBy(release, 'postgres');
      const pool = postgresPool(site.databaseUrl);
      await pool.query('DROP SCHEMA synod CASCADE');
      const [host] = await restart(NEW_BUILD);
      const from = join(site.directory, EXPORT);
      await importEntities({ system: host.system, store: NEW_BUILD.postgresStore(pool), from });
      await expectToGoOn(host, site.databaseUrl);
    });
  },
);
