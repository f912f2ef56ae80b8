/** @module-tag slow */
/** @module-tag upgrade */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import {
  lacksPgbouncer,
  lacksPostgres,
  postgresPool,
  startPgbouncer,
  startPostgres,
} from '@synod/test-support/postgres';
import { NEEDS_REFUSED_RELEASE, REFUSED_RELEASE, refusedSources } from '@synod/test-support/refused-release';
import type pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as postgres from '../../src/stores/postgres/index.ts';
import { autocommit } from '../autocommit.ts';
import { assignment, entityWrite, MEMBER, SHARDS } from '../stores/support.ts';
import { type Build, loadRefusedRelease, NEW_BUILD } from './builds.ts';

const LEASE_MS = 3_000;
const SLOWLY = { timeout: 30_000 };

const machineOf = ({ xstate: { assign, createMachine } }: Build) =>
  createMachine({
    context: { items: [] as unknown[] },
    on: { ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) } },
  });

async function startSystem(release: Build, node: string, pool?: pg.Pool) {
  const transport = pool && release.createPostgresTransport({ cluster: 'shop', pool, timeoutMs: LEASE_MS });
  const system = await release.runtime.createSystem({ node, log() {}, ...(transport && { transport }) });
  onTestFinished(() => system.kill());
  return system;
}

async function openNotes(release: Build, node: string, pool: pg.Pool, { host = true, hasTransport = false } = {}) {
  const system = await startSystem(release, node, hasTransport ? pool : undefined);
  const store = release.postgresStore(pool);
  return release.entities({ system, store, name: 'note', machine: machineOf(release), leaseMs: LEASE_MS, host });
}

/** A host of the refused release with its transport through PostgreSQL, in another process. */
async function forkOldHost(url: string) {
  const args = [refusedSources(), url, `${LEASE_MS}`];
  const child = fork(new URL('postgres-old-host.mjs', import.meta.url), args, { execArgv: [] });
  onTestFinished(async () => void (child.kill('SIGKILL') && (await once(child, 'exit'))));
  const messages: { outcome?: string; text?: string }[] = [];
  child.on('message', (message: object) => messages.push(message));
  const outcomes = () => messages.flatMap(({ outcome }) => outcome ?? []);
  await expect.poll(outcomes, SLOWLY).toEqual(['open']);
  return {
    child,
    log: () => messages.map(({ text }) => text).join('\n'),
    async add(id: string, item: string) {
      const { length } = outcomes();
      child.send({ id, item });
      await expect.poll(() => outcomes().length, SLOWLY).toBeGreaterThan(length);
      return outcomes().at(-1);
    },
  };
}

/** All rows of all tables in the schema. */
async function contentOf(pool: pg.Pool) {
  const { rows } = await pool.query(`SELECT tablename FROM pg_tables WHERE schemaname = 'synod' ORDER BY 1`);
  expect(rows.length).toBeGreaterThan(6);
  return Promise.all(rows.map(async ({ tablename }) => (await pool.query(`TABLE synod.${tablename}`)).rows));
}

const inUseBy = (node: string) => ({
  code: 'POSTGRES_SCHEMA_IN_USE',
  message: expect.stringContaining(`Stop the instance "${node}"`),
});

