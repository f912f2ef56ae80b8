import type { EventEmitter } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import { beginForApp, type PostgresClient, postgresFailedError, queryDurably } from '@synod/runtime/internal/postgres';
import { isPlainDate, localPrototypeOf } from '@synod/statechart/internal';
import type { Database } from './database.ts';
import { resultChangedError } from './errors.ts';
import type { RunningStatement, WorkCall } from './lock-waits.ts';

const QUERY_CANCELED = '57014';

/** Stands for the unknown claim of a query whose connection was closed to make room in a pooler. */
const DISCONNECTED = 'disconnected';

/** A transaction with more rows and statements than this is not kept in memory, and so is not repeated. */
const MAX_ANSWERS = 10_000;

/** The outcome of a query. */
interface Outcome {
  /** The server's rows, command tags and error code, before the app's parsers or `work` could change them. */
  readonly answers: unknown[];
  result?: unknown;
  error?: { code?: string };
}

/**
 * The transaction in which `work` runs. If `LockWaits` displaces it, it rolls back and returns its connection. When the
 * lock is free, it repeats its queries on another connection. It continues only if they have the results that `work`
 * has seen.
 */
export class WorkSession {
  readonly #database: Database;
  readonly #mark: string;
  readonly #limitMs: number;
  readonly #signal: AbortSignal;
  readonly #call: WorkCall;
  readonly #history: { readonly args: unknown[]; readonly answers: unknown[] }[] = [];
  #answerCount = 0;
  #hasRows = false;
  #last: Promise<unknown> = Promise.resolve();
  #isConnected = false;
  /** Once it is set, all further queries fail. */
  #failure: unknown;
  /** The current connection, or the last one while the transaction is displaced. Missing until `begin` has got one. */
  client!: PostgresClient & { connection?: EventEmitter; getTransactionStatus?(): unknown };
  isRepeatable = true;
  hasStaleResults = false;
  /** Set once a query was disconnected although it waited for no lock. If that recurred, it might never finish. */
  isSlow = false;
  /** The rule that `work` has broken. It can be set after `work` has returned. */
  misuse: Error | undefined;
  #isDisplaced = false;

  constructor(database: Database, mark: string, limitMs: number, signal: AbortSignal, call: WorkCall) {
    this.#database = database;
    this.#mark = mark;
    this.#limitMs = limitMs;
    this.#signal = signal;
    this.#call = call;
  }

  /**
   * Whether `work` has ended the transaction. Older versions of `pg` cannot tell.
   * The server's check before PREPARE then notices it.
   */
  get hasEnded(): boolean {
    return !this.#isDisplaced && this.client.getTransactionStatus?.() === 'I';
  }

