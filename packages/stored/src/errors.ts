import { describeError, isSynodError, SynodError } from '@synod/statechart/internal';

export const invalidError = (what: string, advice: string): SynodError =>
  new SynodError('STORED_INVALID', `Invalid ${what}; ${advice}.`);

export const notFoundError = (name: string): SynodError =>
  new SynodError('STORED_NOT_FOUND', `"${name}" has no snapshot; call create first.`);

export const busyError = (name: string, why: string): SynodError =>
  new SynodError('STORED_BUSY', `"${name}" has not taken the step, because ${why}.`);

/** `cause` is set if the row could not be read. */
export function notCommittedError(name: string, cause?: unknown): SynodError {
  const why = cause
    ? `its row could not be read to confirm the commit; call the effects again. ${describeError(cause)}`
    : 'its row lacks that step. The transaction was rolled back or has not committed yet, or save does not store all of the snapshot.';
  return new SynodError('STORED_NOT_COMMITTED', `The effects of a step of "${name}" have not run, because ${why}`, {
    cause,
  });
}

export const needsEntitiesError = (name: string, what: string): SynodError =>
  new SynodError(
    'ENTITY_REQUIRED',
    `"${name}" ${what}, which a stored machine cannot do; use entities from synod/entities.`,
  );

export const keysFullError = (name: string, count: number): SynodError =>
  new SynodError(
    'STORED_KEYS_FULL',
    `"${name}" has not taken the event, because it remembers ${count} keys of the last four days, and has no room for another. Try again later, or use entities from synod/entities.`,
  );

export const falseAfterWriteError = (name: string): SynodError =>
  new SynodError(
    'STORED_INVALID',
    `save has written the row "${name}", but returned false. The step counts as stored; check how save reads the number of changed rows.`,
    { definite: false },
  );

/** The faults of an action that Synod finds keep their own codes. */
const REFUSED_ACTION = ['CONTEXT_MUTATED', 'ACTION_RETURNED'];

/** Actions run after the save, so their errors are not definite. */
export const actionFailedError = (name: string, cause: unknown): SynodError =>
  new SynodError(
    isSynodError(cause) && REFUSED_ACTION.includes(cause.code) ? cause.code : 'ACTION_FAILED',
    `The step of "${name}" is stored, but an action has failed: ${describeError(cause)}`,
    { definite: false, cause },
  );

export const failedKeyError = (name: string, code: string): SynodError =>
  new SynodError(
    code,
    `"${name}" has already taken the event with this key, but an action of that step has failed. Repeating the call does not run it again; check the row, and call retry.`,
    { definite: false },
  );

/** Whether an error would come again with each try. */
export const isLasting = (error: unknown): boolean =>
  isSynodError(error) && /^(SNAPSHOT_\w+|STORED_INVALID|STORED_NOT_FOUND|EVENT_REFUSED)$/.test(error.code);

/** The errors of a step that already say what to do. */
const EXPLAINED = ['NOT_SERIALISABLE', 'ENTITY_REQUIRED', 'KEY_REUSED', 'STORED_KEYS_FULL', 'STORED_INVALID'];

/** `what` names the cause of the step, such as `the event PAY`. */
export const refusedError = (name: string, what: string, cause: unknown): SynodError =>
  isSynodError(cause) && EXPLAINED.includes(cause.code)
    ? cause
    : new SynodError('EVENT_REFUSED', `"${name}" has failed on ${what}, and is unchanged: ${describeError(cause)}`, {
        cause,
      });

export const workFailedError = (name: string, failure: string, cause: unknown): SynodError =>
  new SynodError('STORED_WORK_FAILED', `"${name}" waits for retry, or for an event that leaves its state. ${failure}`, {
    cause,
  });
