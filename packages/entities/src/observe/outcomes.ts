import { isSynodError } from '@synod/protocol';

const BY_CODE = new Map([
  ['ENTITY_NOT_FOUND', 'not_found'],
  ['ENTITY_EXISTS', 'conflict'],
  ['ENTITY_DONE', 'conflict'],
  ['EVENT_REFUSED', 'refused'],
  ['ENTITY_PARKED', 'parked'],
  ['ENTITY_BUSY', 'busy'],
  ['ENTITY_TIMEOUT', 'timeout'],
  ['ENTITY_STORE_UNAVAILABLE', 'unavailable'],
  ['SYSTEM_STOPPED', 'unavailable'],
]);

/** All values of a request's label `outcome`. */
export const ENTITY_OUTCOMES = ['ok', ...new Set(BY_CODE.values()), 'error'];

export const outcomeOfEntityError = (error: unknown): string =>
  (isSynodError(error) && BY_CODE.get(error.code)) || 'error';

/** Returns `work`, and passes its outcome to `ended`. */
export function reportOutcome<T>(work: Promise<T>, ended: (outcome: string) => void): Promise<T> {
  work.then(
    () => ended('ok'),
    (error: unknown) => ended(outcomeOfEntityError(error)),
  );
  return work;
}
