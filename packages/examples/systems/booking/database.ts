import { randomBytes } from 'node:crypto';
import pg from 'pg';

/** Runs a statement, and returns its rows. */
export type Sql = (text: string, ...values: unknown[]) => Promise<pg.QueryResultRow[]>;

/** A PostgreSQL schema with a random name. Statements see only the tables of this schema. */
export class Database {
  readonly #schema = `synod_example_${randomBytes(8).toString('hex')}`;
  readonly #pool: pg.Pool;

  constructor(url: string) {
    // `pg` prefers the URL's options to its configuration, so the search path belongs in the URL.
    const address = new URL(url);
    address.searchParams.set('options', `-c search_path=${this.#schema}`);
    this.#pool = new pg.Pool({ connectionString: address.href, allowExitOnIdle: true });
  }

  readonly sql: Sql = async (text, ...values) => (await this.#pool.query(text, values)).rows;

  async transaction<Result>(work: (sql: Sql) => Promise<Result>): Promise<Result> {
    const client = await this.#pool.connect();
    try {
      await client.query('BEGIN');
      const result = await work(async (text, ...values) => (await client.query(text, values)).rows);
      await client.query('COMMIT');
      return result;
    } catch (error) {
      await client.query('ROLLBACK');
      throw error;
    } finally {
      client.release();
    }
  }

  async createSchema(tables: string): Promise<void> {
    await this.sql(`CREATE SCHEMA ${this.#schema}; ${tables}`);
  }

  async dropSchema(): Promise<void> {
    await this.sql(`DROP SCHEMA IF EXISTS ${this.#schema} CASCADE`);
  }

  close(): Promise<void> {
    return this.#pool.end();
  }
}
