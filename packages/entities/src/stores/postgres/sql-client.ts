import { SynodError } from '@synod/protocol';
import { PoolGuard, type PostgresClient, transactionControlIn } from '@synod/runtime/internal/postgres';

export const IN_FAILED_TRANSACTION = '25P02';

export const invalidSqlError = (what: string, options?: { cause?: unknown; definite?: boolean }) =>
  new SynodError('POSTGRES_WORK_INVALID', `The function of fromSql ${what}.`, options);

type Callback = (error: unknown, result?: unknown) => void;
type QueryConfig = { text?: string; submit?: unknown; callback?: unknown };

/** The result of a query without the parsers of `pg`, which cannot be stored. */
function plainResult(result: unknown): unknown {
  if (Array.isArray(result)) return result.map(plainResult);
  const { command, rowCount, oid, rows, fields } = result as Record<string, unknown> & { fields?: object[] };
  return { command, rowCount, oid, rows, fields: fields?.map((field) => ({ ...field })) };
}

/** Lends a client to the app's function, which can neither end the transaction nor reach the client's next user. */
export class LentClient {
  /** The error of the statement that has failed the transaction. A rollback to a savepoint clears it. */
  failure: unknown;
  readonly #client: PostgresClient;
  readonly #onLateUse: (error: SynodError) => void;
  readonly #pools = new PoolGuard('fromSql');
  #running = 0;
  #hasCursor = false;
  #misuse: SynodError | undefined;
  #phase: 'running' | 'returned' | 'aborted' = 'running';

  constructor(client: PostgresClient, onLateUse: (error: SynodError) => void) {
    this.#client = client;
    this.#onLateUse = onLateUse;
  }

  /** Whether a statement may still run. */
  get isBusy(): boolean {
    return this.#running > 0 || this.#hasCursor;
  }

  async run(work: (client: unknown) => unknown): Promise<unknown> {
    const own = { query: this.#query.bind(this), release() {} };
    const view = new Proxy(this.#client, {
      get: (client, name) => Reflect.get(Object.hasOwn(own, name) ? own : client, name),
      set: (_, name, value) => Reflect.set(own, name, value),
    });
    try {
      const result = await this.#pools.follow(() => work(view));
      // The caller of that query may have further statements, which would be missing from the commit.
      if (this.#running > 0) throw invalidSqlError('returned during a query; await every query');
      this.#check();
      return result;
    } catch (error) {
      // An ORM may have wrapped the error that names the cause.
      throw this.#pools.misuse ?? this.#misuse ?? error;
    } finally {
      if (this.#phase === 'running') this.#phase = 'returned';
    }
  }

  /** Call it just before the commit. It throws if the function has broken a rule, also after its return. */
  close(): void {
    this.#pools.end();
    this.#check();
  }

  #check(): void {
    const misuse = this.#pools.misuse ?? this.#misuse;
    if (misuse) throw misuse;
  }

  revoke(): void {
    this.#pools.end();
    if (this.#phase === 'running') this.#phase = 'aborted';
  }

  #refusalOf(text: string): Error | undefined {
    if (this.#phase === 'aborted') return new Error('The transaction of fromSql has been rolled back.');
    if (this.#phase === 'returned') {
      this.#misuse = invalidSqlError('used its client after it returned, so that query did not run; await every query');
      this.#onLateUse(this.#misuse);
    }
    const control = transactionControlIn(text)?.toUpperCase();
    if (control)
      this.#misuse ??= invalidSqlError(`sent ${control} inside its transaction; remove it, or use a savepoint`);
    return this.#misuse;
  }

  #query(...args: [string | QueryConfig, ...unknown[]]): unknown {
    const config = typeof args[0] === 'string' ? { text: args[0] } : args[0];
    const refusal = this.#refusalOf(String(config.text));
    if (config.submit || config.callback) {
      // The caller of a cursor or a stream would not see a rejection.
      if (refusal) throw refusal;
      this.#hasCursor = true;
      return Reflect.apply(this.#client.query, this.#client, args);
    }
    const callback = typeof args.at(-1) === 'function' && (args.pop() as Callback);
    const result = refusal ? Promise.reject(refusal) : this.#send(args);
    // A query that nobody awaits must not end the process.
    result.catch(() => {});
    return callback ? void result.then((value) => callback(null, value), callback) : result;
  }

  async #send(args: unknown[]): Promise<unknown> {
    this.#running++;
    try {
      const result: unknown = await Reflect.apply(this.#client.query, this.#client, args);
      this.failure = undefined;
      return plainResult(result);
    } catch (error) {
      if (Object(error).code !== IN_FAILED_TRANSACTION) this.failure = error;
      throw error;
    } finally {
      this.#running--;
    }
  }
}
