/** @module-tag slow */

import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { createSystem } from '@synod/runtime';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import {
  lacksPgbouncer,
  lacksPostgres,
  type PostgresServer,
  postgresPool,
  startPgbouncer,
  startPostgresServer,
} from '@synod/test-support/postgres';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromCallback } from 'xstate';
import { type EntitiesOptions, type Entity, entities, fromSql, outsideTransaction, progressOf } from '../src/index.ts';
import { stateOfRow } from '../src/row/state.ts';
import { type PostgresPool, postgresStore } from '../src/stores/postgres/index.ts';
import { range } from './instances.ts';

type Work = (args: { client: pg.PoolClient; signal: AbortSignal }) => Promise<unknown>;

const ADD = 'INSERT INTO ledger DEFAULT VALUES';
const add: Work = ({ client }) => client.query(ADD).then(() => new Date(7));
const addQuietly: Work = (args) => add(args).catch(() => {});

const DISCONNECT = 'SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(600)';
const disconnectWhileIdle: Work = async ({ client }) => {
  const lost = new Promise((resolve) => client.once('error', resolve));
  await client.query('SET LOCAL idle_in_transaction_session_timeout = 20');
  await lost;
};

let server: PostgresServer;
let admin: pg.Pool;
let kinds = 0;

const count = async (from = 'ledger') => Number((await admin.query(`SELECT count(*) FROM ${from}`)).rows[0].count);
const until = <T>(check: () => T) => vi.waitFor(check, { timeout: 20_000, interval: 10 });
const never = () => new Promise(() => {});

function gate() {
  let open = () => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { open, opened };
}

function jobOf(work: Work, { id = 'charge', beside = [] as object[], paid = () => {} } = {}) {
  const keep = assign(({ event }) => ({ output: event.output, error: event.error?.code ?? event.error?.message }));
  const charge = {
    id,
    src: 'charge',
    onDone: { target: 'paid', actions: [keep, paid] },
    onError: { target: 'failed', actions: keep },
  };
  const charging = { invoke: [...beside, charge], on: { CANCEL: 'cancelled' }, after: { 3600000: 'cancelled' } };
  const states = { charging, paid: {}, failed: {}, cancelled: {} };
  return createMachine({ initial: 'charging', states } as never, { actors: { charge: fromSql(work) } });
}

async function host(machine: AnyStateMachine, pool: PostgresPool, options: Partial<EntitiesOptions> = {}) {
  const nodes = new MemoryNodes({});
  const logs = [] as string[];
  const system = await nodes.start('a', { log: ({ code }) => void logs.push(code) });
  onTestFinished(() => nodes.shutdown());
  const store = postgresStore(pool);
  const jobs = await entities({ system, name: `job${kinds}`, machine, store, shards: 1, handOverMs: 0, ...options });
  const crash = async () => {
    await nodes.kill('a');
    await admin.query(`DELETE FROM synod.entity_members; UPDATE synod.entity_sets SET owners = '{NULL}'`);
  };
  return { jobs, job: jobs.get('1'), logs, crash };
}

const outcomeOf = (job: Entity) =>
  until(async () => {
    const snapshot = await job.getSnapshot();
    expect(snapshot?.value).not.toBe('charging');
    return { value: snapshot?.value, ...snapshot?.context };
  });

async function run(work: Work, url = server.url, options?: Partial<EntitiesOptions>) {
  const { job } = await host(jobOf(work), postgresPool(url), options);
  await job.create(undefined);
  return outcomeOf(job);
}

/** A pool whose first commit of the app's SQL goes through `intercept`. */
function interceptingPool(url: string, intercept: (send: () => Promise<unknown>) => Promise<unknown>) {
  let commits = 0;
  return postgresPool(url).on('connect', (client) => {
    const query = client.query.bind(client);
    client.query = ((config: pg.QueryConfig, values: []) =>
      config.text?.startsWith('SET CONSTRAINTS') && ++commits === 1
        ? intercept(() => query(config))
        : query(config, values)) as never;
  });
}

async function crashAfterCommit(machine: AnyStateMachine): Promise<void> {
  const committed = gate();
  const crashed = gate();
  const pool = interceptingPool(server.url, (send) =>
    send()
      .finally(committed.open)
      .finally(() => crashed.opened),
  );
  const { job, crash } = await host(machine, pool);
  await job.create(undefined);
  await committed.opened;
  await crash();
  crashed.open();
}

