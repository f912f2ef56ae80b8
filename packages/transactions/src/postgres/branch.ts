import { hash } from 'node:crypto';
import {
  HIDES_WARNINGS,
  type PostgresClient,
  postgresFailedError,
  queryDurably,
  REPLICATED,
  sqlStateOf,
  sqlText,
  TRACK_UTILITY,
} from '@synod/runtime/internal/postgres';
import type { Database } from './database.ts';
import { cannotPrepareError, endedWorkError, invalidWorkError, preparedLostError } from './errors.ts';
import { runWork } from './work.ts';
import type { WorkReport } from './work-report.ts';
import { WorkSession } from './work-session.ts';

const UNDEFINED_OBJECT = '42704';
const IN_FAILED_TRANSACTION = '25P02';
const NOT_IN_PREREQUISITE_STATE = '55000';
const INVALID_PARAMETER = '22023';

/** No setting has this name. Reading it raises an error, for which plain SQL has no statement. */
const ENDED = 'synod_transaction_ended';

/** The server's limits are this many times the time for a vote, so that the node's own timers fire first. */
const GRACE = 1.25;

/**
 * COMMIT PREPARED runs outside a transaction, so no local setting can turn its warnings on.
 * An empty record after it in the log waits for the standby again, with warnings.
 */
const CONFIRM = `SELECT to_json(pg_logical_emit_message(true, 'synod', '')) WHERE ${HIDES_WARNINGS}`;

function explain(cause: { code?: string; message?: string; hint?: string }): Error {
  if (cause.hint?.includes('max_prepared_transactions'))
    return cannotPrepareError(cause.code === NOT_IN_PREREQUISITE_STATE ? '0' : 'used up', cause);
  if (cause.code === IN_FAILED_TRANSACTION)
    return invalidWorkError('ignored a failed statement; let the error pass, or roll back to a savepoint');
  if (cause.message?.includes(ENDED)) return endedWorkError();
  return postgresFailedError(cause, false);
}

/** Returns the first value of the first row. */
async function firstValue(client: PostgresClient, text: string): Promise<string> {
  const rows = await queryDurably(client, text, []).catch((error) => Promise.reject(explain(error)));
  return (rows as string[][])[0]?.[0] ?? '';
}

/**
 * Ends the waits of one `prepare` when its signal fires.
 * They share a listener, because Node adds and removes listeners slowly.
 */
class Interruption {
  readonly #signal: AbortSignal;
  #reject: ((reason: unknown) => void) | undefined;
  readonly #stop = () => this.#reject?.(this.#signal.reason);

  constructor(signal: AbortSignal) {
    this.#signal = signal;
    signal.addEventListener('abort', this.#stop);
  }

  /** Only one wait may be in progress. */
  wait<T>(promise: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#reject = reject;
      if (this.#signal.aborted) this.#stop();
      promise.then(resolve, reject);
    });
  }

  end(): void {
    this.#signal.removeEventListener('abort', this.#stop);
  }
}

/** One database's part in a transaction. A new object assumes nothing, because an earlier process may have begun it. */
export class Branch {
  readonly #database: Database;
  readonly #gid: string;
  readonly #report: WorkReport | undefined;
  /**
   * The `application_name` of the session until it has prepared.
   * Unlike an advisory lock, it lets `work` choose the isolation level.
   */
  readonly #mark: string;
  /**
   * PostgreSQL's number of the transaction, once PREPARE has succeeded. It shows whether a missing transaction was
   * lost. It cannot once that was prepared again by hand, or a new primary has committed another with this number.
   */
  #xid: string | undefined;
  #holdsNothing = false;
  #mayHideWarnings = true;
  /** Set while the transaction must commit, and the server lacks it. */
  #isLost = false;

  constructor(database: Database, gid: string, report?: WorkReport) {
    this.#database = database;
    this.#gid = gid;
    this.#report = report;
    // PostgreSQL cuts the name at 63 bytes.
    this.#mark = `synod:${hash('sha256', gid).slice(0, 32)}`;
  }

