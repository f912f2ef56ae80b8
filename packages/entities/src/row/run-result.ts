// The result of a promise lies in the record of its run until the machine has taken it. Only this file knows how the
// record's fields express that.

/** The stored form. Use `resultOf` and `fieldsOfResult`. */
export interface ResultFields {
  readonly result?: Uint8Array;
  readonly arrived?: 'output' | 'error' | undefined;
}

/** A result that a restored machine takes without another call. `bytes` is the encoded value. */
export type StoredResult =
  /** The output of `fromSql`, stored by the transaction of its SQL. Discarding it would run that SQL twice. */
  | { readonly kind: 'committed'; readonly bytes: Uint8Array }
  /** The output of another promise, stored because the machine could not take it. */
  | { readonly kind: 'output'; readonly bytes: Uint8Array }
  /** The error of a promise, stored because the machine has failed while handling it. */
  | { readonly kind: 'error'; readonly bytes: Uint8Array };

export type RunResult =
  | StoredResult
  /** An output has arrived, but could not be stored. Only the process that made the call remembers it. */
  | { readonly kind: 'unstored' }
  /** The row knows of no result. */
  | { readonly kind: 'none' };

export function resultOf({ result: bytes, arrived }: ResultFields): RunResult {
  if (!bytes) return { kind: arrived ? 'unstored' : 'none' };
  return { kind: arrived ?? 'committed', bytes };
}

/** Undefined unless the row has the result's value. */
export function storedResultOf(run: ResultFields): StoredResult | undefined {
  const result = resultOf(run);
  return 'bytes' in result ? result : undefined;
}

export function fieldsOfResult(result: Exclude<RunResult, { kind: 'none' }>): ResultFields {
  if (result.kind === 'unstored') return { arrived: 'output' };
  return { result: result.bytes, arrived: result.kind === 'committed' ? undefined : result.kind };
}
