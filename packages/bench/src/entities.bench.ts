import { startPostgresServer } from '@synod/cluster/postgres';
import pg from 'pg';
import { JSON_OPTION, parseArgumentsOrExit, wholeNumberOrExit } from './arguments.ts';
import { measureBesideDbos, measureEntitySql } from './entities/apps/measure.ts';
import { buildEarlier } from './entities/builds.ts';
import { measureEntityGrowth } from './entities/growth.ts';
import { MANY_CLIENTS } from './entities/load.ts';
import {
  type EntitiesBenchPlan,
  measureEntityFailover,
  measureEntityHistory,
  measureEntityLists,
  measureEntityScale,
  measureEntityThroughput,
} from './entities/measure.ts';
import { measureEntityPages } from './entities/pages/measure.ts';
import { measureEntityStep } from './entities/step-cost.ts';
import { measureEntitySubscribers } from './entities/subscribers.ts';
import { BenchWorkspace } from './kv/site.ts';
import { type Columns, ROUND_COLUMNS, tableOf } from './rounds.ts';

const STORES = ['postgres', 'local', 'replicated'] as const;
const PARTS = {
  throughput: measureEntityThroughput,
  dbos: measureBesideDbos,
  step: measureEntityStep,
  growth: measureEntityGrowth,
  history: measureEntityHistory,
  failover: measureEntityFailover,
  scale: measureEntityScale,
  lists: measureEntityLists,
  subscribers: measureEntitySubscribers,
  pages: measureEntityPages,
  sql: measureEntitySql,
};

const COLUMNS: Columns = {
  perSecond: ['per second'],
  ...ROUND_COLUMNS,
  serverCpuUs: ['server µs'],
  databaseCpuUs: ['database µs'],
  cpuOfOne: ['CPU time / one instance', 2],
  trips: ['round trips', 2],
  walKb: ['WAL kB', 2],
  writes: ['writes of entities', 2],
  cpuShare: ['CPU time / peer', 2],
  walRatio: ['WAL / peer', 2],
  plainPerSecond: ['per second without history'],
  plainCpuUs: ['µs without history'],
  cpuRatio: ['ratio by CPU time', 2],
  longRatio: ['step after long / short history', 2],
  pageMs: ['page ms', 1],
  listMs: ['list ms', 2],
  tenfoldMs: ['with 10× the orders', 2],
  listRatio: ['ratio of the times', 2],
  estimateMs: ['estimate ms'],
  countMs: ['count ms'],
  exportMs: ['export ms'],
  exportMb: ['export MB', 1],
  leaseMs: ['lease ms'],
  medianMs: ['failover ms'],
  maxMs: ['longest ms'],
  startMs: ['start ms'],
  residentMb: ['resident MB'],
  anonymousMb: ['without mapped files'],
  viewCpuUs: ['server µs/view'],
  addedMb: ['added MB', 1],
  subscriberKb: ['kB/subscriber', 1],
  leftMb: ['MB after leaving', 1],
  delayRatio: ['ratio of p50', 1],
  memoryRatio: ['ratio of memory', 1],
  runsPerSecond: ['new runs/s'],
  serverMs: ['server CPU ms/s'],
  databaseMs: ['database CPU ms/s'],
  sentKb: ['sent kB/s', 1],
  cost: ['CPU time / polling', 2],
};

