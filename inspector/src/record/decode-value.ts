import { SynodError } from '@synod/protocol';
import { lostPartOf } from '../model/app/resend.ts';
import { decodeWith } from '../model/app/values.ts';

/**
 * Restores a recorded value that the page sends again.
 * @throws SynodError `EVENT_REFUSED` if the record lacks a part of it.
 */
export function decodeValue(value: unknown): unknown {
  const lost = lostPartOf(value);
  return lost ? refuse(lost) : decode(value);
}

const decode = (value: unknown): unknown =>
  decodeWith(value, decode, ({ $ }) => refuse(`its value of the kind "${$}" cannot be restored`));

function refuse(reason: string): never {
  throw new SynodError('EVENT_REFUSED', `The event is not delivered: ${reason}. Send it from the app.`);
}