  /** Behind a pooler, it resolves once `Admission` has let the transaction in. */
  async begin(): ReturnType<typeof beginForApp> {
    const { pooler, tracking } = this.#database;
    const { admission } = pooler;
    const beginAfter = (first: string) =>
      beginForApp(this.#usableClient(), this.#mark, this.#limitMs, first, tracking.isSkipped);
    for (;;) {
      this.#signal.throwIfAborted();
      const turn = admission.join(this, this.#call.beganAt, this.#signal);
      // This wait is no sign of a full pooler: the admitted transactions may queue for one lock.
      if (turn) await turn;
      await this.#connect().catch((error: unknown) => {
        admission.release(this);
        throw error;
      });
      const sentAt = performance.now();
      const begun = await pooler.watch(beginAfter(''));
      pooler.exists = begun.hasPooler;
      if (!begun.hasPooler) return begun;
      const waitedMs = performance.now() - sentAt;
      const verdict = await pooler.watch(admission.judge(this, () => this.#usableClient(), waitedMs));
      if (verdict === 'enter') return begun;
      if (verdict === 'restart') return beginAfter('ROLLBACK;');
      await this.#rollBack();
    }
  }

  async #connect(): Promise<void> {
    this.#signal.throwIfAborted();
    this.client = await this.#database.connect(this.#limitMs);
    this.#isConnected = true;
    if (this.#failure) this.#release(true);
    // `pg.native` does not show the server's answers.
    if (!this.client.connection) this.isRepeatable = false;
  }

  async #rollBack(): Promise<void> {
    await queryDurably(this.#usableClient(), 'ROLLBACK', []);
    this.#release(true);
  }

  /** Calls `use` after all earlier queries. */
  inTurn<T>(use: (client: PostgresClient) => T | Promise<T>): Promise<T> {
    const result = this.#last.then(() => use(this.#usableClient()));
    this.#last = result.catch(() => {});
    return result;
  }

  /** Takes the arguments of `client.query`, without a callback. */
  query(config: unknown, values: unknown): Promise<unknown> {
    const args = [this.#copyConfig(config), this.#copy(values)];
    return this.inTurn(async () => {
      let outcome = await this.#send(args);
      while (typeof outcome === 'string') outcome = (await this.#move(outcome)) ?? (await this.#send(args));
      if (this.isRepeatable) this.#history.push({ args, answers: outcome.answers });
      if (outcome.error) throw outcome.error;
      return outcome.result;
    });
  }

  end(isReusable: boolean): void {
    this.#failure ??= this.#signal.reason ?? 'the transaction has ended';
    this.#release(isReusable);
  }

  #release(isReusable: boolean): void {
    if (this.#isConnected) this.client.release(!isReusable);
    this.#isConnected = false;
    this.#database.pooler.admission.release(this);
  }

  #usableClient(): WorkSession['client'] {
    if (this.#failure) throw this.#failure;
    return this.client;
  }

  /** The query of an SQL builder may have getters, which a spread omits. */
  #copyConfig(config: unknown): unknown {
    if (typeof config !== 'object' || config === null) return config;
    const { text, name, rowMode, types, values } = config as Record<string, unknown>;
    return { ...config, text, name, rowMode, types, values: this.#copy(values) };
  }

  /** `work` may change a parameter after its query. */
  #copy(value: unknown): unknown {
    if (Object(value) !== value || !this.isRepeatable) return value;
    if (Buffer.isBuffer(value)) return Buffer.from(value);
    const prototype = localPrototypeOf(value as object);
    if (prototype === Array.prototype) return (value as unknown[]).map((each) => this.#copy(each));
    if (isPlainDate(value)) return new Date(value);
    const { toJSON, toPostgres } = value as Record<string, unknown>;
    if (prototype === Object.prototype && !toJSON && !toPostgres)
      return Object.fromEntries(Object.entries(value as object).map(([key, each]) => [key, this.#copy(each)]));
    this.isRepeatable = false;
    return value;
  }

  /** Returns the outcome, or the claim that has displaced the query. */
  async #send(args: unknown[]): Promise<Outcome | string> {
    const client = this.#usableClient();
    const { isRepeatable } = this;
    const outcome: Outcome = { answers: [] };
    const record = ({ fields, text }: { fields?: unknown[]; text?: string }) => {
      if (fields) this.#hasRows = true;
      if (++this.#answerCount > MAX_ANSWERS) this.isRepeatable = false;
      else outcome.answers.push(fields ?? text);
    };
    let isDisconnected = false;
    const disconnect = () => {
      // The query may have returned too many rows since it began.
      if (!this.isRepeatable) return;
      isDisconnected = true;
      this.#release(false);
    };
    const running: RunningStatement = {
      mark: this.#mark,
      beganAt: this.#call.beganAt,
      isFirst: this.#call.isFirst,
      startedAt: performance.now(),
      isRepeatable,
      followsRows: this.#hasRows,
      disconnect: isRepeatable && !this.isSlow ? disconnect : undefined,
    };
    this.#database.lockWaits.add(running);
    client.connection?.on('dataRow', record).on('commandComplete', record);
    try {
      outcome.result = await Reflect.apply(client.query, client, args);
    } catch (error) {
      outcome.error = error as { code?: string };
      outcome.answers.push(outcome.error.code);
    }
    client.connection?.off('dataRow', record).off('commandComplete', record);
    this.#database.lockWaits.delete(running);
    // A late cancellation must not hit the next query.
    const claim = running.displacement && (await running.displacement);
    if (isDisconnected) return DISCONNECTED;
    return claim && outcome.error?.code === QUERY_CANCELED ? claim : outcome;
  }

  async #giveWay(claim: string): Promise<void> {
    const { lockWaits } = this.#database;
    if (claim === DISCONNECTED) {
      this.isSlow = await lockWaits.isWorking(this.#mark);
      // The session outlives its connection, and keeps its locks.
      return this.#database.endSessions(`application_name = '${this.#mark}'`);
    }
    await this.#rollBack();
    if (!this.#signal.aborted) await lockWaits.untilFree(claim, this.#call.beganAt, this.#signal);
  }

  /** Waits without a connection, and repeats the earlier queries. Returns a claim if one of them is displaced. */
  async #move(claim: string): Promise<string | undefined> {
    this.#isDisplaced = true;
    this.#answerCount = 0;
    try {
      await this.#giveWay(claim);
      await this.begin();
    } catch (error) {
      this.#failure ??= postgresFailedError(error, false);
      throw this.#failure;
    }
    this.#isDisplaced = false;
    for (const [at, { args, answers }] of this.#history.entries()) {
      const outcome = await this.#send(args);
      if (typeof outcome === 'string') return outcome;
      this.hasStaleResults ||= !isDeepStrictEqual(outcome.answers, answers);
      if (this.hasStaleResults) this.#failure ??= resultChangedError(at + 1, outcome.error);
    }
    return undefined;
  }
}
