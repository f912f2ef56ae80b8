import { SynodError } from '@synod/protocol';
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal';
import { decodeWith, isOmittedRest } from '../pure/app/values.ts';

/** Restores a recorded value that the page sends again. @throws SynodError `EVENT_REFUSED` if the record lacks a part of it. */
export function decodeValue(value: unknown): unknown {
  const isPartial = typeof value === 'object' && Object.values(value ?? {}).some(isOmittedRest);
  return isPartial || value === SECRET_PLACEHOLDER ? refuse() : decodeWith(value, decodeValue, refuse);
}

function refuse(): never {
  throw new SynodError(
    'EVENT_REFUSED',
    'The event has a value that is hidden or cannot be restored. Send it from the app.',
  );
}
