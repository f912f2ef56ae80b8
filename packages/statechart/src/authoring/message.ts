import { isPlainObject } from '../base/realms.ts';

/** The address of an actor: `actor@node`, for example `raft@n1`. */
export type Address = `${string}@${string}`;

/** The address that `sendToEntity` uses. An entity's owner stores these messages, so they never reach a transport. */
export const ENTITY_OUTBOX: Address = 'outbox@synod.entities';

/** Whether the `input` of `sendToEntity` gives a new receiver nothing that the sender could refund. */
export const isEmptyInput = (input: unknown): boolean =>
  isPlainObject(input) || Array.isArray(input)
    ? Object.values(input).every(isEmptyInput)
    : input === undefined || input === null;

/**
 * A message: a `type`, in PascalCase as in the papers, and fields. The runtime sets `from` and `at` in the messages to
 * a protocol.
 */
export interface Message {
  readonly type: string;
}
