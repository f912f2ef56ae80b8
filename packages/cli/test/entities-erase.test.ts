/** @module-tag slow */

import { type EntitiesOptions, entities, sendToEntity } from '@synod/entities';
import { postgresStore } from '@synod/entities/postgres';
import { createLmdbStorage, createMemoryStorage, createSystem, type SystemOptions } from '@synod/runtime';
import { synod, synodJson } from '@synod/test-support/command/synod';
import { temporaryFile } from '@synod/test-support/nats-server';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';

const machine = createMachine({ context: { email: 'dee@example.com', cents: 5000 }, on: { PAY: {} } });

const reminding = createMachine({
  context: { email: null as string | null },
  on: { SET: { actions: assign({ email: ({ event }) => event.email }) } },
  after: { 1: { actions: assign({ email: ({ context }) => (context.email as string).toLowerCase() }) } },
});

async function startApp(options: Partial<SystemOptions>, kind: Pick<EntitiesOptions, 'store'> = {}) {
  const system = await createSystem({ node: 'main', log: () => {}, storage: createMemoryStorage(), ...options });
  onTestFinished(() => system.shutdown());
  const booking = (await entities({ system, name: 'booking', machine, historyMs: 3_600_000, ...kind })).get('17');
  await booking.getOrCreate();
  return { system, booking };
}

it('erases a field in a stopped app, and fails for a name or an entity that it does not find', async () => {
  const directory = `${temporaryFile('')}.new`;
  await (await startApp({ storage: createLmdbStorage({ directory, cluster: 'shop' }) })).system.shutdown();
  const run = (...args: string[]) => synod('entities', ...args, '--data', directory);
  const { code, out } = await run('erase', 'booking', '17', 'email', 'fone');
  expect(code).toBe(1);
  expect(out).toContain('erased "email" in 1 place and 1 record of the history\nfound no field "fone"');
  expect(out).toContain('not reached:\n  backups and exports\n');
  const shown = await run('show', 'booking', '17');
  expect(shown.out).toContain('erased email');
  expect(shown.out).not.toContain('example.com');
  expect(await run('erase', 'booking', '9', 'email')).toMatchObject({
    code: 1,
    err: expect.stringContaining('ENTITY_NOT_FOUND'),
  });
});

it('asks for --copies if another field has an erased text', async () => {
  const directory = `${temporaryFile('')}.new`;
  const storage = createLmdbStorage({ directory, cluster: 'shop' });
  const system = await createSystem({ node: 'main', log: () => {}, storage });
  const copying = createMachine({ context: { check: 'confirmed', status: 'confirmed' } });
  await (await entities({ system, name: 'booking', machine: copying })).get('17').create();
  await system.shutdown();
  const run = (...args: string[]) => synod('entities', 'erase', 'booking', '17', 'check', ...args, '--data', directory);
  expect(await run()).toMatchObject({ code: 1, err: expect.stringContaining('ENTITY_HAS_COPIES') });
  expect(await run('--copies', 'keep')).toMatchObject({ code: 0, out: expect.stringContaining('"status"') });
});

it('erases an event that waits to correct a parked entity', async () => {
  const directory = `${temporaryFile('')}.new`;
  const start = async () => {
    const storage = createLmdbStorage({ directory, cluster: 'shop' });
    const system = await createSystem({ node: 'main', log: () => {}, storage });
    onTestFinished(() => system.shutdown());
    return { system, booking: (await entities({ system, name: 'booking', machine: reminding })).get('17') };
  };
  const first = await start();
  await first.booking.create();
  await expect.poll(async () => (await first.booking.getSnapshot())?.status).toBe('parked');
  await first.system.shutdown();
  const run = (...args: string[]) => synod('entities', ...args, '--data', directory);
  await run('resume', 'booking', '17', '--event', '{"type":"SET","email":"dee@example.com"}');
  expect(await run('erase', 'booking', '17', 'email')).toMatchObject({ code: 0 });
  const { booking } = await start();
  await expect.poll(async () => (await booking.getSnapshot())?.context).toEqual({ email: '(erased)' });
});

it('erases a dead letter that another kind holds for the entity', async () => {
  const directory = `${temporaryFile('')}.new`;
  const sender = createMachine({ entry: sendToEntity('booking', '17', { type: 'SET', email: 'dee@example.com' }) });
  const start = async () => {
    const { system } = await startApp({ storage: createLmdbStorage({ directory, cluster: 'shop' }) });
    const shops = await entities({ system, name: 'shop', machine: sender });
    await shops.get('1').getOrCreate();
    return { system, letters: () => Array.fromAsync(shops.keptMessages.list(), ({ event }) => event) };
  };
  const first = await start();
  await expect.poll(first.letters).toHaveLength(1);
  await first.system.shutdown();
  expect(await synod('entities', 'erase', 'booking', '17', 'email', '--data', directory)).toMatchObject({ code: 0 });
  expect(await (await start()).letters()).toEqual([{ type: 'SET', email: '(erased)' }]);
});

it.skipIf(lacksPostgres)('erases a field beside a running host, and in its inbox', async () => {
  const { url } = await startPostgres();
  const pool = postgresPool(url);
  const { booking } = await startApp({}, { store: postgresStore(pool) });
  // No host has this version, so the message waits.
  await pool.query(
    `SELECT synod.entity_send('booking', '17', '{"type":"PAY","email":"dee@example.com"}', version => 9)`,
  );
  const seen = booking.waitFor(({ context }) => context.email === '(erased)');
  expect(await synodJson('entities', 'erase', 'booking', '17', 'email', '--postgres', url)).toEqual({
    kind: 'booking',
    id: '17',
    erased: [{ field: 'email', places: 2, records: 1 }],
    missing: [],
    unreached: expect.arrayContaining(['backups and exports']),
  });
  expect(JSON.stringify((await pool.query('SELECT message FROM synod.entity_inbox')).rows)).toContain('(erased)');
  expect((await seen).context).toEqual({ email: '(erased)', cents: 5000 });
});