  async prepare(signal: AbortSignal, work: (client: unknown) => unknown, timeoutMs = 60_000): Promise<boolean> {
    this.#database.allowConnecting(timeoutMs);
    const limitMs = Math.min(Math.ceil(GRACE * timeoutMs), 2 ** 31 - 1);
    const beganAt = performance.now();
    let isSlow = false;
    for (let isFirst = true; ; isFirst = false) {
      const session = new WorkSession(this.#database, this.#mark, limitMs, signal, { beganAt, isFirst });
      session.isSlow = isSlow;
      try {
        return await this.#prepareIn(session, signal, work);
      } catch (error) {
        this.#database.tracking.noticeFailure(error);
        // The session gave way to others, and what `work` had read changed meanwhile.
        if (!session.hasStaleResults || signal.aborted) throw error;
        isSlow = session.isSlow;
      }
    }
  }

  async #prepareIn(session: WorkSession, signal: AbortSignal, work: (client: unknown) => unknown): Promise<boolean> {
    const interruption = new Interruption(signal);
    const run = (text: string) => interruption.wait(session.inTurn((client) => firstValue(client, text)));
    let isReusable = false;
    try {
      const { role, hidesWarnings } = await interruption.wait(session.begin()).catch((error: unknown) => {
        this.#holdsNothing = !session.client;
        throw postgresFailedError(error, this.#holdsNothing);
      });
      this.#mayHideWarnings = hidesWarnings;
      const rollBack = async () => {
        // A standby or a former primary refuses writes, and its connection must not return to the pool.
        isReusable = (await run('ROLLBACK; SHOW transaction_read_only')) === 'off';
        this.#holdsNothing = true;
      };
      const vote = await interruption.wait(runWork(session, work, this.#report)).catch(async (error) => {
        if (!signal.aborted) await rollBack().catch(() => {});
        throw error;
      });
      if (vote === false) {
        await rollBack();
        return false;
      }
      const untracked = this.#database.tracking.isSkipped ? `SET LOCAL ${TRACK_UTILITY} = off;` : '';
      // PREPARE alone reports no error in a failed transaction, or outside one. Only the role that prepares may commit.
      this.#xid = await run(`SELECT txid_current(), set_config('role', ${sqlText(role)}, true),
        current_setting(CASE current_setting('application_name') WHEN '${this.#mark}' THEN 'role' ELSE '${ENDED}' END), ${REPLICATED};
        ${untracked} PREPARE TRANSACTION ${sqlText(this.#gid)}`);
      isReusable = true;
      // An ORM sends a query that is not awaited only after `work` has returned. The commit would lack it.
      const misuse = session.misuse ?? this.#report?.misuse;
      if (misuse) throw misuse;
      return true;
    } finally {
      interruption.end();
      session.end(isReusable);
    }
  }

  async commit(): Promise<void> {
    const { query } = this.#database;
    if (this.#isLost) {
      const held = await query('SELECT to_json(gid) FROM pg_prepared_xacts WHERE gid = $1', this.#gid);
      // A repaired transaction has another number.
      if (held.length > 0) [this.#xid, this.#isLost] = [undefined, false];
    }
    if ((!this.#isLost && (await this.#finish('COMMIT'))) || !this.#xid) return;
    // The status is null if it is too old, and an error if the server has not reached the number.
    const [isLost] = await query<boolean>(`SELECT to_json(txid_status($1) <> 'committed')`, this.#xid).catch(
      (error: unknown) => (sqlStateOf(error) === INVALID_PARAMETER ? [true] : Promise.reject(error)),
    );
    this.#isLost = isLost === true;
    if (isLost) throw preparedLostError(this.#gid);
  }

  async abort(): Promise<void> {
    if (this.#holdsNothing) return;
    // The session may keep its locks while it waits for another, or run a PREPARE that is still on its way.
    if (!this.#xid) await this.#database.endSessions(`application_name = '${this.#mark}'`);
    await this.#finish('ROLLBACK');
  }

  /** Returns whether the prepared transaction existed. All other errors, such as "is busy", leave it open. */
  async #finish(verb: 'COMMIT' | 'ROLLBACK'): Promise<boolean> {
    const text = `${verb} PREPARED ${sqlText(this.#gid)}`;
    try {
      await this.#database.queryUntracked(text);
      if (verb === 'COMMIT' && this.#mayHideWarnings) await this.#database.transact(CONFIRM);
      return true;
    } catch (error) {
      if (sqlStateOf(error) === UNDEFINED_OBJECT) return false;
      this.#database.tracking.noticeFailure(error);
      throw error;
    }
  }
}
