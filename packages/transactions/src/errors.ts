import { isSynodError, SynodError } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { describeError, isError, keyReusedError } from '@synod/statechart/internal';
import type { TransactionResult } from './types.ts';

/**
 * Describes an error of a resource.
 * An ORM keeps the database's message in the cause, whereas Synod's errors quote theirs.
 */
export function describeFailure(error: unknown): string {
  const text = describeError(error);
  try {
    const cause = isError(error) && !isSynodError(error) ? error.cause : undefined;
    return cause === undefined ? text : `${truncateText(text, 400)}; caused by: ${describeError(cause)}`;
  } catch {
    return text;
  }
}

const KEY_TAKEN = 'TRANSACTION_KEY_TAKEN';

export const keyTakenError = (id: string) =>
  new SynodError(
    KEY_TAKEN,
    `A database has the key from transaction ${id}, which may have committed, but this node has no record of it; repeat the call where it first ran, and give equal instances the same option decisions.`,
    { definite: false, details: { id } },
  );

export const otherResourcesError = (id: string, resources: readonly string[]) =>
  new SynodError(
    KEY_TAKEN,
    `The key belongs to transaction ${id}, which has the resources ${resources.join(', ')}; get its decision with status, and use another key for other work.`,
    { definite: false, details: { id } },
  );

/** `first` is the result of the transaction that has the key. */
export const otherWorkError = (first: TransactionResult) => keyReusedError(`Transaction ${first.id}`, first);

/** Describes a result of `prepare` that is neither a boolean nor `undefined`, such as the result of a query. */
export function describeUnclearVote(result: unknown): string | undefined {
  if (typeof result === 'boolean' || result === undefined) return undefined;
  const isShown = result === null || typeof result === 'number' || typeof result === 'bigint';
  const kind = typeof result === 'object' ? 'an object' : `a ${typeof result}`;
  return `returned ${isShown ? result : kind}; return true to agree, or false to refuse`;
}

/** Describes an error of `prepare`. The text follows the resource's name in the reason for the abort. */
export const describeRefusal = (error: unknown): string =>
  isSynodError(error) && error.code === KEY_TAKEN
    ? `has the key from transaction ${(error.details as { id: string }).id}.`
    : `failed to prepare: ${describeFailure(error)}`;

/**
 * An abort for a taken key is no answer for that key, so it becomes an error.
 * Nodes of all releases store and pass on reasons.
 */
export function keyErrorOf(reason: string | undefined): SynodError | undefined {
  const first = reason && /^\S+ has the key from transaction (\S+)\.$/.exec(reason)?.[1];
  return first ? keyTakenError(first) : undefined;
}

export const optionInvalidError = (name: string, todo: string) =>
  new SynodError('OPTION_INVALID', `Invalid option ${name}; ${todo}.`);

export const transactionInvalidError = (what: string, todo: string) =>
  new SynodError('TRANSACTION_INVALID', `Invalid ${what}; ${todo}.`);

export const resourceUnknownError = (resource: string) =>
  new SynodError(
    'TRANSACTION_RESOURCE_UNKNOWN',
    `There is no resource ${resource}; check its spelling, and the option resources on that node.`,
  );

export const overloadedError = (node: string) =>
  new SynodError(
    'TRANSACTION_OVERLOADED',
    `${node} has too many open transactions; try again later, and look at inDoubt().`,
  );

export const unwritableError = (node: string, cause: unknown) =>
  new SynodError('TRANSACTION_STORAGE_FAILED', `${node} cannot store transactions; repair its disk, or free space.`, {
    cause,
  });

const indefiniteError = (code: string, what: string, id: string) =>
  new SynodError(code, `${what}; transaction ${id} may still commit, so repeat it only with the same key.`, {
    definite: false,
    details: { id },
  });

export const timeoutError = (id: string, timeoutMs: number) =>
  indefiniteError('TRANSACTION_TIMEOUT', `No decision was known after ${timeoutMs} ms`, id);

export const splitError = (id: string) =>
  new SynodError(
    'TRANSACTION_SPLIT',
    `Transaction ${id} is both committed and aborted, after a wrong resolve or a restored backup; compare its resources, and repair their data.`,
    { definite: false, details: { id } },
  );

export const interruptedError = (id: string) => indefiniteError('SYSTEM_STOPPED', 'The system has stopped', id);

export const stoppedError = () => new SynodError('SYSTEM_STOPPED', 'The system has stopped; create a new one.');

export const notResolvedError = (id: string, why: string) =>
  new SynodError('TRANSACTION_NOT_RESOLVED', `Cannot resolve transaction ${id}, because ${why}.`);

export const notAppliedError = (id: string, why: string) =>
  new SynodError('TRANSACTION_NOT_RESOLVED', `Transaction ${id} may not have ended, because ${why}.`, {
    definite: false,
    details: { id },
  });

export const resolutionPendingError = (id: string) =>
  new SynodError(
    'TRANSACTION_NOT_RESOLVED',
    `The decision for transaction ${id} may not be stored; repeat it when the node and its disk work.`,
    { definite: false, details: { id } },
  );
