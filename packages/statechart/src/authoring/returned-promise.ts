import { SynodError } from '../base/errors.ts';
import { isPromise } from '../base/realms.ts';

// XState awaits no function of a step: a promise passes as a guard, and assigns nothing. A host must not store that.

/** Calls `report` if `result` is a promise that rejects. */
export function catchRejection(result: unknown, report: (error: unknown) => void): void {
  if (isPromise(result)) result.catch(report);
}

/** The query of a database library is often no promise, but is awaited like one. */
const isThenable = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';

/** Returns the `result` of a function of a stored step. @throws SynodError `MACHINE_ASYNC`. */
export function synchronous<T>(result: T, subject: string): T {
  if (!isThenable(result)) return result;
  // Its rejection would end the process.
  catchRejection(result, () => {});
  throw new SynodError(
    'MACHINE_ASYNC',
    `${subject} returns a promise, which XState does not await; make it synchronous, or invoke a promise and use its output.`,
  );
}

/** As `synchronous`, if the `system` belongs to a tree that is stored. */
export const unlessPromise = <T>(result: T, system: unknown, subject: string): T =>
  isThenable(result) && Object(system).driver?.keeper ? synchronous(result, subject) : result;
