import { hash } from 'node:crypto';
import { assert, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { isPool, type PostgresPool, sqlArray, sqlText } from '@synod/runtime/internal/postgres';
import type { DecisionStore, NewRecord, RecordChange, StoredRecord } from '../decisions.ts';
import type { Decision, Decisions } from '../types.ts';
import { batching } from './batches.ts';
import { type Database, openDatabase } from './database.ts';
import { createOnce, DEFAULT_SCHEMA, intervalOf, timeAfter } from './schema.ts';

const FORMAT = 1;

/** The most records that one call takes over, and the most that it erases. */
const MAX_TAKEN = 200;
const MAX_ERASED = 10_000;

const ROW = `json_build_array(d.id, d.key, d.resources, d.decision, encode(d.reason, 'hex'), d.finished)`;

type Row = [id: string, key: string, resources: string, Decision | null, reason: string | null, finished: boolean];
type Insert = NewRecord & { readonly key: string };
type Request = Insert | RecordChange;

const recordOf = ([id, , resources, decision, reason, isFinished]: Row): StoredRecord => ({
  id,
  resources: resources.split(' '),
  decision: decision ?? undefined,
  reason: reason === null ? undefined : Buffer.from(reason, 'hex').toString(),
  isFinished,
});

const isInsert = (request: Request): request is Insert => 'key' in request;
const hexOf = (data: Uint8Array | string) => Buffer.from(data).toString('hex');

/** The SQL for a table with these columns. Its shape does not depend on the number of rows. */
const tableSql = (rows: object[], columns: string): string =>
  `json_to_recordset(${sqlText(JSON.stringify(rows))}) c (${columns})`;

/**
 * One row for each transaction. `due` is the end of its lease, or its expiry once it has finished.
 * A decision is read by writing its row, because only a write waits until the synchronous standby has it.
 */
class PostgresDecisions implements DecisionStore {
  readonly kind = 'decisions';
  readonly #database: Database;
  readonly #schema: string;
  readonly #table: string;
  readonly #request = batching((requests: Request[]) => this.#send(requests));

  constructor(database: Database, schema: string) {
    this.#database = database;
    this.#schema = schema;
    this.#table = `"${schema}".decisions`;
  }

  async open(token: string, connectMs = 0): Promise<string> {
    this.#database.allowConnecting(connectMs);
    const meta = `"${this.#schema}".decision_store`;
    const create = `CREATE TABLE ${meta} (identity text PRIMARY KEY, format int NOT NULL);
      CREATE TABLE ${this.#table} (id text COLLATE "C" PRIMARY KEY, key text COLLATE "C" NOT NULL UNIQUE,
        resources text NOT NULL, operations bytea NOT NULL, due timestamptz NOT NULL,
        decision text CHECK (decision IN ('commit', 'abort')), reason bytea, finished boolean NOT NULL DEFAULT false);
      CREATE INDEX ON ${this.#table} (finished, due)`;
    await createOnce(this.#database, this.#schema, 'decision_store', create);
    const [stored] = await this.#database.transact<{ identity: string; format: number }>(
      `LOCK ${meta} IN EXCLUSIVE MODE; INSERT INTO ${meta} SELECT ${sqlText(token)}, ${FORMAT} WHERE NOT EXISTS (TABLE ${meta});
      SELECT to_json(m) FROM ${meta} m`,
    );
    if (stored?.format !== FORMAT)
      throw new SynodError('STORAGE_VERSION', `The stored decisions have format ${stored?.format}; upgrade Synod.`);
    return stored.identity;
  }

  /** A key is stored as its hash, which fits any encoding. A transaction without a key has its id in that place. */
  async begin(record: NewRecord): Promise<StoredRecord> {
    const key = record.key === undefined ? record.id : hash('sha256', record.key);
    const stored = await this.#request({ ...record, key }, record.operations.length);
    assert(stored !== undefined, 'an insert returns the row of its key');
    return stored;
  }

  update(change: RecordChange): Promise<StoredRecord | undefined> {
    return this.#request(change);
  }

  async operationsOf(id: string): Promise<Uint8Array | undefined> {
    const [hex] = await this.#database.transact<string>(
      `SELECT to_json(encode(operations, 'hex')) FROM ${this.#table} WHERE id = ${sqlText(id)}`,
    );
    return hex === undefined ? undefined : Buffer.from(hex, 'hex');
  }

  async takeOverdue(except: readonly string[], leaseMs: number): Promise<StoredRecord[]> {
    const isDue = (condition: string, limit: number) => `id = ANY(ARRAY(SELECT id FROM ${this.#table}
      WHERE ${condition} AND due < now() ORDER BY due LIMIT ${limit} FOR UPDATE SKIP LOCKED))`;
    const rows = await this.#database.transact<Row>(`DELETE FROM ${this.#table} WHERE ${isDue('finished', MAX_ERASED)};
      UPDATE ${this.#table} d SET due = ${timeAfter(leaseMs)}
      WHERE ${isDue(`NOT finished AND id <> ALL(${sqlArray(except)})`, MAX_TAKEN)} RETURNING ${ROW}`);
    return rows.map(recordOf);
  }

  async #send(requests: Request[]): Promise<(request: Request) => StoredRecord | undefined> {
    const inserts = new Map<string, Insert>();
    const changes = new Map<string, RecordChange>();
    // A statement changes each row once. The earlier request wins.
    for (const request of requests) {
      if (isInsert(request)) inserts.set(request.key, inserts.get(request.key) ?? request);
      else changes.set(request.id, { ...request, ...changes.get(request.id) });
    }
    // Each of the two transactions locks its rows in the order of their keys. As one transaction, they could deadlock.
    const [inserted, changed] = await Promise.all([
      inserts.size > 0 ? this.#database.transact<Row>(this.#insert([...inserts.values()])) : [],
      changes.size > 0 ? this.#database.transact<Row>(this.#update([...changes.values()])) : [],
    ]);
    const byId = new Map(changed.map((row) => [row[0], row]));
    const byKey = new Map(inserted.map((row) => [row[1], row]));
    return (request) => {
      const row = isInsert(request) ? byKey.get(request.key) : byId.get(request.id);
      return row && recordOf(row);
    };
  }

  #insert(inserts: Insert[]): string {
    const rows = inserts
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .map(({ id, key, resources, operations, leaseMs }) => ({
        id,
        key,
        resources: resources.join(' '),
        operations: hexOf(operations),
        lease: intervalOf(leaseMs),
      }));
    return `INSERT INTO ${this.#table} AS d (id, key, resources, operations, due)
      SELECT id, key, resources, decode(operations, 'hex'), now() + lease
      FROM ${tableSql(rows, 'id text, key text, resources text, operations text, lease interval')}
      ON CONFLICT (key) DO UPDATE SET due = d.due RETURNING ${ROW}`;
  }

  #update(changes: RecordChange[]): string {
    const rows = changes.map(({ id, decision, reason, leaseMs, keepMs, freesKey = false }) => ({
      id,
      decision,
      reason: reason && hexOf(reason),
      lease: leaseMs === undefined ? null : intervalOf(leaseMs),
      keep: keepMs === undefined ? null : intervalOf(keepMs),
      frees: freesKey,
    }));
    const ids = sqlArray(changes.map(({ id }) => id));
    const lock = `SELECT 'null' FROM (SELECT FROM ${this.#table} WHERE id = ANY(${ids})
      ORDER BY key FOR UPDATE) locked HAVING count(*) < 0;`;
    return `${changes.length > 1 ? lock : ''} UPDATE ${this.#table} d SET decision = coalesce(d.decision, c.decision),
        reason = CASE WHEN d.decision IS NULL THEN decode(c.reason, 'hex') ELSE d.reason END,
        key = CASE WHEN c.frees THEN d.id ELSE d.key END,
        finished = d.finished OR c.keep IS NOT NULL,
        due = greatest(d.due, now() + c.lease, now() + c.keep)
      FROM ${tableSql(rows, 'id text, decision text, reason text, lease interval, keep interval, frees boolean')}
      WHERE d.id = c.id AND d.id = ANY(${ids}) RETURNING ${ROW}`;
  }
}

interface PostgresDecisionsOptions {
  /** The schema of the tables. It is created if missing. Each app needs its own. Default: `synod_transactions`. */
  readonly schema?: string | undefined;
}

/**
 * Keeps decisions and keys in a PostgreSQL database, for the option `decisions` of `transactions`.
 * It never ends the pool.
 * @throws SynodError `POSTGRES_INVALID`
 */
export function postgresDecisions(pool: PostgresPool, options: PostgresDecisionsOptions = {}): Decisions {
  checkNodeOptions('postgresDecisions', options, 'schema');
  if (typeof options !== 'object' || options === null)
    throw new SynodError(
      'POSTGRES_INVALID',
      'Invalid options of postgresDecisions; pass an object, such as { schema }.',
    );
  const { schema = DEFAULT_SCHEMA } = options;
  if (!isPool(pool))
    throw new SynodError('POSTGRES_INVALID', 'postgresDecisions needs a pool; pass new pg.Pool({ connectionString }).');
  if (typeof schema !== 'string' || !/^[\w-]{1,63}$/.test(schema))
    throw new SynodError('POSTGRES_INVALID', 'Invalid option schema; use 1 to 63 letters, digits, "_" or "-".');
  return new PostgresDecisions(openDatabase(pool), schema);
}
