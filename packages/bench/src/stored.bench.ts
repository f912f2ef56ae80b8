import { startPostgresServer } from '@synod/cluster/postgres';
import pg from 'pg';
import { JSON_OPTION, parseArgumentsOrExit, wholeNumberOrExit } from './arguments.ts';
import { type Columns, medians, tableOf, takeTurns } from './rounds.ts';
import { handWrittenApp, storedApp } from './stored/apps.ts';
import { Orders } from './stored/orders.ts';
import { memoryTable, postgresTable, type Table } from './stored/tables.ts';

const CONTEXTS = [
  { context: 'small', items: 2 },
  { context: '9 kB', items: 200 },
];

const MANY_CLIENTS = 16;

const COLUMNS: Columns = {
  perSecond: ['stored/s'],
  handPerSecond: ['by hand/s'],
  ratio: ['ratio', 2],
  cpuUs: ['stored, CPU µs'],
  handCpuUs: ['by hand, CPU µs'],
  cpuRatio: ['CPU ratio', 2],
};

const options = parseArgumentsOrExit({
  name: 'stored',
  about: 'Compares synod/stored with hand-written XState code that checks a revision.',
  options: {
    json: JSON_OPTION,
    only: { type: 'string', is: ['postgres', 'memory'], about: 'measure only with these rows' },
    rounds: { type: 'string', is: 'NUMBER', default: '21', about: 'number of rounds, whose median counts' },
    'warm-up': { type: 'string', is: 'NUMBER', default: '5000', about: 'steps of each app before its first round' },
    seconds: { type: 'string', is: 'NUMBER', default: '0.3', about: "length of each app's turn in a round" },
  },
});
const rounds = wholeNumberOrExit('stored', 'rounds', options.rounds, 1);
const warmUp = wholeNumberOrExit('stored', 'warm-up', options['warm-up'], 0);
const seconds = Number(options.seconds);

/** Measures both apps for each context. Each gets a table of its own. */
async function compare(rows: string, clients: number, newTable: () => Table | Promise<Table>) {
  const results = [];
  for (const { context, items } of CONTEXTS) {
    if (!options.json) process.stderr.write(`${rows}, clients: ${clients}, context: ${context}\n`);
    const warmedUp = async (appOf: typeof storedApp) => {
      const table = await newTable();
      const orders = new Orders(table, appOf(table), clients);
      await orders.create(items);
      while (orders.steps < warmUp) await orders.measure(seconds);
      return orders;
    };
    const apps = [await warmedUp(storedApp), await warmedUp(handWrittenApp)];
    const [ours = [], theirs = []] = await takeTurns(apps, { rounds, progress() {} }, (app) => app.measure(seconds));
    for (const app of apps) await app.audit();
    const stored = medians(ours);
    const hand = medians(theirs);
    results.push({
      rows,
      clients,
      context,
      perSecond: stored.perSecond,
      handPerSecond: hand.perSecond,
      ratio: stored.perSecond / hand.perSecond,
      cpuUs: stored.cpuUs,
      handCpuUs: hand.cpuUs,
      cpuRatio: stored.cpuUs / hand.cpuUs,
    });
  }
  return results;
}

async function compareOnPostgres() {
  const server = await startPostgresServer();
  const pool = new pg.Pool({ connectionString: server.url, idleTimeoutMillis: 0 }).on('error', () => {});
  let tables = 0;
  const newTable = () => postgresTable(pool, `orders_${++tables}`);
  try {
    return [...(await compare('postgres', 1, newTable)), ...(await compare('postgres', MANY_CLIENTS, newTable))];
  } finally {
    await pool.end();
    await server.close();
  }
}

const report = [
  ...(options.only === 'memory' ? [] : await compareOnPostgres()),
  ...(options.only === 'postgres' ? [] : await compare('memory', 1, memoryTable)),
];
process.stdout.write(`${options.json ? JSON.stringify(report) : tableOf(report, COLUMNS)}\n`);
