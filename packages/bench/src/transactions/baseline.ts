import type pg from 'pg';
import { book, type Entry, type Transfer } from './ledger.ts';

async function prepare(pool: pg.Pool, gid: string, entry: Entry): Promise<void> {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    if (!(await book(client, entry))) throw new Error(`there is no account ${entry.account}`);
    await client.query(`PREPARE TRANSACTION '${gid}'`);
  } catch (error) {
    await client.query('ROLLBACK');
    throw error;
  } finally {
    client.release();
  }
}

/**
 * Two-phase commit whose decision is a row in the first database.
 * It prepares in order, commits in parallel, and has no recovery.
 */
export const handWrittenTransfer =
  (pools: readonly pg.Pool[]): Transfer =>
  async (key, entries) => {
    for (const [at, pool] of pools.entries()) {
      try {
        await prepare(pool, key, entries[at] as Entry);
      } catch (error) {
        await Promise.all(pools.slice(0, at).map((each) => each.query(`ROLLBACK PREPARED '${key}'`)));
        return String(error);
      }
    }
    await pools[0]?.query('INSERT INTO decisions VALUES ($1)', [key]);
    await Promise.all(pools.map((pool) => pool.query(`COMMIT PREPARED '${key}'`)));
    return undefined;
  };
