import { SynodError } from '@synod/protocol';

export const invalidWorkError = (what: string) =>
  new SynodError('POSTGRES_WORK_INVALID', `The function of postgresResource ${what}.`);

export const endedWorkError = () =>
  invalidWorkError(
    'ended its transaction or set application_name; remove that statement, and check whether it committed changes',
  );

export const cannotPrepareError = (state: string, cause: unknown) =>
  new SynodError(
    'POSTGRES_CANNOT_PREPARE',
    `PostgreSQL's max_prepared_transactions is ${state}; raise it, and restart the server.`,
    { cause },
  );

export const preparedLostError = (gid: string) =>
  new SynodError(
    'POSTGRES_PREPARED_LOST',
    `The transaction '${gid}' must commit, but was rolled back by hand or lost in a failover; repeat its statements, and prepare them under that name.`,
  );

export const resultChangedError = (query: number, cause: unknown) =>
  new SynodError(
    'POSTGRES_RESULT_CHANGED',
    `The transaction gave up its connection while it waited for a lock, and its query ${query} then had another result; let this error pass, and work is called again.`,
    { cause },
  );

/** Adds advice to the error of a query that got no answer. An answer of the server has a code. */
export function withAdvice(error: SynodError, advice: string | undefined): SynodError {
  const { code, message, cause, definite } = error;
  if (!advice || definite || (cause as { code?: string } | undefined)?.code) return error;
  return new SynodError(code, `${message} ${advice}`, { cause, definite });
}
