import type pg from 'pg';

export type BankProtocol = 'hand-written' | 'two-phase' | 'three-phase';

export interface BankNodeConfig {
  readonly protocol: BankProtocol;
  readonly node: string;
  /** The port of each node. With one node, nothing listens. */
  readonly ports: Readonly<Record<string, number>>;
  readonly directory: string;
  /** The two ledgers as `resource@node`, with their databases. */
  readonly ledgers: Readonly<Record<string, string>>;
  readonly clients: number;
}

/** Each client makes transfers until the time is over and one has ended, or all clients together have made `count`. */
export interface BankLoad {
  readonly seconds: number;
  readonly count: number;
}

export interface Entry {
  readonly account: number;
  readonly cents: number;
}

/** Applies one entry to each ledger. It throws unless both commit. */
export type Transfer = (key: string, entries: readonly Entry[]) => Promise<void>;

/** The work of a transfer in one database. */
export async function book(client: pg.PoolClient, { account, cents }: Entry): Promise<boolean> {
  const { rowCount } = await client.query('UPDATE accounts SET cents = cents + $2 WHERE id = $1', [account, cents]);
  return rowCount === 1;
}

/** Each client has its own accounts, so no transfer waits for a lock. */
export const ACCOUNTS_PER_CLIENT = 100;
