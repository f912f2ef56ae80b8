import type pg from 'pg';
import { median, sum } from 'simple-statistics';
import { measureLoad, medians, type Round } from '../rounds.ts';
import { Bank, type BankOptions } from './bank.ts';
import { ACCOUNTS_PER_CLIENT, type HostedProtocol } from './ledger.ts';

export interface TransactionsBenchPlan extends BankOptions {
  readonly databases: readonly pg.Pool[];
  readonly protocols: readonly HostedProtocol[];
  readonly processes: readonly (1 | 3)[];
  readonly rounds: number;
  readonly seconds: number;
  /** The number of hot accounts in each database. */
  readonly hot: number;
  /** The memory is measured after a tenth of this number of transactions, and after all. */
  readonly count: number;
  progress(text: string): void;
}

/** The heap of a node may grow by this much, in MB, as compiled code and caches fill. */
const MAX_GROWTH_MB = 4;

async function createAccounts({ databases, clients, hot }: TransactionsBenchPlan): Promise<void> {
  for (const database of databases)
    await database.query(`DROP TABLE IF EXISTS accounts, decisions;
      DROP SCHEMA IF EXISTS synod_transactions CASCADE;
      CREATE TABLE decisions (key text PRIMARY KEY);
      CREATE TABLE accounts (id int PRIMARY KEY, cents int NOT NULL);
      INSERT INTO accounts SELECT generate_series(0, ${Math.max(clients * ACCOUNTS_PER_CLIENT, hot) - 1}), 0;
      ANALYZE accounts`);
}

/** Stops the banks, and throws unless each database has exactly their transfers, and nothing prepared. */
async function audit({ databases }: TransactionsBenchPlan, banks: readonly Bank[]): Promise<void> {
  await Promise.all(banks.map((bank) => bank.stop()));
  const transfers = sum(banks.map((bank) => bank.transfers));
  for (const database of databases) {
    const { rows } = await database.query(
      'SELECT abs(sum(cents))::int AS cents, (SELECT count(*)::int FROM pg_prepared_xacts) AS prepared FROM accounts',
    );
    if (transfers === 0 || rows[0].cents !== transfers || rows[0].prepared > 0)
      throw new Error(`after ${transfers} transfers, a database has ${JSON.stringify(rows[0])}`);
  }
}

/** With shared decisions, all resources are in one process. */
const processesOf = ({ processes }: TransactionsBenchPlan, protocol: HostedProtocol) =>
  protocol === 'shared' ? ([1] as const) : processes;

/**
 * All banks stay up and take turns, in alternating order.
 * `ratio` is the median of each round's ratio to the hand-written code.
 */
export async function measureTransactionThroughput(plan: TransactionsBenchPlan, hot = 0) {
  const { seconds, databases } = plan;
  await createAccounts(plan);
  const baseline = { bank: await Bank.start('hand-written', 1, plan), rounds: [] as Round[] };
  const cases = [baseline];
  for (const protocol of plan.protocols)
    for (const processes of processesOf(plan, protocol))
      cases.push({ bank: await Bank.start(protocol, processes, plan), rounds: [] });
  for (const { bank } of cases) {
    plan.progress(`${bank.protocol}: warming up the processes ${bank.nodes.map(({ pid }) => pid).join(', ')}`);
    await bank.run({ seconds: 3 * seconds, hot });
  }
  for (let round = 1; round <= plan.rounds; round++) {
    plan.progress(`round ${round} of ${plan.rounds}`);
    for (const { bank, rounds } of round % 2 ? cases : cases.toReversed())
      rounds.push(await measureLoad(bank.nodes, databases, () => bank.run({ seconds, hot })));
  }
  await audit(
    plan,
    cases.map(({ bank }) => bank),
  );
  return cases.map(({ bank, rounds }) => {
    const ratio = median(rounds.map(({ perSecond }, at) => perSecond / (baseline.rounds[at] as Round).perSecond));
    const totals = hot > 0 && { commits: bank.transfers, aborts: bank.aborts };
    return { protocol: bank.protocol, processes: bank.nodes.length, ...medians(rounds), ratio, ...totals };
  });
}

/** The throughput on hot accounts. `commits` and `aborts` count all rounds and the warm-up. */
export const measureTransactionContention = (plan: TransactionsBenchPlan) =>
  measureTransactionThroughput(plan, plan.hot);

/** The memory of each node after a collection. It throws if a heap grows. */
export async function measureTransactionMemory(plan: TransactionsBenchPlan) {
  const rows = [];
  for (const protocol of plan.protocols) {
    await createAccounts(plan);
    const bank = await Bank.start(protocol, processesOf(plan, protocol).at(-1) ?? 3, plan);
    const after = async (count: number) => {
      plan.progress(`${protocol}: running ${count} transactions`);
      await bank.run({ count: count - bank.transfers });
      return (await bank.memory()).map((memory) => ({ protocol, transactions: bank.transfers, ...memory }));
    };
    const early = await after(Math.ceil(plan.count / 10));
    const late = await after(plan.count);
    await audit(plan, [bank]);
    for (const [at, { node, heapMb }] of late.entries()) {
      const growthMb = heapMb - (early[at]?.heapMb ?? 0);
      if (growthMb > MAX_GROWTH_MB) throw new Error(`${protocol}: the heap of ${node} grew by ${growthMb} MB`);
    }
    rows.push(...early, ...late);
  }
  return rows;
}
