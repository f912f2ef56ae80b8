import { SynodError } from './errors.ts';

// XState awaits no function of a step: a promise passes as a guard, and assigns nothing. A host must not store that.

/** Holds the keeper in the system of a stored machine. */
export const KEEPER = Symbol('keeper');

export const asyncError = (subject: string): SynodError =>
  new SynodError(
    'MACHINE_ASYNC',
    `${subject} returns a promise, which XState does not await; make it synchronous, or invoke a promise and use its output.`,
  );

/** The query of a database library is often no promise, but is awaited like one. */
export const isThenable = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';

/** Returns the `result` of a function of a step. @throws SynodError `MACHINE_ASYNC` if the `system` is stored. */
export function unlessPromise<T>(result: T, system: unknown, subject: string): T {
  if (isThenable(result) && KEEPER in Object(system)) throw asyncError(subject);
  return result;
}
