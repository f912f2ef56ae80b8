// Measures a load on servers and their databases, and prints the results.

import type pg from 'pg';
import { median, quantile, sum } from 'simple-statistics';
import { markdownTable } from './kv/report.ts';
import { cpuUs } from './kv/usage.ts';

/** The CPU time of each process of PostgreSQL. A worker may exit at any time. */
async function databaseCpuUs(databases: readonly pg.Pool[]): Promise<Map<number, number>> {
  const results = await Promise.all(databases.map((each) => each.query('SELECT pid FROM pg_stat_activity')));
  const pids = results.flatMap(({ rows }) => rows.map(({ pid }): number => pid));
  return new Map(await Promise.all(pids.map(async (pid) => [pid, await cpuUs([pid]).catch(() => 0)] as const)));
}

/** `load` returns the latency of each request in milliseconds. */
export async function measureLoad(
  servers: readonly { readonly pid: number }[],
  databases: readonly pg.Pool[],
  load: () => Promise<number[]>,
) {
  const pids = servers.map(({ pid }) => pid);
  const databaseBefore = await databaseCpuUs(databases);
  const serversBefore = await cpuUs(pids);
  const start = performance.now();
  const latencies = await load();
  const end = performance.now();
  const serversAfter = await cpuUs(pids);
  const databaseAfter = await databaseCpuUs(databases);
  const databaseUs = sum([...databaseAfter].map(([pid, us]) => Math.max(0, us - (databaseBefore.get(pid) ?? 0))));
  return {
    perSecond: (latencies.length / (end - start)) * 1_000,
    p50Ms: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
    serverCpuUs: (serversAfter - serversBefore) / latencies.length,
    databaseCpuUs: databaseUs / latencies.length,
  };
}

export type Round = Awaited<ReturnType<typeof measureLoad>>;

/** The CPU time of the servers and the database for one request. */
export const cpuOf = (round: Pick<Round, 'serverCpuUs' | 'databaseCpuUs'>) => round.serverCpuUs + round.databaseCpuUs;

/** Measures each case once in each round, in alternating order. Returns the results of each case. */
export async function takeTurns<Case, Result>(
  cases: readonly Case[],
  plan: { readonly rounds: number; progress(text: string): void },
  measure: (each: Case) => Promise<Result>,
): Promise<Result[][]> {
  const turns = cases.map((each) => ({ each, results: [] as Result[] }));
  for (let round = 1; round <= plan.rounds; round++) {
    plan.progress(`round ${round} of ${plan.rounds}`);
    for (const { each, results } of round % 2 ? turns : turns.toReversed()) results.push(await measure(each));
  }
  return turns.map(({ results }) => results);
}

export function medians<T extends Record<string, number>>(rounds: readonly T[]): T {
  const keys = Object.keys(rounds[0] as T);
  return Object.fromEntries(keys.map((key) => [key, median(rounds.map((round) => round[key] as number))])) as T;
}

/** The heading of each field of a report, and its number of decimals. */
export type Columns = Record<string, readonly [string, number?]>;

export const ROUND_COLUMNS: Columns = { p50Ms: ['p50 ms', 1], p99Ms: ['p99 ms', 1], ratio: ['ratio', 2] };

export function tableOf(rows: readonly Record<string, string | number | undefined>[], columns: Columns): string {
  const fields = Object.keys(rows[0] ?? {});
  const cell = (value: string | number = '–', digits = 0) =>
    value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits });
  return markdownTable(
    fields.map((field) => columns[field]?.[0] ?? field),
    rows.map((row) => fields.map((field) => cell(row[field], columns[field]?.[1]))),
  );
}
