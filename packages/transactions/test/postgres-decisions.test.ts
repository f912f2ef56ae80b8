/** @module-tag slow */

import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import pg from 'pg';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { DecisionStore, NewRecord } from '../src/decisions.ts';
import { outsideTransaction, postgresDecisions, postgresResource, transactions } from '../src/index.ts';
import type { TransactionsOptions } from '../src/types.ts';
import { ADD, sharedDatabase } from './postgres-support.ts';

const PATIENT = { timeout: 20_000 };
const HOUR_MS = 3_600_000;
const ODD_TEXTS = ["it's; --", '\\', "\\'", '"{a,b}"', '$$ $1', 'NULL', ' ', 'é', 'e\u0301', '😀\n', '字'.repeat(256)];

const range = (length: number) => Array.from({ length }, (_, index) => index);
const never = () => new Promise(() => {});

const record = (id: string, key?: string, leaseMs = HOUR_MS): NewRecord => ({
  id,
  key,
  leaseMs,
  resources: ['a', 'b'],
  operations: Buffer.from(range(256)),
});

interface NodeOptions extends Pick<TransactionsOptions, 'protocol' | 'keyTtlMs' | 'prepareTimeoutMs'> {
  readonly isShared?: boolean;
  readonly nodes?: MemoryNodes;
  readonly pool?: pg.Pool;
  /** The name of the resource that runs its operation as SQL. */
  readonly name?: string;
  /** The vote of a second resource, which prepares last. */
  readonly vote?: (id: string, operation: string) => unknown;
  /** Replaces `commit` of the first resource. */
  readonly commit?: (id: string) => unknown;
  /** Replaces `prepared` of the first resource. */
  readonly prepared?: () => Promise<string[]>;
}

