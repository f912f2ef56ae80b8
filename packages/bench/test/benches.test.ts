/** @module-tag slow */

import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { findPostgres } from '@synod/cluster/postgres';
import { beforeAll, describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const run = promisify(execFile);
const env = { ...process.env, NODE_OPTIONS: '' };

/** Runs a built benchmark, and returns what it prints as JSON. */
async function bench(name: string, ...args: string[]) {
  const file = join(root, `packages/bench/dist/${name}.bench.js`);
  return JSON.parse((await run(process.execPath, [file, '--json', ...args], { env })).stdout);
}

// Small runs that check that the benches work and count correctly, not how fast they are.

describe('npm run bench', { tags: 'exhaustive' }, () => {
  beforeAll(async () => {
    await run(join(root, 'node_modules/.bin/tsc'), ['-p', 'packages/bench', '--checkers', '1'], { cwd: root });
  });

  it('testgen runs both tools on one machine, and reports what @xstate/graph rejects', async () => {
    expect(await bench('testgen', '--machine', 'traffic-light')).toEqual([
      {
        name: 'traffic-light',
        ours: expect.objectContaining({ states: 17, transitions: 11, tests: 3 }),
        // @xstate/graph does not know that the timers of two regions run side by side.
        theirs: expect.objectContaining({
          transitions: expect.any(Number),
          trouble: 'After events on test machines are not supported',
        }),
      },
    ]);
  });

  it('runtime counts the events of actors and the writes of Raft', async () => {
    const report = await bench('runtime', '--rounds', '1', '--events', '10000', '--actors', '100');
    for (const name of ['xstate', 'actor', 'ratio', 'xstatePair', 'actors', 'raft'])
      expect(report[name], name).toBeGreaterThan(0);
  });

  it('inspector compares an app under both inspectors', async () => {
    const { app } = await bench('inspector', '--only', 'app', '--kind', 'promise', '--rounds', '1');
    expect(app).toEqual([expect.objectContaining({ kind: 'promise' })]);
    for (const name of ['none', 'synod', 'stately', 'ratio']) expect(app[0][name], name).toBeGreaterThan(0);
  });

  it('imports reports each import time relative to an empty Node process, and to XState', async () => {
    const rows: { what: string; ratio: number; xstateRatio: number }[] = await bench('imports', '--runs', '1');
    expect(rows.map(({ what }) => what)).toEqual(expect.arrayContaining(['synod/stored', 'synod/runtime']));
    for (const { what, ratio, xstateRatio } of rows) expect(Math.min(ratio, xstateRatio), what).toBeGreaterThan(0);
  });

  it('storage times an append to a short and a long log', async () => {
    const { lengths, rows } = await bench('storage', '--rounds', '1', '--entries', '5000');
    expect([lengths, rows.length > 1]).toEqual([[1_000, 5_000], true]);
    for (const { what, small, large } of rows) expect(Math.min(small, large), what).toBeGreaterThan(0);
  });

  it('stored compares the steps and the CPU time of both apps, and audits their rows', async ({ skip }) => {
    skip(!findPostgres() && !process.env.CI, 'PostgreSQL is not installed');
    const positive = expect.toSatisfy((value: number) => value > 0 && Number.isFinite(value));
    const loads = [
      { rows: 'postgres', clients: 1 },
      { rows: 'postgres', clients: 16 },
      { rows: 'memory', clients: 1 },
    ];
    expect(await bench('stored', '--rounds', '1', '--warm-up', '10', '--seconds', '0.05')).toMatchObject(
      loads.flatMap((load) =>
        ['small', '9 kB'].map((context) => ({ ...load, context, ratio: positive, cpuRatio: positive })),
      ),
    );
  });

  it('bulk compares the CPU time of each job with SQL by hand, and audits the migrated orders', async ({ skip }) => {
    skip(!findPostgres() && !process.env.CI, 'PostgreSQL is not installed');
    const positive = expect.toSatisfy((value: number) => value > 0);
    expect(await bench('bulk', '--rounds', '1', '--rows', '600')).toMatchObject(
      ['migrateAll', 'count', 'export'].map((job) => ({ job, cpuRatio: positive })),
    );
  });

  it('entities measures throughput against the baseline, failover time and start time', async ({ skip }) => {
    skip(!findPostgres() && !process.env.CI, 'PostgreSQL is not installed');
    const small =
      '--instances 1 --ids 192 --orders 16 --timers 20 --warm-up 64 --sizes 600 --listed 64 --records 200 --rounds 1 --seconds 0.05 --lease-ms 2000'.split(
        ' ',
      );
    const positive = expect.toSatisfy((value: number) => value > 0);
    expect(await bench('entities', '--store', 'postgres', '--pages', '5', ...small)).toMatchObject({
      throughput: [64, 1].flatMap((clients) => [
        { store: 'baseline', clients, perSecond: positive, ratio: 1 },
        { store: 'batched', clients, perSecond: positive, ratio: positive },
        { store: 'postgres', clients, perSecond: positive, ratio: positive },
      ]),
      step: [{ ratio: 1 }, { step: 'entities', ratio: positive }],
      growth: [10, 1_000, 100, 1_600, 20, 400].map((size) => ({ size, ratio: positive })),
      history: [{ ratio: positive, longRatio: positive }],
      failover: [{ medianMs: positive }],
      dbos: ['order, 64 clients', 'order, one client', 'timer, 20 at once'].flatMap((work) => [
        { work, app: 'DBOS', ratio: 1, trips: positive, walKb: positive },
        { work, app: 'entities', ratio: positive, trips: positive, walRatio: positive, writes: positive },
      ]),
      sql: ['by hand', 'by hand, prepared', 'fromSql', 'outbox', 'sqlSender'].map((app) => ({
        app,
        ratio: positive,
        walKb: positive,
      })),
      pages: ['polling', 'live'].flatMap((list) => [
        { list, p50Ms: positive, sentKb: positive },
        { list, runsPerSecond: 0 },
      ]),
      lists: [{ listRatio: positive }],
      scale: [{ stored: 600, pageMs: positive, exportMs: positive, startMs: positive, residentMb: positive }],
    });
    const { dbos } = await bench(
      'entities',
      ...'--store postgres --only dbos --orders 16 --timers 0 --rounds 1'.split(' '),
    );
    expect(dbos).toContainEqual(expect.objectContaining({ app: 'entities, two instances', ratio: positive }));
  });

  it('entities gives each instance its own clients, and prints ratios that follow from its rows', async ({ skip }) => {
    skip(!findPostgres() && !process.env.CI, 'PostgreSQL is not installed');
    const small = '--store postgres --ids 192 --warm-up 64 --rounds 3 --seconds 0.1'.split(' ');
    const report = await bench('entities', '--only', 'throughput', '--only', 'step', ...small);
    expect(Object.keys(report)).toEqual(['throughput', 'step']);
    const [baseline, , one, three] = report.throughput;
    expect(three).toMatchObject({
      instances: 3,
      clients: 192,
      ratio: three.perSecond / baseline.perSecond,
      cpuOfOne: (three.serverCpuUs + three.databaseCpuUs) / (one.serverCpuUs + one.databaseCpuUs),
    });
  });

  it('entities counts the views that reach subscribers', async () => {
    expect(await bench('entities', '--only', 'subscribers', '--subscribers', '20', '--rounds', '1')).toMatchObject({
      subscribers: [
        { server: 'baseline', orders: 1, views: 100, delayRatio: 1 },
        { server: 'handler', orders: 1, views: 100 },
        { server: 'baseline', orders: 20, views: 20, delayRatio: 1 },
        { server: 'handler', orders: 20, views: 20 },
      ],
    });
  });

  it('transactions audits each bank, and measures the memory of each node', async ({ skip }) => {
    skip(!findPostgres() && !process.env.CI, 'PostgreSQL is not installed');
    const small = '--protocol three-phase --clients 4 --rounds 1 --seconds 0 --count 100'.split(' ');
    const positive = expect.toSatisfy((value: number) => value > 0);
    expect(await bench('transactions', ...small)).toMatchObject({
      throughput: [
        { protocol: 'hand-written', processes: 1, perSecond: positive, ratio: 1 },
        ...[1, 3].map((processes) => ({ protocol: 'three-phase', processes, ratio: positive })),
      ],
      hot: ['hand-written', 'three-phase', 'three-phase'].map((protocol) => ({
        protocol,
        commits: positive,
        aborts: 0,
      })),
      memory: [10, 100].flatMap((transactions) =>
        ['teller', 'a', 'b'].map((node) => ({ node, transactions, heapMb: positive })),
      ),
    });
  });

  it('transactions runs one part, with shared decisions', async ({ skip }) => {
    skip(!findPostgres() && !process.env.CI, 'PostgreSQL is not installed');
    const small = '--only hot --protocol shared --clients 4 --rounds 1 --seconds 0'.split(' ');
    expect(await bench('transactions', ...small)).toEqual({
      hot: ['hand-written', 'shared'].map((protocol) => expect.objectContaining({ protocol, processes: 1, aborts: 0 })),
    });
  });

  const measured = {
    ...{ perSecond: expect.any(Number), p50Ms: expect.any(Number), p99Ms: expect.any(Number) },
    ...{ cpuUs: expect.any(Number), errors: 0 },
  };
  const twice = (each: unknown) => [each, each];
  const shards = {
    cases: ['any node', 'leaders'].flatMap((to) =>
      [
        { operation: 'put', clients: 2, bytes: 64 },
        { operation: 'get', clients: 2, bytes: 1_024 },
      ].map((load) => ({
        ...{ load, to, ratio: expect.any(Number) },
        results: twice({ perSecond: expect.any(Number), cpuUs: expect.any(Number), errors: 0 }),
      })),
    ),
    sharing: twice({
      idleFramesPerSecond: expect.any(Number),
      idleMessagesPerSecond: expect.any(Number),
      commitsPer1000Puts: expect.any(Number),
    }),
  };
  const hasEtcd = !spawnSync('etcd', ['--version']).error;

  it.for([
    { store: 'synod', drivers: ['synod'] },
    { store: 'etcd', drivers: ['etcd', 'grpc'] },
  ])('kv measures $store', { tags: 'exhaustive' }, async ({ store, drivers }, { skip }) => {
    skip(store === 'etcd' && !hasEtcd && !process.env.CI, 'there is no etcd on the PATH');
    const cases = ['--cases', 'put:2+node+early,put:2,get:2:1024'];
    const report = await bench('kv', '--store', store, '--rounds', '1', '--seconds', '0.1', ...cases);
    const results = Object.fromEntries(drivers.map((driver) => [driver, measured]));
    expect(report).toEqual({
      requests: {
        cases: [
          {
            operation: 'put',
            clients: 2,
            bytes: 64,
            usesNodeHttp: true,
            isEarly: true,
            results: { [store]: measured },
          },
          { operation: 'put', clients: 2, bytes: 64, results },
          { operation: 'get', clients: 2, bytes: 1_024, results },
        ],
        memoryMb: { [store]: expect.any(Number) },
      },
      failoverMs: { [store]: expect.any(Number) },
      ...(store === 'synod' && { oneProcess: { 64: expect.any(Number), 512: expect.any(Number) }, shards }),
    });
  });

  it('kv measures backups', async () => {
    const load = { peakMb: expect.any(Number), longestPutMs: expect.any(Number) };
    expect(await bench('kv', '--only', 'backup', '--megabytes', '1')).toMatchObject({
      backups: [1, 8].map((shards) => ({ shards, megabytes: expect.closeTo(1, 1), before: load, during: load })),
    });
  });
});