describe.skipIf(lacksPostgres)(`${REFUSED_RELEASE.version} on the same database`, NEEDS_REFUSED_RELEASE, () => {
  it('keeps every way to migrate from doing so while it runs, and is named', async () => {
    const server = await startPostgres({ settings: { default_transaction_isolation: 'serializable' } });
    const pool = postgresPool(server.url);
    const pooled = lacksPgbouncer ? pool : postgresPool(await startPgbouncer(server));
    const old = await forkOldHost(server.url);
    await expect(openNotes(NEW_BUILD, 'new', pool)).rejects.toMatchObject(inUseBy('old'));
    await expect(openNotes(NEW_BUILD, 'script', pooled, { host: false })).rejects.toMatchObject(inUseBy('old'));
    await expect(startSystem(NEW_BUILD, 'new', pooled)).rejects.toMatchObject(inUseBy('shop/old'));
    const admin = postgresPool(server.url, { options: '-c default_transaction_isolation=read\\ committed' });
    await expect(admin.query(postgres.postgresSchema())).rejects.toThrow('Stop the instance "old"');
    await expect(admin.query(postgres.postgresTransportSchema())).rejects.toThrow('Stop the instance "shop/old"');
    // A tool whose snapshot hides the heartbeats must fail too.
    await expect(pool.query(postgres.postgresSchema())).rejects.toThrow(/could not serialize|deadlock/);
    expect(await old.add('1', 'after the refusals')).toBe('stored');
  }, 90_000);

  it('writes nothing after it was paused during the upgrade', async () => {
    const { url } = await startPostgres();
    const pool = postgresPool(url);
    const old = await forkOldHost(url);
    expect(await old.add('1', 'before')).toBe('stored');
    old.child.kill('SIGSTOP');

    const system = await startSystem(NEW_BUILD, 'new', pool);
    // No new host takes the shards, so only the migration can fence the old one.
    await NEW_BUILD.postgresStore(pool)
      .open({ system, name: 'note', shards: SHARDS })
      .then((table) => table.close());
    await system.shutdown();
    const before = await contentOf(pool);
    old.child.kill('SIGCONT');
    for (const id of ['1', '2']) expect(await old.add(id, 'after')).not.toBe('stored');
    await expect.poll(old.log, SLOWLY).toMatch('restart the instance');
    await expect.poll(old.log, SLOWLY).toMatch('The tables of the transport have version');
    expect(await contentOf(pool)).toEqual(before);

    const notes = await openNotes(NEW_BUILD, 'new', pool, { hasTransport: true });
    expect((await notes.get('1').send({ type: 'ADD', item: 'new' })).context.items).toEqual(['before', 'new']);
  }, 90_000);

  it('is refused by each routine, also if it has found its set only after the migration', async () => {
    const old = loadRefusedRelease();
    const { url } = await startPostgres();
    const pool = postgresPool(url);
    const system = await startSystem(old, 'old');
    const open = (name: string, through = pool) => old.postgresStore(through).open({ system, name, shards: SHARDS });
    const early = await open('note');
    await early.commit([entityWrite('x')]);

    // These instances have read the version before the migration, and go on after it.
    const stale = postgresPool(url).on('connect', (client) => {
      const query = client.query.bind(client);
      const versionAsRead = (text: string) => text.replace('to_json(s) FROM', `'{"version":1,"migration":3}' FROM`);
      client.query = ((config: pg.QueryConfig) => query({ ...config, text: versionAsRead(config.text) })) as never;
    });
    await pool.query(postgres.postgresSchema());
    const before = await contentOf(pool);
    const late = await open('note', stale);
    await expect(open('other', stale)).rejects.toThrow('entity_write');

    for (const table of [early, late]) {
      onTestFinished(() => table.close());
      const calls = [
        () => table.commit([entityWrite('x', { revision: 2 })]),
        () => table.commit([entityWrite('y'), entityWrite('z')]),
        () => table.updateOwnership({ member: MEMBER, evict: [], assign: [] }),
        () => table.updateOwnership(assignment(0, 0)),
        () => table.load(['x']),
      ];
      for (const call of calls) await expect(call()).rejects.toHaveProperty('code', expect.stringMatching(/^POSTGRES/));
      await table.report?.('old', { unfit: [], senders: [], sleepers: [] });
    }
    expect(await contentOf(pool)).toEqual(before);
  });

  it('cannot open, send, export or import afterwards, while plain SQL still sends', async () => {
    const old = loadRefusedRelease();
    const { url } = await startPostgres();
    // A pool keeps its store, so each release needs its own.
    const pool = postgresPool(url);
    const newPool = postgresPool(url);
    const senderOf = (release: Build) => release.sqlSender({ name: 'note', machine: machineOf(release), version: 1 });
    const stopped = await openNotes(old, 'old', pool);
    await stopped.close();
    await (await startSystem(old, 'old', pool)).shutdown();
    await senderOf(old).create(autocommit(pool), '1');
    await expect(senderOf(NEW_BUILD).create(autocommit(pool), '2')).rejects.toThrow('does not exist');

    const notes = await openNotes(NEW_BUILD, 'new', newPool, { hasTransport: true });
    const refused = { code: 'POSTGRES_SCHEMA_VERSION' };
    await expect(openNotes(old, 'old', pool)).rejects.toMatchObject(refused);
    await expect(openNotes(old, 'script', pool, { host: false })).rejects.toMatchObject(refused);
    await expect(startSystem(old, 'old', pool)).rejects.toThrow(refused.code);
    await expect(senderOf(old).create(autocommit(pool), '2')).rejects.toThrow(refused.code);
    await expect(senderOf(old).send(autocommit(pool), '1', { type: 'ADD', item: 'old' })).rejects.toThrow(refused.code);
    const system = await startSystem(old, 'tool');
    const store = old.postgresStore(pool);
    await expect(store.dump?.(system)[Symbol.asyncIterator]().next()).rejects.toMatchObject(refused);
    await expect(store.restore?.(system, (async function* () {})())).rejects.toMatchObject(refused);

    await pool.query(old.postgresSchema() + old.postgresTransportSchema());
    await pool.query(`SELECT synod.entity_send('note', '1', '{"type": "ADD", "item": "SQL"}')`);
    await senderOf(NEW_BUILD).send(autocommit(pool), '1', { type: 'ADD', item: 'new' });
    await expect.poll(async () => (await notes.get('1').getSnapshot())?.context.items, SLOWLY).toEqual(['SQL', 'new']);
  });
});