describe.skipIf(lacksPostgres)('decisions and keys in PostgreSQL', { tags: ['exhaustive'], timeout: 60_000 }, () => {
  const db = sharedDatabase();
  const gids = () => db.sql('SELECT gid FROM pg_prepared_xacts');
  const poolWith = (options = '') => postgresPool(db.server.url, { options });
  beforeEach(async () => void (await db.sql('DROP SCHEMA IF EXISTS synod_transactions CASCADE')));

  async function openStore(pool = poolWith(), schema?: string) {
    const store = postgresDecisions(pool, { schema }) as DecisionStore;
    await store.open('store');
    return store;
  }

  /** Starts a node. Unless `nodes` is given, it has a new storage and no peers. */
  async function start({ prepared, ...options }: NodeOptions = {}) {
    const { isShared, nodes = new MemoryNodes({}), pool = poolWith(), name = 'sql', vote, commit, ...rest } = options;
    const logged: unknown[] = [];
    const system = await nodes.start('a', { log: ({ code }) => void logged.push(code) });
    onTestFinished(() => system.kill());
    const sql = postgresResource<string>(pool, (client, text) => client.query(text).then(() => true));
    const tx = await transactions({
      system,
      resources: {
        [name]: { ...sql, commit: commit ?? sql.commit, prepared: prepared ?? sql.prepared },
        vote: { prepare: vote ?? (() => true), commit() {}, abort() {} },
      },
      decisions: isShared ? postgresDecisions(pool) : undefined,
      prepareTimeoutMs: 20_000,
      ...rest,
    });
    return { tx, nodes, logged, add: (key: string) => tx.run({ [`${name}@a`]: ADD, 'vote@a': key }, { key }) };
  }

  describe('the store', () => {
    it('gives one identity to instances that start at once, even if their sessions are serializable', async () => {
      const pools = range(5).map(() => poolWith('-c default_transaction_isolation=serializable'));
      const opening = pools.map((pool, index) => (postgresDecisions(pool) as DecisionStore).open(`t${index}`));
      const identities = new Set(await Promise.all(opening));
      expect(identities.size).toBe(1);
      expect(await db.sql('SELECT identity FROM synod_transactions.decision_store')).toEqual([...identities]);
    });

    it('refuses a later format', async () => {
      await openStore();
      await db.sql('UPDATE synod_transactions.decision_store SET format = 2');
      await expect(openStore()).rejects.toMatchObject({ code: 'STORAGE_VERSION' });
    });

    it('keeps the keys of two schemas apart', async () => {
      const one = await openStore();
      const other = await openStore(poolWith(), 'Other-app');
      await one.begin(record('1', 'key'));
      expect(await other.begin(record('2', 'key'))).toMatchObject({ id: '2' });
      expect(() => postgresDecisions(poolWith(), { schema: 'a"b' })).toThrow(/Invalid option schema/);
    });

    it('keeps the first decision and its reason', async () => {
      const store = await openStore();
      await store.begin(record('1'));
      const first = { id: '1', decision: 'abort', reason: 'first' } as const;
      const contradict = () => store.update({ id: '1', decision: 'commit', reason: 'second' });
      expect(await Promise.all([store.update(first), contradict()])).toMatchObject([first, first]);
      expect(await contradict()).toMatchObject(first);
      expect(await store.update({ id: 'unknown', decision: 'commit' })).toBeUndefined();
    });

    it('gives the same decision to instances that decide at once', async () => {
      const one = await openStore();
      const other = await openStore();
      const ids = range(50).map(String);
      await Promise.all(ids.map((id) => one.begin(record(id))));
      const [commits, aborts] = await Promise.all([
        Promise.all(ids.map((id) => one.update({ id, decision: 'commit' }))),
        Promise.all(ids.toReversed().map((id) => other.update({ id, decision: 'abort' }))),
      ]);
      expect(aborts.toReversed()).toEqual(commits);
      const stored = await db.sql('SELECT decision FROM synod_transactions.decisions ORDER BY id::int');
      expect(commits.map((each) => each?.decision)).toEqual(stored);
    });

    // The hashes of the keys decide the order of the locks, so both orders are tried.
    it.for([
      ['x', 'y'],
      ['y', 'x'],
    ])('does not deadlock when two batches have the old key %s and the new key %s', async ([old, fresh]) => {
      const one = await openStore();
      const other = await openStore();
      await one.begin(record('1', old));
      const gate = new pg.Client(db.server.url);
      await gate.connect();
      onTestFinished(() => gate.end());
      await gate.query('BEGIN; SELECT FROM synod_transactions.decisions FOR UPDATE');
      const waiters = async () => (await db.sql('SELECT pid FROM pg_locks WHERE NOT granted')).length;
      const first = [one.update({ id: '1', decision: 'commit' }), one.begin(record('2', fresh))];
      await expect.poll(waiters, PATIENT).toBe(1);
      const second = [other.begin(record('3', old)), other.begin(record('4', fresh))];
      await expect.poll(waiters, PATIENT).toBeGreaterThan(1);
      await gate.query('COMMIT');
      const ids = (await Promise.all([...first, ...second])).map((each) => each?.id);
      expect(ids).toEqual(['1', expect.stringMatching(/^[24]$/), '1', ids[1]]);
    });

    it('gives an overdue record to one instance, with its operations', async () => {
      const one = await openStore();
      const other = await openStore();
      for (const id of ['overdue', 'own', 'renewed']) await one.begin(record(id, id, 0));
      await one.begin(record('leased'));
      await one.update({ id: 'renewed', leaseMs: HOUR_MS });
      const taken = await Promise.all([one, other].map((store) => store.takeOverdue(['own'], HOUR_MS)));
      expect(taken.flat()).toEqual([{ id: 'overdue', resources: ['a', 'b'], isFinished: false }]);
      expect(await other.operationsOf('overdue')).toEqual(Buffer.from(range(256)));
    });

    it('erases only finished records that have expired, and frees their keys', async () => {
      const store = await openStore();
      for (const id of ['expired', 'kept', 'open']) await store.begin(record(id, id, 0));
      await store.update({ id: 'expired', decision: 'commit', keepMs: 0 });
      await store.update({ id: 'kept', decision: 'commit', keepMs: Number.MAX_SAFE_INTEGER });
      await store.update({ id: 'kept', leaseMs: 0 });
      await store.update({ id: 'open', decision: 'commit' });
      expect(await store.takeOverdue([], 0)).toMatchObject([{ id: 'open', decision: 'commit' }]);
      expect(await db.sql('SELECT id FROM synod_transactions.decisions ORDER BY id')).toEqual(['kept', 'open']);
      expect(await store.operationsOf('expired')).toBeUndefined();
      expect(await store.begin(record('new', 'expired'))).toMatchObject({ id: 'new', decision: undefined });
    });
  });

  describe('instances with shared decisions', () => {
    const startTwo = (options = (): NodeOptions => ({})) =>
      Promise.all([start({ isShared: true, ...options() }), start({ isShared: true, ...options() })]);

    it('apply simultaneous and repeated keys once', async () => {
      const [one, other] = await startTwo();
      for (const key of 'abcde') {
        const [first, ...rest] = await Promise.all([one.add(key), other.add(key), one.add(key)]);
        expect([...rest, await other.add(key)]).toEqual([first, first, first]);
        expect(await other.tx.status(first.id)).toBe('commit');
      }
      const refusal = { code: 'KEY_REUSED', definite: false, details: { outcome: await one.add('a') } };
      await expect(other.tx.run({ sql: ADD, vote: 'other' }, { key: 'a' })).rejects.toMatchObject(refusal);
      await expect(one.tx.run({ sql: ADD }, { key: 'a' })).rejects.toMatchObject({ code: 'TRANSACTION_KEY_TAKEN' });
      expect(await db.cents()).toBe(5);
      expect([...one.logged, ...other.logged]).toEqual([]);
    });

    it('wait at shutdown for a resource that fails for a while', async () => {
      // With their pauses, six failures take longer than half of `prepareTimeoutMs`.
      let failures = 6;
      const commit = async () => {
        if (failures-- > 0) throw new Error('the database restarts');
        await db.sql(`COMMIT PREPARED '${await gids()}'`);
      };
      const { add, nodes } = await start({ isShared: true, commit, prepareTimeoutMs: 4_000 });
      add('key').catch(() => {});
      await expect.poll(() => failures, PATIENT).toBeLessThan(6);
      await nodes.shutdown();
      expect([await gids(), await db.cents()]).toEqual([[], 1]);
    });

    it.for([
      ['', {}],
      [', although it cannot list them', { prepared: () => Promise.reject(new Error('the database restarts')) }],
    ] as const)('finish the transactions of a dead instance before the last one shuts down%s', async ([, options]) => {
      const dead = await start({ isShared: true, vote: never, prepareTimeoutMs: 4_000 });
      const last = await start({ isShared: true, ...options });
      dead.add('key').catch(() => {});
      await expect.poll(gids, PATIENT).toHaveLength(1);
      await dead.nodes.kill('a');
      await last.nodes.shutdown();
      const logged = last.logged.filter((code) => !('prepared' in options) || code !== 'TRANSACTION_RESOURCE_FAILED');
      expect([await gids(), logged]).toEqual([[], ['TRANSACTION_TAKEN_OVER']]);
    });

    it('give work its first operation when they call it again', async () => {
      const holder = await poolWith().connect();
      onTestFinished(() => holder.release(true));
      await holder.query(`BEGIN; ${ADD}`);
      const pool = postgresPool(db.server.url, { max: 1 });
      const seen = [] as number[];
      const resource = postgresResource<{ cents: number }>(pool, async (client, change) => {
        seen.push(change.cents++);
        await client.query('TABLE accounts');
        await client.query(ADD);
        return false;
      });
      const vote = resource.prepare('1', { cents: 1 }, { owner: 'bank', signal: new AbortController().signal });
      await db.waits('transactionid');
      await pool.query('SELECT');
      await holder.query('COMMIT');
      expect([await vote, seen]).toEqual([false, [1, 1]]);
    });

    it.for(['on', 'off'])('keep odd keys and reasons, with standard_conforming_strings %s', async (setting) => {
      const [one, other] = await startTwo(() => ({
        pool: poolWith(`-c standard_conforming_strings=${setting}`),
        vote: (_id, key) => Promise.reject(new Error(`${key}\0`)),
      }));
      for (const key of ODD_TEXTS) {
        const first = await one.add(key);
        expect(first.reason).toBe(`vote failed to prepare: ${key}\0`);
        expect(await other.add(key)).toEqual(first);
        expect(await other.tx.status(key)).toBeUndefined();
      }
    });
  });

  describe('nodes with their own storages', () => {
    it('refuse a key that the other has applied, each time', async () => {
      const one = await start();
      const other = await start({ name: 'renamed' });
      for (const key of ODD_TEXTS) {
        const { id } = await one.add(key);
        const taken = { code: 'TRANSACTION_KEY_TAKEN', definite: false, details: { id } };
        await expect(other.add(key)).rejects.toMatchObject(taken);
        await expect(other.add(key)).rejects.toMatchObject(taken);
        expect(await one.add(key)).toMatchObject({ id, decision: 'commit' });
      }
      expect(await db.cents()).toBe(ODD_TEXTS.length);
    });

    it.for(['two-phase', 'three-phase'] as const)('apply a simultaneous key once, with %s commit', async (protocol) => {
      const nodes = await Promise.all(range(3).map(() => start({ protocol })));
      const results = await Promise.allSettled(nodes.map(({ add }) => add('key')));
      const answers = results.map((each) => (each.status === 'fulfilled' ? each.value.decision : each.reason.code));
      expect(answers.sort()).toEqual(['TRANSACTION_KEY_TAKEN', 'TRANSACTION_KEY_TAKEN', 'commit']);
      expect(await db.cents()).toBe(1);
    });

    it('bind a key for a later resource while the first still works, and refuse one that it has had', async () => {
      await db.sql('CREATE SCHEMA IF NOT EXISTS later');
      const pool = poolWith('-c search_path=later,public');
      const { id } = await (await start({ pool })).add('taken');
      const system = await new MemoryNodes({}).start('a', {});
      onTestFinished(() => system.kill());
      const bound = () =>
        outsideTransaction(() => db.sql("SELECT id FROM synod_transactions.keys WHERE key LIKE '%later'"));
      const resources = {
        first: postgresResource(poolWith(), async () => void (await expect.poll(bound, PATIENT).toHaveLength(2))),
        second: postgresResource(pool, (client) => client.query(ADD).then(() => true)),
      };
      const tx = await transactions({ system, resources, prepareTimeoutMs: 30_000 });
      const run = (key: string) => tx.run({ 'first@a': 0, 'second@a': 0 }, { key });
      expect(await run('free')).toMatchObject({ decision: 'commit' });
      await expect(run('taken')).rejects.toMatchObject({ code: 'TRANSACTION_KEY_TAKEN', details: { id } });
      expect([await db.cents(), await gids()]).toEqual([2, []]);
    });

    it('hand their keys to shared decisions, also those that the database does not know', async () => {
      const { nodes, add } = await start();
      const first = await add('key');
      const early = await start({ isShared: true });
      await expect(early.add('key')).rejects.toMatchObject({ code: 'TRANSACTION_KEY_TAKEN' });
      await early.nodes.shutdown();
      await nodes.system('a').shutdown();
      await db.sql('TRUNCATE synod_transactions.keys');
      await start({ nodes, isShared: true });
      expect(await (await start({ isShared: true })).add('key')).toEqual(first);
      expect(await db.cents()).toBe(1);
    });

    it('bind an expired key again, and erase the other expired keys', async () => {
      const brief = await start({ keyTtlMs: 0 });
      const other = await start({ keyTtlMs: Number.MAX_SAFE_INTEGER });
      for (const key of 'abc') await brief.add(key);
      const { id } = await other.add('a');
      expect(await db.sql('SELECT id FROM synod_transactions.keys')).toEqual([id]);
      await expect((await start()).add('a')).rejects.toMatchObject({ details: { id } });
      expect(await db.cents()).toBe(4);
    });

    it('refuse a key from before the change to shared decisions', async () => {
      const { id } = await (await start()).add('key');
      await expect((await start({ isShared: true })).add('key')).rejects.toMatchObject({ details: { id } });
      expect(await db.cents()).toBe(1);
    });
  });

  describe('a role without the right to create', () => {
    const startClerk = (isShared: boolean) => start({ isShared, pool: poolWith('-c role=clerk') });
    beforeEach(async () => void (await db.sql('DROP ROLE IF EXISTS clerk; CREATE ROLE clerk')));

    it('commits, and warns once that keys are not checked', async () => {
      const { add, logged } = await startClerk(false);
      for (const key of 'aba') await add(key);
      expect([await db.cents(), logged]).toEqual([2, ['POSTGRES_KEYS_UNCHECKED']]);
    });

    it('cannot start with shared decisions until it may use their tables', async () => {
      await expect(startClerk(true)).rejects.toThrow(/permission denied/);
      await (await start({ isShared: true })).add('a');
      await db.sql(`GRANT USAGE ON SCHEMA synod_transactions TO clerk;
        GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA synod_transactions TO clerk`);
      const { add, logged } = await startClerk(true);
      for (const key of 'ab') await add(key);
      expect([await db.cents(), logged]).toEqual([2, []]);
    });
  });

  describe.for<[string, NodeOptions]>([
    ['two-phase commit', { protocol: 'two-phase' }],
    ['three-phase commit', { protocol: 'three-phase' }],
    ['shared decisions', { isShared: true }],
  ])('a prepared transaction under %s', ([, mode]) => {
    const OUTCOMES = [
      { decision: 'commit', opposite: 'abort', cents: 1 },
      { decision: 'abort', opposite: 'commit', cents: 0 },
    ] as const;
    const NOT_RESOLVED = { code: 'TRANSACTION_NOT_RESOLVED' };

    /** Kills a node whose first resource is prepared: after the decision to commit, or before any decision. */
    async function leavePrepared(decision: string) {
      let id = '';
      const stall = (stalled: string) => {
        id = stalled;
        return never();
      };
      const { add, nodes } = await start({ ...mode, [decision === 'commit' ? 'commit' : 'vote']: stall });
      add('key').catch(() => {});
      await expect.poll(() => id, PATIENT).not.toBe('');
      await nodes.kill('a');
      expect(await gids()).toEqual([expect.stringContaining(id)]);
      return { id, nodes };
    }

    it.for(OUTCOMES)('is listed after its record is lost, until resolve says $decision', async (outcome) => {
      const { id } = await leavePrepared(outcome.decision);
      if (mode.isShared) await db.sql('DROP SCHEMA synod_transactions CASCADE');
      const { tx, logged } = await start({ ...mode, prepareTimeoutMs: 200 });
      await expect.poll(tx.inDoubt, PATIENT).toMatchObject([{ id, resource: 'sql', state: 'orphaned', blocked: true }]);
      expect(logged).toContain('TRANSACTION_ORPHANED');
      expect(await tx.status(id)).toBeUndefined();
      await tx.resolve(id, outcome.decision);
      expect([await gids(), await db.cents()]).toEqual([[], outcome.cents]);
      await expect.poll(tx.inDoubt, PATIENT).toEqual([]);
      await expect(tx.resolve(id, outcome.opposite)).rejects.toMatchObject(NOT_RESOLVED);
    });

    it.for(OUTCOMES)('ends with $decision after its resource is renamed', async ({ decision, opposite, cents }) => {
      const { id, nodes } = await leavePrepared(decision);
      if (mode.isShared) await db.sql('UPDATE synod_transactions.decisions SET due = now()');
      const { tx } = await start({ ...mode, nodes, name: 'renamed', prepareTimeoutMs: 200 });
      await expect.poll(gids, PATIENT).toEqual([]);
      await expect.poll(tx.inDoubt, PATIENT).toEqual([]);
      expect([await tx.status(id), await db.cents()]).toEqual([decision, cents]);
      await expect(tx.resolve(id, opposite)).rejects.toMatchObject(NOT_RESOLVED);
    });
  });
});
