import { hash } from 'node:crypto';
import { sqlStateOf, sqlText } from '@synod/runtime/internal/postgres';
import { describeError } from '@synod/statechart/internal';
import type { CallDetails } from '../call.ts';
import { keyTakenError } from '../errors.ts';
import { batching } from './batches.ts';
import type { Database } from './database.ts';
import { createOnce, DEFAULT_SCHEMA, timeAfter } from './schema.ts';

const TABLE = `${DEFAULT_SCHEMA}.keys`;

const CREATE = `CREATE TABLE ${TABLE} (key text COLLATE "C" PRIMARY KEY, id text NOT NULL, expires timestamptz NOT NULL);
  CREATE INDEX ON ${TABLE} (expires)`;

const UNDEFINED_TABLE = '42P01';
const INSUFFICIENT_PRIVILEGE = '42501';

/** Expired keys are erased each time that this many have been added. */
const ERASE_AFTER = 500;

/** A role that may not use the table tries again after this many milliseconds. */
const DENIED_MS = 60_000;

/** The most early claims that are remembered. A transaction that aborts sooner never asks for its result. */
const MAX_EARLY = 10_000;

interface Claim {
  readonly key: string;
  readonly id: string;
  readonly keyTtlMs: number;
}

/**
 * Binds each key to the first transaction that brings it to a database. Hosts with different storages do not know each
 * other's keys, and would each apply the operation. The key of an aborted transaction stays bound too. A transaction
 * that aborts before it reaches the database learns nothing of this.
 */
export class Keys {
  readonly #database: Database;
  readonly #claim = batching((claims: Claim[]) => this.#send(claims));
  /** The holder that each early claim has found, by transaction. It is undefined after a failure. */
  readonly #early = new Map<string, Promise<string | undefined>>();
  #added = ERASE_AFTER;
  #deniedUntil = 0;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Begins a claim ahead of `claim`, which repeats it unless it has bound the key. */
  claimEarly(id: string, key: string, keyTtlMs: number): void {
    if (performance.now() < this.#deniedUntil || this.#early.has(id)) return;
    if (this.#early.size >= MAX_EARLY) this.#early.clear();
    const holder = this.#holderOf(id, key, keyTtlMs).catch(() => undefined);
    this.#early.set(id, holder);
  }

  /** @throws SynodError `TRANSACTION_KEY_TAKEN` if another transaction has the key. */
  async claim(id: string, key: string, { resource, keyTtlMs, warn }: CallDetails): Promise<void> {
    if (performance.now() < this.#deniedUntil) return;
    const early = this.#early.get(id);
    this.#early.delete(id);
    if (early && (await early) === id) return;
    const first = await this.#holderOf(id, key, keyTtlMs).catch((error: unknown) => {
      if (sqlStateOf(error) !== INSUFFICIENT_PRIVILEGE) throw error;
      this.#deniedUntil = performance.now() + DENIED_MS;
      const text = `${resource} cannot notice a key that a node with another storage has applied; let its role create or use ${TABLE}.`;
      warn('POSTGRES_KEYS_UNCHECKED', `${text} ${describeError((error as Error).cause)}`);
      return id;
    });
    if (first !== id) throw keyTakenError(String(first));
  }

  #holderOf(id: string, key: string, keyTtlMs: number): Promise<string | undefined> {
    return this.#claim({ key: hash('sha256', key).slice(0, 32), id, keyTtlMs });
  }

  async #send(claims: Claim[]): Promise<(claim: Claim) => string | undefined> {
    const ids = Object.fromEntries(claims.toReversed().map(({ key, id }) => [key, id]));
    const expires = timeAfter(Math.max(...claims.map(({ keyTtlMs }) => keyTtlMs)));
    // Apps and tenants in different schemas have their own keys. The order prevents deadlocks between batches.
    const text = `INSERT INTO ${TABLE} AS k SELECT concat(key, current_schema()), value, ${expires}
      FROM json_each_text(${sqlText(JSON.stringify(ids))}) ORDER BY 1
      ON CONFLICT (key) DO UPDATE SET id = CASE WHEN k.expires <= now() THEN excluded.id ELSE k.id END,
        expires = CASE WHEN k.expires <= now() THEN excluded.expires ELSE k.expires END
      RETURNING json_build_array(left(key, 32), id); ${this.#erasure(claims.length)}`;
    const insert = () => this.#database.transact<[string, string]>(text);
    const rows = await insert().catch(async (error: unknown) => {
      if (sqlStateOf(error) !== UNDEFINED_TABLE) throw error;
      await createOnce(this.#database, DEFAULT_SCHEMA, 'keys', CREATE);
      return insert();
    });
    const holders = new Map(rows);
    return ({ key }) => holders.get(key);
  }

  #erasure(count: number): string {
    const added = this.#added + count;
    this.#added = added < ERASE_AFTER ? added : 0;
    if (added < ERASE_AFTER) return '';
    return `DELETE FROM ${TABLE} WHERE key = ANY(ARRAY(
      SELECT key FROM ${TABLE} WHERE expires < now() ORDER BY expires LIMIT ${2 * added} FOR UPDATE SKIP LOCKED))`;
  }
}
