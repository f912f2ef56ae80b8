import { SynodError } from '@synod/protocol';
import { BEGIN_BRIEFLY, DURABLE, sqlStateOf, sqlText } from '@synod/runtime/internal/postgres';
import type { PostgresDatabase } from './database.ts';
import { epochOf } from './routine-parts.ts';

/** The SQLSTATEs of a missing schema, table, column and routine. */
const MISSING = ['3F000', '42P01', '42703', '42883'];

/** The SQLSTATEs of a function that is forbidden, missing or unsupported. */
const UNAVAILABLE = ['42501', '42883', '0A000'];

/** The SQLSTATEs that are not from a failed connection, a lack of resources, a lock, a cancellation or a shutdown. */
const LASTING = /^(?!08|28|53|55P03|57)(\d|P0|XX)/;

/** Logical replication copies no sequence. Each try to add a set then skips one id that is in use. */
const MAX_OPEN_TRIES = 1_000;

/** A query without parameters is no routine, and needs these to use its index whatever the statistics say. */
const ORDERED_SCAN = `${BEGIN_BRIEFLY} SET LOCAL enable_sort = off;`;

/** A row of `entity_sets`, and where it was found. */
export interface StoredSet {
  readonly id: number;
  readonly shards: number;
  readonly identity: string;
  readonly epoch: string;
  /** Whether its rows come from an earlier schema, and have yet to get their marks of trouble. */
  readonly lacksMarks: boolean;
  /** Changes when a standby is promoted, if the server tells that. */
  readonly timeline?: string | undefined;
}

interface SetOptions {
  readonly name: string;
  readonly shards: number;
  readonly onReset: (() => void) | undefined;
  warn(code: string, text: string, error?: unknown): void;
}

const noRowsIf = (states: string[]) => (error: unknown) =>
  states.includes(sqlStateOf(error)) ? [] : Promise.reject(error);

export async function findSet({ leaseQuery, schema }: PostgresDatabase, name: string): Promise<StoredSet | undefined> {
  // A standby refuses READ WRITE. Its rows may be old.
  const [found] = await leaseQuery<StoredSet>(`${BEGIN_BRIEFLY} SET TRANSACTION READ WRITE;
    SELECT json_build_object('id', id, 'shards', cardinality(tokens), 'identity', identity,
      'lacksMarks', lacks_marks, 'epoch', ${epochOf(schema)})
    FROM ${schema}.entity_sets WHERE name = ${sqlText(name)}`).catch(noRowsIf(MISSING));
  if (!found) return undefined;
  // It names the table in this cluster and its physical copies, if the role may know that.
  const [lineage] = await leaseQuery<string>(
    `SELECT to_json(concat_ws(' ', system_identifier, oid, '${schema}.entity_sets'::regclass::oid))
    FROM pg_control_system(), pg_database WHERE datname = current_database() AND ${epochOf(schema)} = $1`,
    found.epoch,
  ).catch(noRowsIf(UNAVAILABLE));
  // Some managed servers have no WAL files, and fail with codes of their own.
  const [timeline] = await leaseQuery<string>(
    `SELECT to_json(left(pg_walfile_name(pg_current_wal_lsn()), 8)) WHERE ${epochOf(schema)} = $1`,
    found.epoch,
  ).catch((error) => (LASTING.test(sqlStateOf(error)) ? [] : Promise.reject(error)));
  return { ...found, timeline: lineage && timeline && `${lineage} ${timeline}` };
}

/**
 * The entities of one name in one database.
 * Each query checks that it has reached them, since a pooler may change the server at any time.
 */
export class PostgresSet {
  readonly database: PostgresDatabase;
  readonly options: SetOptions;
  readonly id: number;
  stored: StoredSet;
  #isLost = false;
  #checking: Promise<void> | undefined;

  static async open(database: PostgresDatabase, options: SetOptions): Promise<PostgresSet> {
    const { name, shards } = options;
    const { schema, query } = database;
    for (let tries = 0; tries < MAX_OPEN_TRIES; tries++) {
      const stored = await findSet(database, name);
      if (stored) return new PostgresSet(database, options, stored);
      const request = sqlText(JSON.stringify({ name, shards }));
      await query(`${BEGIN_BRIEFLY} SELECT ${schema}.entity_open(${request}), ${DURABLE}`);
    }
    throw new SynodError(
      'POSTGRES_FAILED',
      `The sequence ${schema}.entity_sets_id_seq returns ids that are in use; set it to the highest id in entity_sets.`,
    );
  }

  constructor(database: PostgresDatabase, options: SetOptions, stored: StoredSet) {
    this.database = database;
    this.options = options;
    this.id = stored.id;
    this.stored = stored;
  }

  /** An SQL condition that holds where `stored` is still true. */
  conditionOf({ id, identity, epoch }: StoredSet): string {
    return `${this.database.schema}.entity_is(${id}, ${sqlText(identity)}, ${sqlText(epoch)})`;
  }

  read<Row>(select: string, ...values: unknown[]): Promise<Row[]> {
    return this.checked(async (stored) => {
      const text = `SELECT ${this.conditionOf(stored)}::text UNION ALL (${select})`;
      const rows = await this.database.query<Row | true>(values.length > 0 ? text : ORDERED_SCAN + text, ...values);
      return rows.includes(true) ? rows.filter((row): row is Row => row !== true) : undefined;
    });
  }

  /** Call it within `checked`. */
  async write<Result>(
    { identity, epoch }: StoredSet,
    kind: 'commit' | 'ownership',
    request: object,
    data?: Buffer,
    history?: object,
  ): Promise<Result | undefined> {
    const { schema, query } = this.database;
    const values = [kind, this.id, JSON.stringify(request), data];
    const call = `CALL ${schema}.entity_write_if($1, $2, $3, $4, $5, $6, $7, NULL)`;
    const [result] = await query<Result>(call, ...values, JSON.stringify(history), identity, epoch);
    return result;
  }

  /**
   * Runs `call`, which has no effect and no result if the condition of `stored` fails.
   * Then it looks for the set, and tries once more.
   */
  async checked<Result>(call: (stored: StoredSet) => Promise<Result | undefined>): Promise<Result> {
    try {
      const result = !this.#isLost && (await call(this.stored));
      if (result) return result;
    } catch (error) {
      if (!MISSING.includes(sqlStateOf(error))) throw error;
    }
    await this.check();
    return (await call(this.stored)) ?? this.#lost('reaches different servers by turns');
  }

  /** Reads `stored` again. @throws SynodError `POSTGRES_STORE_CHANGED`. */
  check(): Promise<void> {
    this.#checking ??= this.#check().finally(() => {
      this.#checking = undefined;
    });
    return this.#checking;
  }

  async #check(): Promise<void> {
    const found = await findSet(this.database, this.options.name);
    const { id, shards, identity } = this.stored;
    if (found?.identity !== identity || found.id !== id || found.shards !== shards)
      return this.#lost('now reaches another database, or tables that were replaced or migrated');
    const isReset = this.#isLost || found.epoch !== this.stored.epoch;
    this.#isLost = false;
    this.stored = found;
    if (isReset) this.options.onReset?.();
  }

  #lost(what: string): never {
    this.#isLost = true;
    const error = new SynodError(
      'POSTGRES_STORE_CHANGED',
      `The pool of the entities "${this.options.name}" ${what}; point it at their database again, or restart the instance to use the new one.`,
    );
    this.options.warn(error.code, error.message);
    throw error;
  }
}