async function storedRow() {
  const text = `SELECT data FROM synod.entities e JOIN synod.entity_sets s ON s.id = set_id WHERE name = $1`;
  return stateOfRow((await admin.query(text, [`job${kinds}`])).rows[0], '');
}

const PAID = { value: 'paid', output: new Date(7) };
const LOST = { value: 'failed', error: 'POSTGRES_CONNECTION_LOST' };

describe.skipIf(lacksPostgres)('fromSql', { timeout: 30_000 }, () => {
  beforeAll(async () => {
    server = await startPostgresServer({ settings: { fsync: 'off' } });
    admin = new pg.Pool({ connectionString: server.url });
    await admin.query(`CREATE TABLE ledger (n integer UNIQUE DEFERRABLE INITIALLY DEFERRED);
      CREATE ROLE clerk; GRANT ALL ON ledger TO clerk`);
  }, 60_000);
  afterAll(() => admin.end().then(server.close));
  beforeEach(async () => {
    kinds++;
    await admin.query('DELETE FROM ledger');
  });

  test('logs and records a failed call, but not a transaction that is repeated', async () => {
    let tries = 0;
    const work: Work = ({ client }) =>
      client.query(tries++ === 0 ? 'DO $$ BEGIN RAISE serialization_failure; END $$' : 'SELECT 1 / 0');
    const { job, logs } = await host(jobOf(work), postgresPool(server.url), { historyMs: 1e9 });
    await job.create(undefined);
    await outcomeOf(job);
    const calls = [];
    for await (const record of job.history()) calls.push(...(record.calls ?? []));
    expect(calls).toEqual([{ id: 'charge', actor: 'charge', failures: 1, error: 'division by zero' }]);
    expect(logs).toEqual(['ENTITY_PROMISE_FAILED']);
  });

  test('reports progress, which starts empty when the transaction is repeated', async () => {
    const gates = [gate(), gate()];
    let tries = 0;
    const work: Work = async ({ client, signal }) => {
      progressOf(signal).append(`try ${tries}`);
      await gates[tries++]?.opened;
      if (tries === 1) await client.query('DO $$ BEGIN RAISE serialization_failure; END $$');
    };
    const { job } = await host(jobOf(work), postgresPool(server.url));
    await job.create(undefined);
    const texts: (string | undefined)[] = [];
    const subscription = job.progress$.subscribe(({ charge }) => texts.push(charge?.text));
    for (const [index, text] of ['try 0', 'try 1', undefined].entries()) {
      await until(() => expect(texts.at(-1)).toBe(text));
      gates[index]?.open();
    }
    subscription.unsubscribe();
  });

  test.for(['its client', 'a pool', 'a pool, and catches the error'])('a function that uses %s', async (way) => {
    const work: Work = async ({ client }) => {
      await client.query('SELECT 1');
      await jobs.get('other').getSnapshot();
      const adding = (way === 'its client' ? client : admin).query(ADD);
      await (way.endsWith('error') ? adding.catch(() => {}) : adding);
    };
    const { jobs, job } = await host(jobOf(work), postgresPool(server.url));
    await job.create(undefined);
    const { value, error } = await outcomeOf(job);
    const expected = way === 'its client' ? ['paid', undefined, 1] : ['failed', 'POSTGRES_WORK_OUTSIDE', 0];
    expect([value, error, await count()]).toEqual(expected);
  });

  test('a function fails whose query on a pool starts just after its return', async () => {
    const work: Work = async () => void setImmediate(() => admin.query(ADD).catch(() => {}));
    expect([await run(work), await count()]).toEqual([{ value: 'failed', error: 'POSTGRES_WORK_OUTSIDE' }, 0]);
  });

  test('a write of outsideTransaction outlasts the rollback', async () => {
    const work: Work = async (args) => {
      await add(args);
      await outsideTransaction(() => admin.query(ADD));
      throw new Error('declined');
    };
    expect([await run(work), await count()]).toEqual([{ value: 'failed', error: 'declined' }, 1]);
  });

  test.for(['paid', 'failed'])('what a function has started may use a pool once its entity is %s', async (value) => {
    const ended = gate();
    let later: Promise<unknown> | undefined;
    const work: Work = async () => {
      later = ended.opened.then(() => admin.query(ADD));
      if (value === 'failed') throw new Error('declined');
    };
    expect(await run(work)).toMatchObject({ value });
    ended.open();
    await later;
    expect(await count()).toBe(1);
  });

  describe.for(lacksPgbouncer ? ['directly'] : ['directly', 'behind PgBouncer'])('%s', (way) => {
    const connect = async () => (way === 'directly' ? server.url : startPgbouncer(server));

    test('commits the SQL, and keeps no result', async () => {
      expect(await run(add, await connect(), { historyMs: 60_000 })).toEqual(PAID);
      expect(await count()).toBe(1);
      expect(await storedRow()).toMatchObject({ runs: undefined });
    });

    test.for([false, true])('sends the commit with its values, and leaves pipeline: %s', async (pipeline) => {
      const pool = postgresPool(await connect(), { pipeline } as pg.PoolConfig);
      const writes: string[] = [];
      const clients: unknown[] = [];
      pool.on('connect', (client) => {
        const { stream } = (client as unknown as pg.Client).connection;
        const writev = stream._writev as NonNullable<typeof stream._writev>;
        stream._writev = (chunks, done) => {
          writes.push(chunks.map(({ chunk }) => chunk).join(''));
          writev.call(stream, chunks, done);
        };
        clients.push(client);
      });
      const { job } = await host(jobOf(add), pool);
      await job.create(undefined);
      expect(await outcomeOf(job)).toEqual(PAID);
      expect(writes.filter((text) => /set_config\('synod\.write'.*entity_commit_staged/s.test(text))).toHaveLength(1);
      expect(clients).toMatchObject(clients.map(() => ({ pipeline })));
    });

    test('commits after a query that the function has submitted itself', async () => {
      const work: Work = ({ client }) => once(client.query(new pg.Query(ADD)), 'end').then(() => new Date(7));
      expect([await run(work, await connect()), await count()]).toEqual([PAID, 1]);
    });

    test('commits nothing in a transaction that is not its own', async () => {
      const pool = postgresPool(await connect());
      const clients: pg.Client[] = [];
      pool.on('connect', (client) => clients.push(client as unknown as pg.Client));
      const work: Work = async ({ client }) => {
        const unguarded = clients.find(({ connection }) => connection === (client as unknown as pg.Client).connection);
        await unguarded?.query('ROLLBACK');
        await unguarded?.query(`BEGIN; ${ADD}`);
      };
      const { job } = await host(jobOf(work), pool);
      await job.create(undefined);
      expect([await outcomeOf(job), await count()]).toEqual([{ value: 'failed', error: 'POSTGRES_WORK_INVALID' }, 0]);
    });

    test.for(['event', 'deletion'])('an early %s rolls back, and ends the statement', async (cause) => {
      const work: Work = ({ client }) => client.query(`${ADD}; SELECT pg_sleep(600)`);
      const { job } = await host(jobOf(work), postgresPool(await connect()));
      const sleeping = () => count(`pg_stat_activity WHERE wait_event = 'PgSleep'`);
      await job.create(undefined);
      await until(async () => expect(await sleeping()).toBe(1));
      await (cause === 'event' ? job.send({ type: 'CANCEL' }) : job.delete());
      await until(async () => expect(await sleeping()).toBe(0));
      expect(await count()).toBe(0);
    });

    test.for(['answer', 'request'])('takes effect once if the %s of the commit is lost', async (lost) => {
      const work = vi.fn(add);
      const pool = interceptingPool(await connect(), async (send) => {
        if (lost === 'answer') await send();
        throw new Error('connection lost');
      });
      const { job } = await host(jobOf(work), pool);
      await job.create(undefined);
      expect(await outcomeOf(job)).toEqual(PAID);
      expect([await count(), work.mock.calls.length]).toEqual([1, lost === 'answer' ? 1 : 2]);
    });

    describe.for<[string, Work]>([
      ['in a statement', ({ client }) => client.query(DISCONNECT)],
      ['with further statements queued', ({ client }) => Promise.all([client.query(DISCONNECT), client.query(ADD)])],
      ['behind another error', ({ client }) => client.query(DISCONNECT).catch(() => Promise.reject(new Error('no')))],
      ['between statements', disconnectWhileIdle],
    ])('a connection that is lost %s', ([, lose]) => {
      const addAndLose: Work = (args) => add(args).then(() => lose(args));

      test('repeats the function', async () => {
        expect(await run(vi.fn(add).mockImplementationOnce(addAndLose), await connect())).toEqual(PAID);
        expect(await count()).toBe(1);
      });

      test('fails an attempt the fifth time', async () => {
        const work = vi.fn(addAndLose);
        const actors = { charge: { attempts: 2, backoffMs: 0 } };
        expect(await run(work, await connect(), { actors })).toEqual(LOST);
        expect([await count(), work.mock.calls.length]).toEqual([0, 10]);
      });
    });

    test.for(['real', 'wrapped', 'tiny'])('leaves the store a connection of a %s pool', async (kind) => {
      const go = gate();
      const work = vi.fn<Work>((args) => go.opened.then(() => add(args)));
      const pool = postgresPool(await connect(), { max: { wrapped: 2, tiny: 1 }[kind] ?? 10 });
      const wrapper = {
        totalCount: 0,
        connect: () => pool.connect(),
        on: pool.on.bind(pool),
        off: pool.off.bind(pool),
      };
      const { jobs } = await host(jobOf(work), kind === 'wrapped' ? wrapper : pool);
      const all = range(8).map((id) => jobs.get(`${id}`));
      for (const job of all) await job.create(undefined);
      await until(() => expect(work).toHaveBeenCalledTimes(kind !== 'real' ? 1 : way === 'directly' ? 5 : 2));
      await jobs.get('7').send({ type: 'CANCEL' });
      go.open();
      await Promise.all(all.map(outcomeOf));
      expect(await count()).toBe(7);
    });
  });

  test.for<[string, string, Work]>([
    ['throws', 'no', () => Promise.reject(new Error('no'))],
    ['ignores an error', 'POSTGRES_WORK_INVALID', ({ client }) => client.query('SELECT 1/0').catch(() => {})],
    ['commits', 'POSTGRES_WORK_INVALID', ({ client }) => client.query('SELECT 1; COMMIT').catch(() => {})],
    ['leaves a query running', 'POSTGRES_WORK_INVALID', async ({ client }) => void client.query(ADD)],
    ['queries after its return', 'POSTGRES_WORK_INVALID', async (args) => void setImmediate(addQuietly, args)],
    ['breaks a deferred constraint', '23505', ({ client }) => client.query('INSERT INTO ledger VALUES (1), (1)')],
    ['omits a parameter', '08P01', ({ client }) => client.query('SELECT $1::text, $2::text', ['a'])],
    ['returns a function', 'NOT_SERIALISABLE', async () => ({ call() {} })],
    ['returns too much', 'ENTITY_TOO_LARGE', async () => 'x'.repeat(1_000_000)],
  ])('rolls back if the function %s', async ([, error, work]) => {
    expect(await run((args) => add(args).then(() => work(args)))).toEqual({ value: 'failed', error });
    expect(await count()).toBe(0);
  });

  test.for(['answer', 'request'])('resolves a commit whose %s is the fifth loss', async (lost) => {
    const work = vi.fn<Work>(
      (args): ReturnType<Work> => (work.mock.calls.length < 5 ? args.client.query(DISCONNECT) : add(args)),
    );
    const pool = interceptingPool(server.url, async (send) => {
      if (lost === 'answer') await send();
      throw new Error('connection lost');
    });
    const { job } = await host(jobOf(work), pool);
    await job.create(undefined);
    expect(await outcomeOf(job)).toEqual(lost === 'answer' ? PAID : LOST);
    expect([await count(), work.mock.calls.length]).toEqual([lost === 'answer' ? 1 : 0, 5]);
  });

  test('counts no loss after which the database does not answer', async () => {
    const work = vi.fn<Work>(
      (args): ReturnType<Work> => (work.mock.calls.length <= 6 ? args.client.query(DISCONNECT) : add(args)),
    );
    const pool = postgresPool(server.url).on('connect', (client) => {
      const query = client.query.bind(client);
      client.query = ((config: pg.QueryConfig, values: []) =>
        config.text?.includes('SELECT to_json("synod".entity_is(')
          ? Promise.reject(new Error('connection refused'))
          : query(config, values)) as never;
    });
    const { job } = await host(jobOf(work), pool);
    await job.create(undefined);
    expect([await outcomeOf(job), await count()]).toEqual([PAID, 1]);
  });

  test('a timeout rolls back, and goes to the retry policy', async () => {
    const work = vi.fn<Work>((args) => add(args).then(never));
    const actors = { charge: { timeoutMs: 30, attempts: 2, backoffMs: 0 } };
    expect(await run(work, server.url, { actors })).toEqual({ value: 'failed', error: 'ENTITY_PROMISE_TIMEOUT' });
    expect(work.mock.calls.map(([{ signal }]) => signal.aborted)).toEqual([true, true]);
    expect(await count()).toBe(0);
  });

  test('allows savepoints, a role and release, but no late query', async () => {
    const work = vi.fn<Work>(async ({ client }) => {
      await client.query('SET LOCAL ROLE clerk; SAVEPOINT a; SELECT 1/0').catch(() => client.query('ROLLBACK TO a'));
      client.release();
      return client.query(ADD);
    });
    expect(await run(work)).toMatchObject({ value: 'paid', output: { rowCount: 1 } });
    await expect(work.mock.calls[0]?.[0].client.query(ADD)).rejects.toMatchObject({ code: 'POSTGRES_WORK_INVALID' });
    expect(await count()).toBe(1);
  });

  test.for(['deadlock_detected', 'serialization_failure'])('repeats after %s, also in another error', async (name) => {
    const fail: Work = ({ client }) =>
      client.query(`${ADD}; DO $$ BEGIN RAISE ${name}; END $$`).catch(() => Promise.reject(new Error('wrapped')));
    expect(await run(vi.fn(add).mockImplementationOnce(fail))).toEqual(PAID);
    expect(await count()).toBe(1);
  });

  test('a serializable transaction commits although its entity keeps taking steps', async () => {
    const work: Work = ({ client }) =>
      client.query(`SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; ${ADD}; SELECT pg_sleep(0.05)`);
    const { job } = await host(jobOf(work), postgresPool(server.url));
    let snapshot = await job.create(undefined);
    while (snapshot.value === 'charging') snapshot = await job.send({ type: 'OTHER' });
    expect([snapshot.value, await count()]).toEqual(['paid', 1]);
  });

  test.for(['event', 'deletion'])('the result precedes any %s during the commit', async (cause) => {
    const paid = vi.fn();
    const answered = gate();
    const pool = interceptingPool(server.url, (send) => {
      void (cause === 'event' ? job.send({ type: 'CANCEL' }) : job.delete()).then(answered.open);
      return count().then(send);
    });
    const { job, logs } = await host(jobOf(add, { paid }), pool);
    await job.create(undefined);
    await answered.opened;
    expect([paid.mock.calls.length, await count(), logs]).toEqual([1, 1, []]);
  });

  test('a result that stops another actor rolls that one back', async () => {
    const both = gate();
    let ready = 0;
    const work: Work = async (args) => {
      await add(args);
      if (++ready === 2) both.open();
      await both.opened;
    };
    const states = { on: { invoke: { src: fromSql(work), onDone: 'done' } }, done: { type: 'final' as const } };
    const beside = [{ src: createMachine({ initial: 'on', states }), onDone: 'paid' }];
    const { job } = await host(jobOf(work, { beside }), postgresPool(server.url));
    await job.create(undefined);
    expect(await outcomeOf(job)).toEqual({ value: 'paid' });
    await until(async () => expect(await count(`pg_stat_activity WHERE state = 'idle in transaction'`)).toBe(0));
    expect(await count()).toBe(1);
  });

  test('the result outlasts an action that throws', async () => {
    const fail = () => {
      throw new Error('no');
    };
    const work = vi.fn(add);
    const paid = vi.fn().mockImplementationOnce(fail).mockImplementationOnce(fail);
    const { job } = await host(jobOf(work, { paid }), postgresPool(server.url));
    await job.create(undefined);
    for (const calls of [1, 2]) {
      await until(async () => expect((await job.getSnapshot())?.status).toBe('parked'));
      expect(paid).toHaveBeenCalledTimes(calls);
      await job.resume();
    }
    await until(() => expect(paid).toHaveBeenCalledTimes(3));
    expect(await outcomeOf(job)).toEqual(PAID);
    expect([await count(), work.mock.calls.length]).toEqual([1, 1]);
  });

  test('after a crash, the result precedes timers, callbacks and requests', async () => {
    const work = vi.fn(add);
    await crashAfterCommit(jobOf(work, { beside: [{ src: fromCallback(() => {}) }] }));
    expect((await storedRow()).runs?.filter(({ result }) => result)).toHaveLength(1);
    const now = Date.now;
    const later = vi.spyOn(Date, 'now').mockImplementation(() => now() + 7_200_000);
    onTestFinished(() => later.mockRestore());
    const beside = [{ src: fromCallback(({ sendBack }) => sendBack({ type: 'CANCEL' })) }];
    const { job } = await host(jobOf(work, { beside }), postgresPool(server.url));
    await job.send({ type: 'CANCEL' });
    expect(await outcomeOf(job)).toEqual(PAID);
    expect([await count(), work.mock.calls.length]).toEqual([1, 1]);
  });

  test('a copy of the store has the result', async () => {
    await admin.query('DROP SCHEMA IF EXISTS synod CASCADE');
    await crashAfterCommit(jobOf(add));
    const system = await createSystem({ node: 'copier' });
    onTestFinished(() => system.shutdown());
    const store = postgresStore(admin, { schema: 'copy' });
    await store.restore?.(system, postgresStore(admin).dump?.(system) as never);
    expect(await outcomeOf((await host(jobOf(add), admin, { store })).job)).toEqual(PAID);
    expect(await count()).toBe(1);
  });

  test('a version that drops the actor parks the entity, and one that renames it takes the result', async () => {
    await crashAfterCommit(jobOf(add));
    const migrate = { 1: { states: { charging: 'cancelled' }, children: { charge: null }, delays: { 3600000: null } } };
    const dropping = await host(jobOf(add), postgresPool(server.url), { version: 2, migrate });
    await expect(dropping.job.send({ type: 'CANCEL' })).rejects.toThrow('has committed');
    await dropping.crash();
    const renaming = {
      version: 2,
      migrate: { 1: { children: { charge: 'debit' }, actors: { charge: { output: Number } } } },
    };
    const { job } = await host(jobOf(add, { id: 'debit' }), postgresPool(server.url), renaming);
    await job.resume();
    expect(await outcomeOf(job)).toEqual({ value: 'paid', output: 7 });
    expect(await count()).toBe(1);
  });

  test.for(['READ COMMITTED', 'REPEATABLE READ'])('a deposed host cannot commit under %s', async (level) => {
    const work: Work = (args) => args.client.query(`SET TRANSACTION ISOLATION LEVEL ${level}`).then(() => add(args));
    const paused = gate();
    const resumed = gate();
    const refused = vi.fn();
    const pool = interceptingPool(server.url, (send) => {
      paused.open();
      const sent = resumed.opened.then(send);
      sent.catch(refused);
      return sent;
    });
    const first = await host(jobOf(work), pool, { store: postgresStore(pool, { timeoutMs: 30_000 }) });
    await first.job.create(undefined);
    await paused.opened;
    await first.crash();
    expect(await outcomeOf((await host(jobOf(work), postgresPool(server.url))).job)).toEqual(PAID);
    resumed.open();
    await until(() => expect(refused).toHaveBeenCalledWith(expect.objectContaining({ code: '40001' })));
    expect(await count()).toBe(1);
  });

  test('sees no async context of its request', async () => {
    const scope = new AsyncLocalStorage<string>();
    onTestFinished(() => scope.disable());
    const machine = jobOf(({ client }) => client.query(ADD).then(() => scope.getStore() ?? 'none'));
    const { jobs } = await host(machine, postgresPool(server.url));
    const ids = range(8).map(String);
    await Promise.all(ids.map((id) => scope.run(id, () => jobs.get(id).create(undefined))));
    const outcomes = await Promise.all(ids.map((id) => outcomeOf(jobs.get(id))));
    expect(outcomes).toMatchObject(ids.map(() => ({ output: 'none' })));
  });
});
