/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createMemoryStorage, createSystem, type LogEntry } from '@synod/runtime';
import {
  lacksPgbouncer,
  lacksPostgres,
  type PostgresServer,
  postgresPool,
  startPgbouncer,
  startPostgresServer,
} from '@synod/test-support/postgres';
import { checkUpgrade } from '@synod/testgen';
import { sql as drizzleSql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Kysely, sql as kyselySql, PostgresDialect } from 'kysely';
import type pg from 'pg';
import * as v from 'valibot';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, setup } from 'xstate';
import { partsOfEntities } from '../src/client/parts.ts';
import {
  callerOf,
  type EntitiesOptions,
  entities,
  exportEntities,
  importEntities,
  type SqlSender,
  sendToEntity,
  sqlSender,
} from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { openKind, reportEntity } from '../src/operator/index.ts';
import { postgresStore } from '../src/stores/postgres/index.ts';
import { SCHEMA_VERSION } from '../src/stores/postgres/version.ts';
import type { BatchedInbox } from '../src/table/batched-inbox.ts';
import { autocommit } from './autocommit.ts';

const machine = setup({
  types: {
    context: {} as { items: unknown[]; by?: unknown },
    events: {} as { type: 'ADD'; item: unknown } | { type: 'LOCK' | 'UNLOCK' | 'END' | 'CRASH' },
    input: {} as unknown[] | undefined,
  },
  schemas: {
    events: {
      ADD: v.object({
        item: v.pipe(
          v.unknown(),
          v.check((item) => item !== 'text'),
        ),
      }),
    },
  },
}).createMachine({
  context: ({ input }) => ({ items: input ?? [] }),
  initial: 'open',
  states: {
    open: {
      on: {
        ADD: {
          actions: assign(({ context, event }) => ({ items: [...context.items, event.item], by: callerOf(event) })),
        },
        CRASH: { actions: assign(() => JSON.parse('{')) },
        LOCK: 'locked',
        END: 'done',
      },
    },
    locked: { on: { UNLOCK: 'open' } },
    done: { type: 'final' },
  },
});

const add = (item: unknown) => ({ type: 'ADD', item }) as const;
const range = (length: number) => [...Array(length).keys()];
const SLOWLY = { timeout: 30_000 };

let server: PostgresServer;
let admin: pg.Pool;

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list = [];
  for await (const item of items) list.push(item);
  return list;
}

async function start(options: Partial<EntitiesOptions<typeof machine>> = {}, url = server.url) {
  const logs: LogEntry[] = [];
  const store = postgresStore(postgresPool(url));
  const system = await createSystem({ node: 'a', log: (entry) => logs.push(entry) });
  onTestFinished(() => system.shutdown());
  const lists = await entities({ system, name: 'list', machine, uncheckedShape: true, store, shards: 4, ...options });
  const itemsOf = async (id: string) => (await lists.get(id).getSnapshot())?.context.items;
  return { system, store, lists, logs, itemsOf, sender: sqlSender(lists), kept: () => all(lists.keptMessages.list()) };
}

async function begin() {
  const client = await admin.connect();
  onTestFinished(() => client.release(true));
  await client.query('BEGIN');
  return client;
}

const rowCountOf = async (text: string) => (await admin.query(text)).rowCount;
const delivered = (left = 0) => expect.poll(() => rowCountOf('SELECT FROM synod.entity_inbox'), SLOWLY).toBe(left);
const send = (args: string) => admin.query(`SELECT synod.entity_send(${args})`);

it('sqlSender refuses other stores, and a client that runs nothing', async () => {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const lists = await entities({ system, name: 'list', machine });
  expect(() => sqlSender(lists)).toThrow(expect.objectContaining({ code: 'ENTITY_UNSUPPORTED' }));
  expect(() => sqlSender({ name: 'list', machine } as never)).toThrow('version');
  const sender = sqlSender({ name: 'list', machine, version: 1 });
  for (const client of [drizzleSql, { query: {} }, '17', undefined])
    expect(() => sender.send(client as never, '1', add(1))).toThrow(/Invalid client/);
  // @ts-expect-error The machine has no such event.
  await sender.send(async () => {}, '1', { type: 'PAY' });
});

it("sqlSender leaves the start of a lazy statement to its ORM's batch", async () => {
  const statement = Promise.resolve();
  const then = vi.spyOn(statement, 'then');
  expect(sqlSender({ name: 'list', machine, version: 1 }).send(() => statement, '1', add(1))).toBe(statement);
  expect(then).not.toHaveBeenCalled();
});

