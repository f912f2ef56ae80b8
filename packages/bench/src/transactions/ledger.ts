import type pg from 'pg';

/** `shared` is two-phase commit with its decisions in the first database. */
export const HOSTED_PROTOCOLS = ['two-phase', 'three-phase', 'shared'] as const;
export type HostedProtocol = (typeof HOSTED_PROTOCOLS)[number];
export type BankProtocol = 'hand-written' | HostedProtocol;

export interface BankNodeConfig {
  readonly protocol: BankProtocol;
  readonly node: string;
  /** The port of each node. With one node, nothing listens. */
  readonly ports: Readonly<Record<string, number>>;
  readonly directory: string;
  /** The two ledgers as `resource@node`, with their databases, in the order in which they prepare. */
  readonly ledgers: Readonly<Record<string, string>>;
  readonly clients: number;
}

/** Each client makes transfers until the time is over and one has committed, or all together have made `count`. */
export interface BankLoad {
  readonly seconds: number;
  readonly count: number;
  /** The number of accounts in each ledger that all clients compete for. With 0, each client has its own. */
  readonly hot: number;
}

export interface LoadResult {
  /** The latency of each committed transfer in milliseconds. */
  readonly latencies: number[];
  readonly aborts: number;
}

export interface Entry {
  readonly account: number;
  readonly cents: number;
}

/** Applies one entry to each ledger. Resolves with the reason if it aborts. */
export type Transfer = (key: string, entries: readonly Entry[]) => Promise<string | undefined>;

/** The work of a transfer in one database. */
export async function book(client: pg.PoolClient, { account, cents }: Entry): Promise<boolean> {
  const { rowCount } = await client.query('UPDATE accounts SET cents = cents + $2 WHERE id = $1', [account, cents]);
  return rowCount === 1;
}

/** The time that each ledger has to prepare. It is Synod's default. */
export const PREPARE_TIMEOUT_MS = 5_000;

/** Without hot accounts, each client has its own, so no transfer waits for a lock. */
export const ACCOUNTS_PER_CLIENT = 100;
