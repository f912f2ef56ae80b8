/** @module-tag slow */

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Entities, type EntitiesOptions, entities, sendToEntity } from '@synod/entities';
import { postgresStore } from '@synod/entities/postgres';
import {
  createLmdbStorage,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type SystemOptions,
} from '@synod/runtime';
import { startCommand, synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { temporaryFile } from '@synod/test-support/nats-server';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { bank, first, second } from './fixtures/operated-orders.ts';

const MODULE = fileURLToPath(new URL('fixtures/operated-orders.ts', import.meta.url));
const ODD_ID = 'x\x1b[2J\ny';

const newPath = () => `${temporaryFile('')}.new`;
const onDisk = (directory: string) => ({ storage: createLmdbStorage({ directory, cluster: 'shop' }) });
const refusal = (code: number, text: string) => ({ code, err: expect.stringContaining(text) });

/** The subcommands for one store. */
function commandsFor(...store: string[]) {
  const args = (line: string, more: string[]) => ['entities', ...line.split(' '), ...more, ...store];
  return {
    run: (line: string, ...more: string[]) => synod(...args(line, more)),
    json: (line: string, ...more: string[]) => synodJson(...args(line, more)),
  };
}

async function startApp(options: Partial<SystemOptions>, kind: object = {}) {
  const system = await createSystem({ node: 'main', log: () => {}, storage: createMemoryStorage(), ...options });
  onTestFinished(() => system.shutdown());
  const orders: Entities = await entities({ system, ...first, ...kind } as EntitiesOptions);
  return { system, orders };
}

/** Returns the directory of a stopped app with two carts, two parked orders, and one whose promise runs. */
async function stoppedShop(): Promise<string> {
  Object.assign(bank, { isUp: false, charges: 0 });
  const directory = newPath();
  const clock = createVirtualClock(Date.now());
  const ticks = setInterval(() => clock.advance(500), 1);
  onTestFinished(() => clearInterval(ticks));
  const { system, orders } = await startApp({ ...onDisk(directory), clock }, { timeoutMs: 36e5, leaseMs: 36e5 });
  for (const [id, country, type] of [
    ['1', 'UK', 'WAIVE'],
    ['2', 'UK', 'PAY'],
    ['3', 'DE', 'PAY'],
    ['4', 'DE', 'HOLD'],
    [ODD_ID, 'DE', ODD_ID],
  ] as const) {
    await orders.get(id).create(country);
    await orders.get(id).send({ type }, { by: 'ada' });
  }
  await expect.poll(async () => (await orders.count()).statuses.parked, WITHIN).toBe(2);
  await system.shutdown();
  clearInterval(ticks);
  bank.isUp = true;
  return directory;
}

it('shows, exports, uses and discards the kept results of a stopped app', async () => {
  const directory = newPath();
  const copy = newPath();
  const file = newPath();
  const clock = createVirtualClock(Date.now());
  const calls: string[] = [];
  const src = fromPromise(async ({ input }: { input: string }) => {
    calls.push(input);
    if (input === 'declined') throw new Error('declined');
  });
  const kindOf = (book: () => object) => {
    const [onDone, onError] = ['paid', 'failed'].map((target) => ({ target, actions: assign(book) }));
    const paying = {
      invoke: { src, input: ({ context }: { context: { id: string } }) => context.id, onDone, onError },
    };
    const states = { paying, paid: {}, failed: {} };
    const machine = createMachine({
      context: ({ input }: { input: string }) => ({ id: input }),
      initial: 'paying',
      states,
    } as never);
    return { machine, fields: undefined, timeoutMs: 36e5, leaseMs: 36e5 };
  };
  const ticks = setInterval(() => clock.advance(500), 1);
  onTestFinished(() => clearInterval(ticks));
  const broken = await startApp(
    { ...onDisk(directory), clock },
    kindOf(() => JSON.parse('')),
  );
  for (const id of ['kept', 'discarded', 'declined']) await broken.orders.get(id).create(id);
  await expect.poll(async () => (await broken.orders.count()).statuses.parked, WITHIN).toBe(3);
  await broken.system.shutdown();
  calls.length = 0;

  expect(await commandsFor('--data', directory).run('export', file)).toMatchObject({ code: 0 });
  await (await createSystem({ node: 'main', ...onDisk(copy) })).shutdown();
  const { run } = commandsFor('--data', copy);
  expect(await run('import', file)).toMatchObject({ code: 0 });
  expect((await run('show order kept')).out).toContain('whose result is kept');
  expect((await run('show order kept')).out).toMatch(/whose result is kept; \d+ failures? in handling that result/);
  const one = await run('resume order discarded --discard-results');
  expect([one.out, one.err]).toEqual(['resumed 1 entity\n', expect.not.stringContaining('so far')]);
  expect((await run('resume order --all')).out).toBe('resumed 2 entities\n');
  const { orders } = await startApp(
    onDisk(copy),
    kindOf(() => ({})),
  );
  await expect.poll(async () => (await orders.count()).states, WITHIN).toEqual({ paid: 2, failed: 1 });
  expect(calls).toEqual(['discarded']);
});

it('lists, shows and resumes the entities of a stopped app', async () => {
  const directory = await stoppedShop();
  const { run, json } = commandsFor('--data', directory);
  expect((await run('list')).out).toBe(
    'order: 5 entities (3 active, 0 done, 2 parked)\n  cart    2\n  held    1\n  paying  2\n',
  );
  expect(await json('list order --status parked --where country=UK --updated-after 1d')).toMatchObject({ id: '2' });
  expect(await run('list order --limit 2')).toMatchObject({
    out: expect.stringMatching(/^ID .*\n1 .*\n2 .*\n$/),
    ...refusal(0, '--limit'),
  });
  expect(await run('list order --state crat')).toMatchObject(refusal(0, 'in use are cart, held, paying'));
  expect(await run('list order --where contry=UK')).toMatchObject(refusal(2, 'no entity has this field'));
  expect(await run('list order --where country=44')).toMatchObject(refusal(0, `--where 'country="44"'`));
  expect(await run('list ordr')).toMatchObject(refusal(2, 'this store has order.'));
  expect(await run('show order 9')).toMatchObject(refusal(1, 'ENTITY_NOT_FOUND'));
  expect((await run('show order 1')).out).toMatch(/waits for +timer .*WAIVE +ada +refused by isManager/s);
  expect((await run('show order 2')).out).toMatch(/error .*the bank refused.*promise charge/s);
  for (const line of ['list order', 'show order 2', 'show order 2 --json', `show order ${ODD_ID}`]) {
    const { out } = await run(line);
    expect(out).toContain('country');
    for (const text of ['hunter2', 'DE0212', '\x1b', '\ny']) expect(out, line).not.toContain(text);
  }

  expect(await run('resume order')).toMatchObject(refusal(2, '--all'));
  expect((await run('resume order 1')).out).toBe('resumed 0 entities; 1 not parked\n');
  expect(await json('resume order --all --where country=UK --by grace')).toMatchObject({ resumed: 1 });
  expect(await json('show order 2 --last 1')).toMatchObject({
    status: 'active',
    value: 'paying',
    fields: { country: 'UK' },
    history: [{ kind: 'resumed', by: 'grace' }],
  });
  const { orders } = await startApp(onDisk(directory));
  await expect.poll(async () => (await orders.count()).statuses, WITHIN).toEqual({ active: 3, done: 1, parked: 1 });
  expect(bank.charges).toBe(1);
  expect(await run('export', newPath())).toMatchObject(refusal(1, 'call exportEntities() in the app'));
});

it('migrates without effects, and keeps what the module does not mention', { tags: 'exhaustive' }, async () => {
  const { run, json } = commandsFor('--data', await stoppedShop());
  const before = await json('show order 1');
  const migrate = async (name: string) => (await run('migrate --by grace', `${MODULE}#${name}`)).out;
  expect(await run('migrate', MODULE)).toMatchObject(refusal(2, 'name one'));
  expect(await migrate('first')).toBe('migrated 0 entities; 5 up to date\n');
  expect(await run('migrate', `${MODULE}#unfit`)).toMatchObject(refusal(1, '1: SNAPSHOT_MISMATCH'));
  expect(await json('show order 1')).toEqual(before);
  expect(await migrate('second')).toBe('migrated 2 entities; 1 left to the app; 2 failed\n');
  expect(await json('show order 1 --last 1')).toMatchObject({
    value: 'basket',
    fields: before.fields,
    updatedAt: before.updatedAt,
    waiting: { timers: [{ dueAt: (before.waiting as { timers: [{ dueAt: number }] }).timers[0].dueAt }] },
    history: [{ kind: 'migrated', sequence: 3, by: 'grace', version: 2 }],
  });
  expect(await migrate('withNewField')).toMatch(/^migrated 2 /);
  expect(await migrate('withNewField')).toMatch(/^migrated 0 /);
  expect(await json('list order --limit 1')).toMatchObject({ id: '1', fields: { rank: 1 } });
  // The three orders that were not migrated lack the new field.
  const filtered = await run('list order --where rank=1');
  expect(filtered).toMatchObject({ ...refusal(1, 'cannot judge 3 of the entities'), out: '' });
});

it('shows an exempt field until the app ends the exemption', async () => {
  const directory = newPath();
  const { json } = commandsFor('--data', directory);
  const machine = createMachine({ context: { fromToken: 'ETH' } });
  for (const redact of [['!fromToken'], []]) {
    const kind = { machine, redact, fields: () => ({ fromToken: 'ETH' }) };
    const { system, orders } = await startApp(onDisk(directory), kind);
    await orders.get('1').getOrCreate();
    await orders.migrateAll();
    await system.shutdown();
    const shown = { fromToken: redact.length > 0 ? 'ETH' : '(secret)' };
    expect(await json('list order')).toMatchObject({ fields: shown });
    expect(await json('show order 1')).toMatchObject({ context: shown, history: [{ context: shown }] });
  }
});

it('refuses a missing directory and a replica', async () => {
  const directory = newPath();
  const { run } = commandsFor('--data', directory);
  expect(await run('list')).toMatchObject(refusal(2, 'holds no data'));
  expect(await run('import', newPath())).toMatchObject(refusal(2, '--node and --cluster'));
  expect(existsSync(directory)).toBe(false);
  // A refused import does not bind the directory to its misspelt node.
  expect(await run('import --node mian --cluster shop', temporaryFile('x'))).toMatchObject(refusal(2, 'not an export'));
  const { system, orders } = await startApp(onDisk(directory), { peers: [] });
  await orders.get('1').create('UK');
  await system.shutdown();
  expect(await run('resume order 1')).toMatchObject(refusal(1, 'replicated store; call resume() in the app'));
});

/** Keeps two messages, and returns the app. Their receiver is created afterwards. */
async function keepMessages(options: Partial<SystemOptions>, kind: object = {}) {
  const app = await startApp(options, kind);
  const send = sendToEntity('order', ODD_ID, { type: 'HOLD', password: 'hunter2', plate: 'XY-1', iban: 'DE7', n: 5n });
  const machine = createMachine({ entry: [send, send] as never });
  const tills = await entities({ system: app.system, name: 'till', machine, ...kind });
  await tills.get('1').getOrCreate();
  await expect.poll(async () => (await tills.get('1').getSnapshot())?.waiting.unsent, WITHIN).toBe(0);
  await app.orders.get(ODD_ID).getOrCreate('UK');
  return app;
}

it('lists, resends and drops kept messages', async () => {
  const directory = newPath();
  const { run, json } = commandsFor('--data', directory);
  await (await keepMessages(onDisk(directory))).system.shutdown();
  expect((await run('list')).out).toContain('0 parked), 2 kept messages');
  for (const command of ['kept till', 'show till 1'])
    expect(await run(`${command} --redact plate,iban`)).toMatchObject(refusal(2, 'hides nothing'));
  const { out } = await run('kept till --redact plate');
  expect(out).toMatch(/^KEY .*\n(.* ENTITY_NOT_FOUND .*HOLD.*\n){2}$/);
  for (const hidden of ['hunter2', 'XY-1', 'DE7', '\x1b']) expect(out).not.toContain(hidden);
  const [one, other] = out.match(/^\w{8}-\w+/gm) ?? [];
  expect(await json('kept till --limit 1')).toMatchObject({ key: one, id: ODD_ID, event: { password: '(secret)' } });
  expect(await json(`drop till ${one}`)).toEqual({ kind: 'till', dropped: one });
  expect(await run(`resend till ${one} ${other}`)).toMatchObject({
    out: `resent ${other}\n`,
    ...refusal(1, 'no message'),
  });
  expect((await run('list')).out).toContain('0 parked), 1 waiting resent message');
  expect(await json('kept till --resent')).toEqual(
    expect.objectContaining({ key: other, version: 1, event: { type: 'HOLD' } }),
  );
  const { orders } = await keepMessages(onDisk(directory));
  await orders.get(ODD_ID).waitFor(({ value }) => value === 'held');
});

it.skipIf(lacksPostgres)('repairs entities beside a lone host on PostgreSQL', { tags: 'exhaustive' }, async () => {
  const [{ url }, directory] = await Promise.all([startPostgres(), stoppedShop()]);
  const pool = postgresPool(url);
  const { run, json } = commandsFor('--postgres', url);
  const select = async (what: string) => (await pool.query(`SELECT ${what}`)).rows;
  for (const line of ['list', 'list order', 'show order 1', `export ${newPath()}`])
    expect((await run(line)).err).toMatch(/has no /);
  expect(await select("FROM pg_namespace WHERE nspname = 'synod'")).toEqual([]);
  const denied = await commandsFor('--postgres', Object.assign(new URL(url), { password: 'hunter2' }).href).run('list');
  expect(denied).toMatchObject(refusal(1, 'POSTGRES_FAILED'));
  expect(denied.err).not.toContain('hunter2');

  const { out } = await startCommand(['entities', 'export', '-', '--data', directory]).ended;
  expect((await startCommand(['entities', 'import', '-', '--postgres', url], out).ended).out).toMatch(/^imported 5 /);
  const store = postgresStore(pool);
  const old = await startApp({}, { store });
  expect(await old.orders.get('2').getSnapshot()).toMatchObject({ status: 'parked' });
  const ownership = await select('owners, tokens FROM synod.entity_sets');
  expect(await json('resume order --all')).toMatchObject({ resumed: 2 });
  await expect.poll(async () => (await old.orders.count()).statuses.done, WITHIN).toBe(2);
  expect(bank.charges).toBe(2);
  expect(await select('owners, tokens FROM synod.entity_sets')).toEqual(ownership);
  expect(await run('migrate', `${MODULE}#second`)).toMatchObject(refusal(2, 'main runs version 1'));
  await old.system.shutdown();

  const order = (await startApp({}, { store, ...second })).orders.get('1');
  await order.getSnapshot();
  expect((await run('migrate', `${MODULE}#second`)).out).toMatch(/^migrated 4 /);
  // The host still has its copy from before the migration.
  await order.send({ type: 'PAY' });
  await order.waitFor(({ status }) => status === 'done');
  const history = ['created', 'event', 'migrated', 'event', 'result'].map((kind) => ({ kind }));
  expect([await json('show order 1'), bank.charges]).toMatchObject([{ history }, 3]);

  const { orders } = await keepMessages({}, { store: postgresStore(pool, { schema: 'tills' }) });
  const [key] = (await run('kept till --schema tills')).out.match(/^\w{8}-\w+/gm) ?? [];
  expect(await run(`resend till ${key} --schema tills`)).toMatchObject({ code: 0 });
  await orders.get(ODD_ID).waitFor(({ value }) => value === 'held');
});

it('opens a directory that was made without a cluster, and fails an export into a closed pipe', async () => {
  const directory = newPath();
  // @ts-expect-error JavaScript programs can leave out the cluster.
  const { system, orders } = await startApp({ storage: createLmdbStorage({ directory }) });
  await orders.get('1').create('UK');
  await system.shutdown();
  expect.soft((await commandsFor('--data', directory).run('list')).out).toContain('order: 1 entity');
  const { child, ended } = startCommand(['entities', 'export', '-', '--data', directory]);
  child.stdout?.destroy();
  expect(await ended).toMatchObject(refusal(2, 'FILE_UNWRITABLE: The export is incomplete'));
});
