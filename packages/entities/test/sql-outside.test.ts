import { execFile } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connectionsOf, PoolGuard, type PostgresPool } from '@synod/runtime/internal/postgres';
import pg from 'pg';
import { expect, it, onTestFinished, vi } from 'vitest';
import { outsideTransaction } from '../src/index.ts';
import { postgresStore } from '../src/stores/postgres/index.ts';

const REFUSED = 'POSTGRES_WORK_OUTSIDE';

/** Answers each query without a server. */
class Client extends EventEmitter {
  connect = (done: () => void) => setImmediate(done);
  query = (_text: string, _values: unknown, done: (error: null, result: string) => void) => done(null, 'ran');
  end() {}
}

const newPool = () => new pg.Pool({ Client, idleTimeoutMillis: 0 } as never);
const own = newPool();
const other = newPool();
postgresStore(own);

const call = (work: () => unknown, guard = new PoolGuard('fromSql')) => guard.follow(work).catch(({ code }) => code);

/** A query that starts only when it is awaited, like those of Drizzle. */
const lazyQuery = (): PromiseLike<unknown> => ({
  // biome-ignore lint/suspicious/noThenProperty: that makes it lazy
  then: (resolve, reject) => other.query('SELECT').then(resolve, reject),
});

class AppPool extends pg.Pool {}

it.each<[string, () => unknown]>([
  ["the store's pool", () => own.query('SELECT')],
  ['a pool that Synod has never seen', () => other.query('SELECT')],
  ['a connection of that pool', () => other.connect()],
  ['a pool that it makes', () => newPool().query('SELECT')],
  ['a subclass', () => new AppPool({ Client } as never).query('SELECT')],
  ['a lazy query', lazyQuery],
  ['a pool after outsideTransaction', () => outsideTransaction(lazyQuery).then(lazyQuery)],
])('refuses the function %s', async (_, work) => {
  expect(await call(work)).toBe(REFUSED);
});

it('refuses the pools of other copies of the driver, whenever they are loaded', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'synod-pools-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const driver = createRequire(import.meta.resolve('pg')).resolve('pg-pool');
  const copies = ['early', 'late'].map((name) => join(folder, name, 'pg-pool/index.js'));
  for (const copy of copies) await cp(driver, copy);
  const program = `
    const { connectionsOf, PoolGuard } = await import('${import.meta.resolve('@synod/runtime/internal/postgres')}');
    const open = async (path) => new (await import(path)).default({ Client: class {} });
    const early = await open(process.argv[1]);
    connectionsOf({ on() {} });
    const works = [() => early.connect(), async () => (await open(process.argv[2])).connect()];
    for (const work of works) await new PoolGuard('fromSql').follow(work).catch(({ code }) => console.log(code));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program, ...copies]);
  expect(stdout).toBe(`${REFUSED}\n${REFUSED}\n`);
});

it('lets outsideTransaction use a pool, also for a lazy query', async () => {
  const guard = new PoolGuard('fromSql');
  expect([await call(() => outsideTransaction(lazyQuery), guard), guard.misuse]).toEqual(['ran', undefined]);
  expect(await outsideTransaction(lazyQuery)).toBe('ran');
});

it('leaves the pool to other code while a function runs', async () => {
  const result = nextTurn().then(lazyQuery);
  expect(await call(() => result)).toBe('ran');
});

it('leaves the pool to what the function has started, once the transaction has ended', async () => {
  const guard = new PoolGuard('fromSql');
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const { later } = await guard.follow(() => ({ later: ended.then(lazyQuery) }));
  guard.end();
  resolve();
  expect([await later, guard.misuse]).toEqual(['ran', undefined]);
});

it("gives Synod a connection within the function, also from an app's wrapper that awaits", async () => {
  const wrapper = { totalCount: 0, on() {}, connect: () => nextTurn().then(() => other.connect()) };
  for (const pool of [own, wrapper as unknown as PostgresPool]) {
    expect(await call(() => connectionsOf(pool).connect('rows', 60_000))).toBeInstanceOf(Client);
    expect(await call(() => pool.connect())).toBe(REFUSED);
  }
});

it('works with a tracer that starts after Synod', async () => {
  const traced = vi.spyOn(Object.getPrototypeOf(pg.Pool.prototype), 'connect');
  onTestFinished(() => traced.mockRestore());
  expect([await call(lazyQuery), await lazyQuery()]).toEqual([REFUSED, 'ran']);
  expect(traced.mock.contexts).toContain(other);
});
