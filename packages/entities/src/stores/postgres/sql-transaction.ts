import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  DURABLE,
  inOneTrip,
  isBehindPooler,
  isLockTimeout,
  type PostgresClient,
  queryWithin,
  sqlStateOf,
  sqlText,
} from '@synod/runtime/internal/postgres';
import type { ConnectionLoss, SqlTransaction } from '../../contract/sql-runs.ts';
import type { EntityWrite } from '../../contract/store.ts';
import { encodeRow, JoinedBytes } from './columns.ts';
import type { PostgresSet, StoredSet } from './set.ts';
import { IN_FAILED_TRANSACTION, invalidSqlError, LentClient } from './sql-client.ts';

/** The SQLSTATEs of a serialization failure and a deadlock. */
const CONFLICTS: unknown[] = ['40001', '40P01'];

/** The SQLSTATEs with which the server ends a session: a shutdown, a termination, or a transaction's time limit. */
const SESSION_ENDED = /^(57P|25P0[34])/;

/** The server waits this many milliseconds longer than the host, whose error names the limit. */
const GRACE_MS = 1_000;

/**
 * The app's transaction begins without a query, so that it can choose its isolation level.
 * Both transactions of this message have the same `now()`, which identifies the app's, also behind a pooler.
 */
const beginSql = (limitMs: number) => `BEGIN ISOLATION LEVEL READ COMMITTED;
  SELECT pg_backend_pid(), encode(timestamptz_send(now()), 'hex'), current_setting('role'); COMMIT;
  BEGIN; SET LOCAL idle_in_transaction_session_timeout = ${Math.min(limitMs + GRACE_MS, 2 ** 31 - 1)}`;

/**
 * Passes the values of the commit, which cannot have parameters.
 * In another transaction it returns no row, and the commit fails for lack of these values.
 */
const STAGE = `SELECT num_nulls(set_config('synod.write', $2, true), set_config('synod.data', $3, true),
    set_config('lock_timeout', $4, true), set_config('statement_timeout', $5, true), ${DURABLE})
  WHERE encode(timestamptz_send(now()), 'hex') = $1`;

/**
 * One message, so that a paused host holds neither the entity's row nor the lock that assignments need.
 * Deferred constraints come first, because they may wait. Above READ COMMITTED the token may be outdated,
 * but a new owner writes the row before it acts, and then the revision does not fit.
 */
const commitSql = (schema: string, role: string) =>
  `SET CONSTRAINTS ALL IMMEDIATE; SET LOCAL role = ${sqlText(role)}; CALL ${schema}.entity_commit_staged(); COMMIT`;

/** Only the session's own user may see and end its other sessions. */
const TERMINATE = `SELECT to_json(pg_terminate_backend(pid))
  FROM pg_stat_get_activity(CASE WHEN set_config('role', 'none', true) <> '' THEN $1::integer END)
  WHERE encode(timestamptz_send(xact_start), 'hex') = $2`;

type Session = readonly [pid: string, begunAt: string, role: string];

function withCauses(error: unknown): unknown[] {
  const chain = new Set([error]);
  for (const each of chain) chain.add(Object(each).cause);
  return [...chain];
}

const isConflict = (error: unknown): boolean => withCauses(error).some((each) => CONFLICTS.includes(Object(each).code));

/** The server may translate the severity, and a pooler has no SQLSTATE of its own. */
const endsSession = (error: unknown): boolean =>
  Object(error).severity === 'FATAL' || SESSION_ENDED.test(Object(error).code);

export class PostgresSqlTransaction implements SqlTransaction {
  readonly #set: PostgresSet;
  readonly #client: PostgresClient;
  readonly #lent: LentClient;
  readonly #onEnded: () => void;
  /** The set when the transaction began. */
  readonly #stored: StoredSet;
  #session: Session | undefined;
  /** The first error that has shown the connection to be lost. */
  #lostBy: unknown;
  /** Whether a statement may have been running at the end. */
  #wasBusy = false;
  /** `broken`: a statement of Synod has failed for a reason that lies outside the app's SQL. */
  #state: 'open' | 'committed' | 'broken' = 'open';

