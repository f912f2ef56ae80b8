import { type Received, rulesFor } from '@synod/protocol';
import * as v from 'valibot';
import {
  KEYS_AND_VALUES,
  read,
  requestIdOf,
  STORE_REQUEST_TYPES,
  type StoreReply,
  type StoreRequest,
  storeRequestFromEvent,
  write,
} from './messages.ts';

// Hosts validate only remote messages.
// An invalid local write, which the other replicas would reject, would block all later writes.

const { guard, act } = rulesFor<{
  context: object;
  event: Received<StoreRequest> | { readonly type: string };
  input: unknown;
  message: StoreReply;
  emitted: never;
}>();

const reason = `${KEYS_AND_VALUES}; and as id, if any, a whole number from 0.`;

export const isInvalid = guard(
  STORE_REQUEST_TYPES,
  (_, event) => !v.is(event.type === 'Read' ? read : write, storeRequestFromEvent(event)),
);

export const reject = act(STORE_REQUEST_TYPES, (_, event) => ({
  reply: { type: 'Reply', ...requestIdOf(event), status: 'INVALID', reason },
}));

/** The first transition for each request. */
export const rejectInvalidTransition = { guard: 'isInvalid', actions: 'reject' } as const;
