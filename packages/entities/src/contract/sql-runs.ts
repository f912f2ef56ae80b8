import type { EntityTable, EntityWrite } from './store.ts';

// The transactions of `fromSql`. Each commits with a write of its entity's row, which holds the result.
// So the row's revision decides between that commit and every other write, and a load tells the outcome.

export interface ConnectionLoss {
  readonly cause: unknown;
  /** Whether the database did not answer right after the loss, or has restarted. */
  readonly isOutage: boolean;
}

export interface SqlTransaction {
  /** Calls the app's function once, with a client in the transaction. */
  run(work: (client: unknown) => unknown): Promise<unknown>;
  /**
   * Commits the app's statements and `write` together, if the conditions of `write` hold. Otherwise it rejects.
   * The write changes an existing row, and has no history.
   * A call that rejects may still take effect, while those conditions hold.
   * It must limit its own wait.
   */
  commit(write: EntityWrite): Promise<void>;
  /**
   * Whether an error of `run` or `commit` calls for a new transaction instead of a failure:
   * a deadlock, a serialization failure, a refused write, or a lock that was not granted in time.
   */
  isTransient(error: unknown): boolean;
  /** Resolves with the loss of the connection, if that may have caused the error. Call it after `end`. */
  lossOf?(error: unknown): Promise<ConnectionLoss | undefined>;
  /** Rolls back what is not committed. It is called once, maybe during `run` but not `commit`, and never rejects. */
  end(): Promise<void>;
}

export interface SqlRuns {
  /** Says why the table cannot run such transactions at all. */
  refusal?(): string | undefined;
  /**
   * Waits for a connection, and begins a transaction. After a rejection, it is called again.
   * The database rolls the transaction back if its host is silent for longer than `limitMs`.
   */
  begin(limitMs: number, signal: AbortSignal): Promise<SqlTransaction>;
}

/** Only PostgreSQL's table has the property `sqlRuns`. */
export const sqlRunsOf = (table: EntityTable): SqlRuns | undefined => (table as { sqlRuns?: SqlRuns }).sqlRuns;