  constructor(set: PostgresSet, client: PostgresClient, onEnded: () => void) {
    this.#set = set;
    this.#client = client;
    this.#lent = new LentClient(client, (error) => set.options.warn(error.code, error.message, error));
    this.#onEnded = onEnded;
    this.#stored = set.stored;
    client.on('error', this.#onLost);
  }

  readonly #onLost = (error?: unknown): void => {
    this.#lostBy ??= endsSession(this.#lent.failure) ? this.#lent.failure : error;
  };

  get hasPooler(): boolean {
    return isBehindPooler(this.#client, Number(this.#session?.[0])) !== false;
  }

  async begin(limitMs: number): Promise<void> {
    [this.#session] = (await this.#query(beginSql(limitMs))) as Session[];
  }

  run(work: (client: unknown) => unknown): Promise<unknown> {
    return this.#lent.run(work);
  }

  async commit(write: EntityWrite): Promise<void> {
    const { id, stored, database } = this.#set;
    const [, begunAt, role] = this.#session as Session;
    const bytes = new JoinedBytes();
    const place = { set_id: id, identity: stored.identity, epoch: write.epoch ?? stored.epoch };
    const json = JSON.stringify(Object.assign(encodeRow(write, bytes), place));
    // The server gives up before the host does, and a wait for a lock ends first.
    const limits = [0.4, 0.9].map((share) => Math.ceil(share * database.timeoutMs));
    // An ORM may begin a query that the function has not awaited only after some ticks.
    await nextTurn();
    this.#lent.close();
    const stage = () => this.#query(STAGE, begunAt, json, bytes.all().toString('base64'), ...limits);
    const commit = () => this.#query(commitSql(database.schema, role));
    const send = () => [stage(), commit()] as const;
    // Behind an open cursor, the driver could not tell the answers apart.
    const [staged, committed] = await (this.#lent.isBusy ? Promise.allSettled(send()) : inOneTrip(this.#client, send));
    if (staged.status === 'rejected') throw staged.reason;
    if (staged.value.length === 0)
      throw invalidSqlError('ended its transaction; check whether it committed changes', { definite: false });
    if (committed.status === 'rejected') throw committed.reason;
    this.#state = 'committed';
  }

  isTransient(error: unknown): boolean {
    return (this.#state === 'broken' && !this.#lostBy) || isConflict(error) || isConflict(this.#lent.failure);
  }

  async lossOf(error: unknown): Promise<ConnectionLoss | undefined> {
    // A busy client gets no rollback, whose failure would have shown the loss.
    const reported = this.#wasBusy ? [this.#lent.failure, ...withCauses(error)].find(endsSession) : undefined;
    const cause = this.#lostBy ?? reported;
    if (!cause) return undefined;
    const isSameServer = `SELECT to_json(${this.#set.conditionOf(this.#stored)})`;
    const [hasAnswered] = await this.#set.database.query<boolean>(isSameServer).catch(() => []);
    return { cause, isOutage: !hasAnswered };
  }

  async end(): Promise<void> {
    this.#lent.revoke();
    this.#wasBusy = this.#lent.isBusy;
    const isReusable = this.#state === 'committed' || (await this.#rollBack());
    this.#client.off('error', this.#onLost);
    this.#client.release(!isReusable);
    // A session outlives its connection while a statement runs, and keeps its locks. It can never commit by itself.
    if (!isReusable && this.#session)
      await this.#set.database.query(TERMINATE, ...this.#session.slice(0, 2)).catch(() => {});
    this.#onEnded();
  }

  async #rollBack(): Promise<boolean> {
    if (this.#state === 'broken' || this.#wasBusy) return false;
    return queryWithin(this.#client, this.#set.database.timeoutMs, 'ROLLBACK', []).then(
      () => true,
      () => false,
    );
  }

  /** A lasting error, as of a deferred constraint, is thrown as `pg` has reported it. */
  async #query(text: string, ...values: unknown[]): Promise<unknown[]> {
    try {
      return await queryWithin(this.#client, this.#set.database.timeoutMs, text, values);
    } catch (error) {
      if (sqlStateOf(error) === IN_FAILED_TRANSACTION)
        throw invalidSqlError('ignored a failed statement; let the error pass, or use a savepoint', {
          cause: this.#lent.failure,
        });
      const { cause } = error as Error;
      const isLost = !Object(cause).severity || endsSession(cause) || sqlStateOf(error).startsWith('08');
      if (isLost) this.#onLost(cause);
      else if (!isLockTimeout(error)) throw cause;
      this.#state = 'broken';
      throw error;
    }
  }
}