const options = parseArgumentsOrExit({
  name: 'entities',
  about:
    'Compares entities with DBOS and with hand-written code on PostgreSQL. Also measures the CPU time of a step, also beside many timers and children, history, failover, queries, start time, memory, live streams and lists, and commits with the SQL of an app.',
  options: {
    only: { type: 'string', is: Object.keys(PARTS), multiple: true, about: 'run only this part; may be repeated' },
    store: { type: 'string', is: STORES, about: 'measure only this store; postgres includes the baseline' },
    instances: { type: 'string', is: ['1', '3'], about: 'measure only this many instances; 1 also applies to dbos' },
    against: { type: 'string', is: 'NAME', about: 'a commit whose throughput and step are also measured' },
    'warm-up': { type: 'string', is: 'NUMBER', default: '20000', about: 'steps of each server before the rounds' },
    ids: { type: 'string', is: 'NUMBER', default: '10000', about: 'orders under load' },
    sizes: { type: 'string', default: '1000,100000,1000000', about: 'stored orders for start time and memory' },
    listed: { type: 'string', is: 'NUMBER', default: '5000', about: 'orders in the smaller store for lists' },
    subscribers: { type: 'string', default: '500,5000', about: 'open streams, on the local store' },
    pages: { type: 'string', is: 'NUMBER', default: '1000', about: 'open pages with a list each, on PostgreSQL' },
    records: { type: 'string', is: 'NUMBER', default: '100000', about: 'length of the long history' },
    orders: { type: 'string', is: 'NUMBER', default: '700', about: 'size of a round of the parts dbos and sql' },
    timers: { type: 'string', is: 'NUMBER', default: '2500', about: 'timers that are due at once; 0 skips them' },
    rounds: { type: 'string', is: 'NUMBER', default: '3', about: 'rounds, of which the median is reported' },
    seconds: { type: 'string', is: 'NUMBER', default: '1.5', about: 'length of each load in a round' },
    'lease-ms': { type: 'string', is: 'NUMBER', default: '5000', about: 'the option leaseMs' },
    'idle-ms': { type: 'string', is: 'NUMBER', default: '3600000', about: 'the option idleMs' },
    json: JSON_OPTION,
  },
});

const wholeNumber = (option: string, text: string, min: number) => wholeNumberOrExit('entities', option, text, min);

const ascendingNumbers = (option: 'sizes' | 'subscribers', min: number): number[] =>
  options[option]
    .split(',')
    .map((text) => wholeNumber(option, text, min))
    .sort((a, b) => a - b);

const numbers = {
  ids: wholeNumber('ids', options.ids, 3 * MANY_CLIENTS),
  sizes: ascendingNumbers('sizes', MANY_CLIENTS),
  subscribers: ascendingNumbers('subscribers', 1),
  listed: wholeNumber('listed', options.listed, MANY_CLIENTS),
  pages: wholeNumber('pages', options.pages, 1),
  records: wholeNumber('records', options.records, 1),
  orders: wholeNumber('orders', options.orders, 1),
  timers: wholeNumber('timers', options.timers, 0),
  warmUp: wholeNumber('warm-up', options['warm-up'], 1),
  rounds: wholeNumber('rounds', options.rounds, 1),
  leaseMs: wholeNumber('lease-ms', options['lease-ms'], 100),
  idleMs: wholeNumber('idle-ms', options['idle-ms'], 0),
  seconds: Number(options.seconds),
  instances: Number(options.instances) || undefined,
};
const earlier = options.against === undefined ? undefined : buildEarlier(options.against);
const workspace = new BenchWorkspace();
process.once('exit', () => workspace.clear());
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));

const stores = STORES.filter((store) => store === (options.store ?? store));
const parts = options.only ?? Object.keys(PARTS);
const postgres =
  stores.includes('postgres') && parts.some((part) => !['step', 'growth', 'subscribers'].includes(part))
    ? await startPostgresServer()
    : undefined;
const plan: EntitiesBenchPlan = {
  ...numbers,
  stores,
  earlier,
  databaseUrl: postgres?.url,
  // The server may stop before the pool's last connection has closed.
  database: postgres && new pg.Pool({ connectionString: postgres.url }).on('error', () => {}),
  folder: () => workspace.folder(),
  progress: (text) => process.stderr.write(`${text}\n`),
};
const report: Record<string, unknown> = {};
for (const [part, measure] of Object.entries(PARTS)) {
  if (!parts.includes(part)) continue;
  const rows = await measure(plan);
  report[part] = rows;
  if (!options.json)
    process.stdout.write(
      `\n${part}:\n\n${rows.length > 0 ? tableOf(rows, COLUMNS) : 'No deployment matches these options.\n'}\n`,
    );
}
if (options.json) process.stdout.write(`${JSON.stringify(report)}\n`);
await plan.database?.end();
await postgres?.close();
