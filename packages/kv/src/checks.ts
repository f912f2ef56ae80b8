import { checkOptions } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { KvLifetime, KvTransaction } from './api.ts';
import type { KvFilter } from './changes.ts';
import { type OperationRefusal, type Transaction, transaction } from './commands.ts';
import { leaseFull, leaseNotFound, requestInvalid, transactionTooLarge } from './errors.ts';
import { MAX_DELETED_KEYS, MAX_OPERATIONS, MAX_TRANSACTION_BYTES, prefixProblem, utf8Length } from './limits.ts';
import { lifetimeFields } from './schemas.ts';
import { transactionSize } from './units.ts';

// Input is validated before it is sent: a leader drops an invalid command without an answer.

/** Validates an input. `name` identifies it in the error. @throws SynodError `KV_REQUEST_INVALID`. */
export function validateInput<S extends v.GenericSchema>(schema: S, input: unknown, name?: string): v.InferOutput<S> {
  const { success, output, issues } = v.safeParse(schema, input, { abortEarly: true });
  if (success) return output;
  const [issue] = issues;
  const place = [name, v.getDotPath(issue)].filter(Boolean).join('.');
  // The issue's message quotes the input, which may be long.
  const why = issue.message.slice(0, 200).replace(/\.$/, '');
  throw requestInvalid(place === '' ? why : `${place}: ${why}`);
}

/** @throws SynodError `KV_KEY_INVALID`. */
export function checkPrefix(prefix: string): void {
  if (typeof prefix !== 'string') throw requestInvalid('a prefix is text');
  const problem = prefixProblem(prefix);
  if (problem) throw problem;
}

/** Without a revision, `cas` would write unconditionally. @throws SynodError `KV_REQUEST_INVALID`. */
export function checkedRevision(revision: number): number {
  if (Number.isSafeInteger(revision) && revision >= 0) return revision;
  throw requestInvalid('the revision of cas is a whole number, or 0 for a key that must not exist');
}

/** Validates a lifetime and returns only the field that is set. */
export function checkedLifetime({ lease, ttlMs }: KvLifetime): KvLifetime {
  if (lease === undefined)
    return ttlMs === undefined ? {} : { ttlMs: validateInput(lifetimeFields.ttlMs, ttlMs, 'ttlMs') };
  if (ttlMs !== undefined) throw requestInvalid('a key has either a lease or a time to live');
  return { lease: validateInput(lifetimeFields.lease, lease, 'lease') };
}

/** @throws SynodError `KV_REQUEST_INVALID`, `KV_TRANSACTION_TOO_LARGE`. */
export function checkedTransaction({ compare = [], success = [], failure = [], ...rest }: KvTransaction): Transaction {
  if ([compare, success, failure].some((each) => each?.length > MAX_OPERATIONS))
    throw transactionTooLarge(`has more than ${MAX_OPERATIONS} compares, or operations in a branch`);
  const whole = validateInput(transaction, { compare, success, failure, ...rest });
  if (transactionSize(whole, utf8Length) > MAX_TRANSACTION_BYTES)
    throw transactionTooLarge('has more than 1.5 MiB of keys and values');
  for (const branch of [whole.success, whole.failure]) {
    const writes = branch.filter(({ type }) => type !== 'get');
    // Two writes of a key would give two values the same revision.
    if (new Set(writes.map(({ key }) => key)).size < writes.length)
      throw requestInvalid('a branch of a transaction writes a key twice');
    for (const each of writes) if (each.type === 'put') checkedLifetime(each);
  }
  return whole;
}

export function errorOfRefusal(refusal: OperationRefusal) {
  if (refusal.type === 'readsTooMuch') return transactionTooLarge('reads more than 1.5 MiB of values');
  return refusal.type === 'noLease' ? leaseNotFound(refusal.id) : leaseFull(refusal.id, MAX_DELETED_KEYS);
}

/** @throws SynodError `OPTION_UNKNOWN`, `KV_REQUEST_INVALID`. */
export function checkedFilter(filter: KvFilter): KvFilter {
  checkOptions('watch', filter, 'key prefix');
  const { key, prefix } = Object(filter);
  if (typeof key === 'string' && prefix === undefined) return { key };
  if (typeof prefix === 'string' && key === undefined) return { prefix };
  throw requestInvalid('a watch has either a key or a prefix, as text');
}