describe.skipIf(lacksPostgres)('a message from SQL', { timeout: 90_000 }, () => {
  beforeAll(async () => {
    server = await startPostgresServer({ settings: { fsync: 'off', max_prepared_transactions: '2' } });
  });
  afterAll(() => server.close());
  beforeEach(async () => {
    // A pool ends before its sockets do, so the server's shutdown can reach them.
    admin = postgresPool(server.url).on('error', () => {});
    await admin.query('DROP SCHEMA IF EXISTS synod, copy CASCADE');
  });

  it.for(['directly', 'through PgBouncer'])(
    'takes effect in order, and only after a commit, %s',
    async (way, { skip }) => {
      skip(way !== 'directly' && lacksPgbouncer);
      const { sender, itemsOf, logs } = await start({}, way === 'directly' ? server.url : await startPgbouncer(server));
      const late = await begin();
      const undone = await begin();
      const whole = await begin();
      await sender.send(late, '1', add('late'));
      await sender.send(undone, '1', add('undone'));
      await sender.create(whole, '1', ['first']);
      for (const item of range(80)) await sender.send(whole, '1', add(item));
      await whole.query('COMMIT');
      await sender.send(autocommit(admin), '1', add('next'));
      await delivered();
      await undone.query('ROLLBACK');
      await late.query(`PREPARE TRANSACTION 'late'`);
      await late.query(`COMMIT PREPARED 'late'`);
      await delivered();
      expect(await itemsOf('1')).toEqual(['first', ...range(80), 'next', 'late']);
      const listeners = () => rowCountOf(`SELECT FROM pg_stat_activity WHERE query LIKE 'LISTEN %'`);
      await expect.poll(listeners, SLOWLY).toBe(way === 'directly' ? 1 : 0);
      expect(logs).toEqual([]);
    },
  );

  describe.for(['create', 'send'])('whose %s has committed', (way) => {
    const commit = (sender: SqlSender<typeof machine>, id: string) =>
      way === 'create'
        ? sender.create(autocommit(admin), id, [1])
        : sender.send(autocommit(admin), id, add(1), { input: [] });

    it('is not overtaken by any request for its new entity', async () => {
      const { sender, lists, itemsOf, kept } = await start();
      const client = await start({ host: false });
      const after = (id: string) => commit(sender, id).then(() => lists.get(id));
      expect((await (await after('read')).getSnapshot())?.context.items).toEqual([1]);
      expect((await (await after('found')).getOrCreate([2])).context.items).toEqual([1]);
      await expect((await after('twice')).create([2])).rejects.toMatchObject({ code: 'ENTITY_EXISTS' });
      await (await after('watched')).waitFor(({ context }) => context.items.length === 1);
      const busy = await after('busy');
      await Promise.all(range(100).map((item) => busy.send(add(item))));
      expect(await itemsOf('busy')).toEqual([1, ...range(100)]);
      await after('stored');
      expect(await client.itemsOf('stored')).toBeDefined();
      await (await after('deleted')).delete();
      await delivered();
      expect([await itemsOf('deleted'), await client.itemsOf('deleted'), await kept()]).toEqual([
        undefined,
        undefined,
        [],
      ]);
    });

    it('is not overtaken by the messages of other entities', async () => {
      const { sender, system, store, itemsOf, kept } = await start();
      const adding = setup({}).createMachine({ entry: sendToEntity('list', '1', add(2)) });
      const adders = await entities({ system, name: 'adder', machine: adding, store });
      await commit(sender, '1');
      await Promise.all(range(70).map((id) => adders.get(`${id}`).create()));
      await expect.poll(() => itemsOf('1'), SLOWLY).toHaveLength(71);
      expect(await kept()).toEqual([]);
    });

    it('gives its entity the time of the statement', async () => {
      await commit((await start({ host: false })).sender, '1');
      await admin.query(`UPDATE synod.entity_inbox SET sent_at = to_timestamp(1000)`);
      await start();
      await delivered();
      const { rows } = await admin.query('SELECT created_at FROM synod.entities_view');
      expect(rows).toEqual([{ created_at: new Date(1_000_000) }]);
    });
  });

  describe('that no running host can deliver', () => {
    it('holds up no read of a client, but its watchers', async () => {
      const { sender, lists, itemsOf } = await start({ host: false });
      await sender.create(autocommit(admin), '1', [1]);
      const watched = lists.get('1').waitFor(() => true);
      expect(await itemsOf('1')).toBeUndefined();
      await start();
      expect(await itemsOf('1')).toEqual([1]);
      expect((await watched).context.items).toEqual([1]);
    });

    it('holds up a read only for the lease of a crashed host, also without write access', async () => {
      const host = await start({ leaseMs: 500 });
      const { rows } = await admin.query('SELECT * FROM synod.entity_members');
      await host.system.shutdown();
      await admin.query('INSERT INTO synod.entity_members VALUES ($1, $2, $3, $4)', Object.values(rows[0]));
      await host.sender.create(autocommit(admin), '1', [1]);
      const readOnly = new URL(server.url);
      readOnly.searchParams.set('options', '-c default_transaction_read_only=on');
      const { lists, itemsOf } = await start({ host: false }, readOnly.href);
      await expect(lists.get('1').getSnapshot({ timeoutMs: 400 })).rejects.toMatchObject({ code: 'ENTITY_TIMEOUT' });
      expect(await itemsOf('1')).toBeUndefined();
    });

    it.for([true, false])('for lack of its version holds up no read with host: %s', async (host) => {
      const owner = await start();
      const { itemsOf } = host ? owner : await start({ host });
      await admin.query(`SELECT synod.entity_create('list', 'later', version => 2)`);
      await send(`'list', 'behind', '{"type": "END"}', version => 2`);
      await owner.sender.create(autocommit(admin), 'behind', [1]);
      expect(await itemsOf('later')).toBeUndefined();
      expect(await itemsOf('behind')).toBeUndefined();
    });
  });

  it('holds up a request only while it may create the entity', async () => {
    const { lists, itemsOf } = await start();
    await admin.query(`SELECT synod.entity_create('list', 'later', version => 2)`);
    await expect(lists.get('later').create([], { timeoutMs: 2_000 })).rejects.toThrow('creation from SQL');
    await send(`'list', 'other', '{"type": "END"}', version => 2`);
    expect(await itemsOf('other')).toBeUndefined();
    await lists.get('other').create([1]);
    const load = vi.spyOn(partsOfEntities.get(lists)?.owner.inbox as BatchedInbox, 'load');
    await lists.get('free').create([1]);
    load.mockClear();
    await lists.get('free').send(add(2), { key: 'a' });
    expect(await itemsOf('free')).toEqual([1, 2]);
    expect(load).not.toHaveBeenCalledWith({ id: 'free' });
  });

  it('is ruled out by the load of a new entity, without a further query', async () => {
    const { lists, itemsOf } = await start();
    await lists.get('first').create([1]);
    const { inbox, table } = partsOfEntities.get(lists)?.owner ?? expect.fail();
    const looks = vi.spyOn(inbox as BatchedInbox, 'load');
    const loads = vi.spyOn(table, 'load');
    await lists.get('new').create([1]);
    expect(await itemsOf('missing')).toBeUndefined();
    expect(looks).not.toHaveBeenCalled();
    expect(loads.mock.calls.map(([id]) => id).filter((id) => /^\w/.test(id))).toEqual(['new', 'missing']);
  });

  it.for(['plain', 'escaped\x01'])('holds up each request for the id %j, also among other new ids', async (id) => {
    const { lists } = await start();
    await lists.get('first').create([1]);
    await admin.query(`SELECT synod.entity_create('list', $1, version => 2)`, [id]);
    const create = (each: string) => lists.get(each).create([], { timeoutMs: 1_000 });
    const results = await Promise.allSettled([id, id, 'other'].map(create));
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'fulfilled']);
    expect(await rowCountOf(`SELECT FROM synod.entities_view`)).toBe(2);
  });

  it('holds up a request that arrives after a load which has not seen it', async () => {
    const { lists, itemsOf } = await start();
    await lists.get('first').create([1]);
    const { table } = partsOfEntities.get(lists)?.owner ?? expect.fail();
    const load = table.load.bind(table);
    let late: Promise<unknown> | undefined;
    vi.spyOn(table, 'load').mockImplementation(async (id, owner) => {
      const row = await load(id, owner);
      if (id !== 'late' || late) return row;
      await admin.query(`SELECT synod.entity_create('list', 'late', version => 2)`);
      const creating = lists.get('late').create([], { timeoutMs: 2_000 });
      late = creating.catch((error: Error) => error.message);
      await admin.query('SELECT');
      return row;
    });
    expect(await itemsOf('late')).toBeUndefined();
    expect(await late).toContain('creation from SQL');
  });

  it('comes from Drizzle, Kysely and a trigger, with its values, key and caller', async () => {
    const { sender, lists } = await start({ historyMs: 60_000 });
    const id = `it's "ü" \\ \x01`;
    const rich = new Map([['\0', { at: new Date(5), big: 2n ** 70n }]]);
    await drizzle(admin).transaction((tx) =>
      sender.send((...query) => tx.execute(drizzleSql(...query)), id, add(rich), { input: [] }),
    );
    await new Kysely({ dialect: new PostgresDialect({ pool: admin }) })
      .transaction()
      .execute((trx) => sender.send((...query) => kyselySql(...query).execute(trx), id, add(2), { by: 'ann' }));
    await admin.query(`CREATE TABLE synod.own (id text);
      CREATE FUNCTION synod.tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        PERFORM synod.entity_send('list', NEW.id, '{"type": "ADD", "item": [null]}', key => 'k', by => '"bob"');
        RETURN NULL;
      END $$;
      CREATE TRIGGER tell AFTER INSERT ON synod.own FOR EACH ROW EXECUTE FUNCTION synod.tell()`);
    await admin.query('INSERT INTO synod.own VALUES ($1), ($1)', [id]);
    await delivered();
    const { context, outcome } = await lists.get(id).send(add([null]), { key: 'k' });
    expect(context).toEqual({ items: [rich, 2, [null]], by: 'bob' });
    expect(outcome).toEqual({ taken: true, repeated: true });
    const last = { kind: 'event', by: 'bob', key: 'k' };
    expect(await all(lists.get(id).history())).toMatchObject([{ kind: 'created' }, {}, { by: 'ann' }, last]);
  });

  it('is kept if it is rejected, and a resend respects its key', async () => {
    const { sender, lists, itemsOf, kept } = await start();
    for (const _ of range(2)) await sender.send(autocommit(admin), '1', add(1), { key: 'once' });
    for (const key of ['a', 'a', 'b']) await sender.create(autocommit(admin), '1', [key], { key });
    expect(() => sender.send(autocommit(admin), '1', add('text'))).toThrow(
      expect.objectContaining({ code: 'ENTITY_INVALID' }),
    );
    await send(`'list', '1', '{"type": "ADD", "item": "text"}'`);
    await send(`'list', '1', '{"type": "ADD"}', packed => '\\x81', packed_for => ${SCHEMA_VERSION}`);
    for (const type of ['CRASH', 'UNLOCK'] as const) await sender.send(autocommit(admin), '1', { type });
    await sender.send(autocommit(admin), '1', { type: 'UNLOCK' }, { optional: true });
    await delivered();
    const messages = await kept();
    expect(messages.map(({ from, event, code }) => `${from}${event.type} ${code}`)).toEqual([
      'ADD ENTITY_NOT_FOUND',
      'ADD ENTITY_NOT_FOUND',
      'entity.create ENTITY_EXISTS',
      'ADD EVENT_REFUSED',
      'entity.unreadable EVENT_REFUSED',
      'CRASH EVENT_REFUSED',
      'UNLOCK EVENT_NOT_TAKEN',
    ]);
    await lists.get('1').delete();
    for (const at of [2, 0, 1, 3]) {
      await lists.keptMessages.resend(messages[at]?.key as string);
      await expect.poll(() => all(lists.keptMessages.list({ resent: true })), SLOWLY).toEqual([]);
    }
    expect(await itemsOf('1')).toEqual(['b', 1]);
    expect(await kept()).toHaveLength(4);
  });

  it.each([false, true])('leaves its key unused if it is not taken, with optional: %s', async (optional) => {
    const { sender, lists, itemsOf } = await start();
    await lists.get('1').create([]);
    for (const event of [{ type: 'LOCK' }, add(1), { type: 'UNLOCK' }, add(1), add(1)] as const)
      await sender.send(autocommit(admin), '1', event, { optional, key: event.type });
    await delivered();
    expect(await itemsOf('1')).toEqual([1]);
  });

  it('is kept if its key was used for another event, and a resend applies it', async () => {
    const { sender, lists, itemsOf, kept } = await start();
    await lists.get('1').create([]);
    await lists.get('1').send(add(1), { key: 'k' });
    for (const item of [1, 2]) await sender.send(autocommit(admin), '1', add(item), { key: 'k' });
    await delivered();
    const messages = await kept();
    expect([messages, await itemsOf('1')]).toMatchObject([[{ event: add(2), code: 'KEY_REUSED' }], [1]]);
    await lists.keptMessages.resend(messages[0]?.key as string);
    await expect.poll(() => itemsOf('1'), SLOWLY).toEqual([1, 2]);
  });

  it('takes effect once if its row outlives the step', async () => {
    const first = await start({ host: false });
    await first.sender.send(autocommit(admin), '1', add('too early'));
    await first.sender.create(autocommit(admin), '1');
    for (const item of range(20)) await first.sender.send(autocommit(admin), '1', add(item));
    await admin.query('CREATE TABLE synod.sent AS TABLE synod.entity_inbox');
    const second = await start();
    await delivered();
    await second.lists.close();
    await admin.query('INSERT INTO synod.entity_inbox OVERRIDING SYSTEM VALUE TABLE synod.sent');
    const { itemsOf, kept } = await start();
    await delivered();
    expect(await itemsOf('1')).toEqual(range(20));
    expect(await kept()).toMatchObject([{ event: add('too early') }]);
  });

  it('waits for a parked receiver or a later version, and blocks no other entity', async () => {
    const other = await start({ machine: setup({}).createMachine({ initial: 'gone', states: { gone: {} } }) as never });
    await other.lists.get('parked').create();
    await other.lists.close();
    const { sender, lists, itemsOf, system, store } = await start();
    await admin.query(`SELECT synod.entity_create('list', n::text, version => 2) FROM generate_series(1, 600) n`);
    for (const item of range(2)) await sender.send(autocommit(admin), 'parked', add(item), { input: [] });
    await sender.send(autocommit(admin), 'free', add(1), { input: [] });
    await delivered(602);
    const metrics = await observeEntities(lists).metrics();
    expect(metrics).toContain('synod_entities_inbox_messages{name="list"} 602');
    expect(Number(/inbox_oldest_seconds\{.*\} (.*)/.exec(metrics)?.[1])).toBeGreaterThan(0);
    const report = await openKind({ system, store, kinds: async () => ['list'] } as never, 'list', (kind) =>
      reportEntity(kind, 'parked', { last: 0 }),
    );
    expect(report.inbox).toEqual({ count: 2, hasMore: false });
    await lists.get('parked').delete();
    await delivered(600);
    expect([await itemsOf('parked'), await itemsOf('free')]).toEqual([[0, 1], [1]]);
    await lists.close();
    await start({ version: 2 });
    await delivered();
  });

  it('is migrated from its version, and kept if that is needed and unknown', async () => {
    const first = await start();
    await first.lists.get('stored').create();
    await first.lists.close();
    const { sender, lists } = await start({ host: false });
    await sender.create(autocommit(admin), '1', [1]);
    await sender.send(autocommit(admin), '1', add(2));
    const events = { ADD: ({ item }: { item: number }) => add(100 * item) };
    const next = { version: 2, migrate: { 1: { events, input: ([item = 0]: number[]) => [100 * item] } } };
    await send(`'list', '1', '{"type": "ADD", "item": 3}'`);
    await expect(checkUpgrade(machine, machine, { ...next, entities: lists } as never)).rejects.toThrow(
      'cannot be migrated from version unknown',
    );
    const { itemsOf, kept } = await start(next as never);
    await delivered();
    expect(await itemsOf('1')).toEqual([100, 200]);
    expect(await kept()).toMatchObject([{ event: add(3), version: null }]);
  });

  it('is part of an export, which only PostgreSQL imports', async () => {
    const { sender, system, store } = await start({ host: false });
    const large = 'x'.repeat(900_000);
    for (const id of ['1', '2', '3', '4'])
      for (const item of [1, large, 2]) await sender.send(autocommit(admin), id, add(item), { input: [] });
    const to = new PassThrough();
    const [bytes] = await Promise.all([buffer(to), exportEntities({ system, store, to })]);
    const other = await createSystem({ node: 'b', storage: createMemoryStorage() });
    onTestFinished(() => other.shutdown());
    const importInto = (options: object) => importEntities({ system: other, from: Readable.from([bytes]), ...options });
    await expect(importInto({})).rejects.toMatchObject({ code: 'ENTITY_UNSUPPORTED' });
    await expect(importInto({ store })).rejects.toMatchObject({ code: 'ENTITY_STORE_NOT_EMPTY' });
    const copy = postgresStore(admin, { schema: 'copy' });
    await importInto({ store: copy });
    const { itemsOf } = await start({ store: copy });
    await expect.poll(() => rowCountOf('SELECT FROM copy.entity_inbox'), SLOWLY).toBe(0);
    for (const id of ['1', '2', '3', '4']) expect(await itemsOf(id)).toEqual([1, large, 2]);
  });

  it('fails its statement if it is invalid or too large', async () => {
    const { sender } = await start({ host: false });
    for (const [args, message] of [
      [`'lists', '1', '{"type": "END"}'`, 'no entities "lists"'],
      [`'list', NULL, '{"type": "END"}'`, 'Invalid id'],
      [`'list', '1', NULL`, 'Invalid event'],
      [`'list', '1', '{"type": "xstate.stop"}'`, 'Invalid event'],
      [`'list', '1', '{"type": "END"}', key => ''`, 'Invalid key'],
      [`'list', '1', '{"type": "ADD", "item": [{"id": 9007199254740993}]}'`, 'send it as text'],
      [`'list', '1', jsonb_build_object('type', 'ADD', 'item', repeat('x', 500000))`, 'ENTITY_TOO_LARGE'],
    ] as const)
      await expect(send(args)).rejects.toThrow(message);
    expect(() => sender.send(autocommit(admin), '1', add('x'.repeat(1e6)))).toThrow(
      expect.objectContaining({ code: 'ENTITY_TOO_LARGE' }),
    );
    await delivered();
  });

  it("comes from the manual's statements, with the manual's grants", async () => {
    const manual = readFileSync(new URL('../../docs/reference/entities-sql.md', import.meta.url), 'utf8');
    const [calls, grants] = Array.from(manual.matchAll(/```sql\n(.*?)```/gs), ([, text]) => text);
    const order = setup({}).createMachine({ initial: 'open', states: { open: { on: { PAY: 'paid' } }, paid: {} } });
    const { lists } = await start({ name: 'order', machine: order as never });
    await admin.query(`CREATE ROLE webhook; ${grants} SET LOCAL ROLE webhook; ${calls}`);
    await delivered();
    expect((await lists.get('17').getSnapshot())?.value).toBe('paid');
  });

  it.for(['entity_send', 'entity_create'])('is logged with a repair if every role may call %s', async (name) => {
    await start({ host: false });
    await admin.query(`CREATE ROLE ${name}; GRANT USAGE ON SCHEMA synod TO ${name};
      GRANT EXECUTE ON FUNCTION synod.${name} TO PUBLIC`);
    const { logs, sender } = await start();
    await expect.poll(() => logs, SLOWLY).toMatchObject([{ level: 'error', code: 'POSTGRES_PUBLIC_SEND' }]);
    await admin.query(String(/REVOKE .*/.exec(String(logs[0]?.text))));
    const pool = postgresPool(server.url, { options: `-c role=${name}` }).on('error', () => {});
    await expect(sender.create(autocommit(pool), '1')).rejects.toThrow('permission denied');
    await expect(sender.send(autocommit(pool), '1', add(0))).rejects.toThrow('permission denied');
  });

  it('refuses a pool, whose statement would be outside the transaction', async () => {
    const { sender } = await start();
    expect(() => sender.send(postgresPool(server.url), '1', add(0))).toThrow('not a pool');
  });

  it('needs a grant, which allows nothing else', async () => {
    await admin.query('CREATE ROLE sender; ALTER DEFAULT PRIVILEGES GRANT EXECUTE ON FUNCTIONS TO sender');
    const { sender, itemsOf } = await start();
    await admin.query('GRANT USAGE ON SCHEMA synod TO sender');
    const pool = postgresPool(server.url, { options: '-c role=sender' }).on('error', () => {});
    await expect(sender.create(autocommit(pool), '1')).rejects.toThrow('permission denied');
    await expect(sender.send(autocommit(pool), '1', add(0))).rejects.toThrow('permission denied');
    await admin.query('GRANT EXECUTE ON FUNCTION synod.entity_send TO sender');
    await sender.send(autocommit(pool), '1', add(1), { input: [] });
    for (const source of [
      'entities',
      'entities_view',
      'entity_inbox',
      `entity_waiting('list', '["1"]')`,
      `entity_delivered('list', '[]')`,
    ])
      await expect(pool.query(`SELECT * FROM synod.${source}`)).rejects.toThrow('permission denied');
    await delivered();
    expect(await itemsOf('1')).toEqual([1]);
  });
});
