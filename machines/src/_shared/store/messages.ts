import type { Address } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import * as v from 'valibot';

export const countSchema = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
export const address = v.custom<Address>(isAddress, 'not an address');
/** Storage and transports reject strings with a lone surrogate. */
const wellFormed = v.check((text: string) => text.isWellFormed());
export const key = v.pipe(v.string(), v.minLength(1), v.maxLength(1_024), wellFormed);
/** Null: the key has no value. The limit lets a message carry many values. */
export const value = v.nullable(
  v.union([v.pipe(v.string(), v.maxLength(16_384), wellFormed), v.pipe(v.number(), v.finite())]),
);

export const KEYS_AND_VALUES =
  'Use a well-formed text of 1 to 1,024 characters as key; as value one of up to 16,384 characters, a finite number, or null';

/** A request id, which the reply repeats. A client that uses `ask` needs none. */
const id = v.optional(countSchema);

export const read = v.strictObject({ type: v.literal('Read'), id, key });
export const write = v.strictObject({ type: v.literal('Write'), id, key, value });

export const reply = v.variant('status', [
  /** `value` is what was read or written. */
  v.strictObject({ type: v.literal('Reply'), id, status: v.literal('OK'), value }),
  /** `UNAVAILABLE`: the request had no effect. `UNKNOWN`: a write may have taken effect, or may do so later. */
  v.strictObject({ type: v.literal('Reply'), id, status: v.picklist(['UNAVAILABLE', 'UNKNOWN']) }),
  v.strictObject({ type: v.literal('Reply'), id, status: v.literal('INVALID'), reason: v.string() }),
]);

export type StoreValue = v.InferOutput<typeof value>;
export type StoreRequest = v.InferOutput<typeof read | typeof write>;
export type StoreReply = v.InferOutput<typeof reply>;

export const STORE_REQUEST_TYPES = ['Read', 'Write'] as const;

type Asked = Pick<StoreRequest, 'id'>;
export const requestIdOf = ({ id }: Asked) => (id === undefined ? {} : { id });

export const storeSuccessReply = (request: Asked, value: StoreValue): StoreReply => ({
  type: 'Reply',
  ...requestIdOf(request),
  status: 'OK',
  value,
});

export const storeFailureReply = (request: Asked, status: 'UNAVAILABLE' | 'UNKNOWN'): StoreReply => ({
  type: 'Reply',
  ...requestIdOf(request),
  status,
});

/** Extracts the request from an event, without the fields that the host added. */
export const storeRequestFromEvent = (event: StoreRequest): StoreRequest =>
  event.type === 'Read'
    ? { type: 'Read', ...requestIdOf(event), key: event.key }
    : { type: 'Write', ...requestIdOf(event), key: event.key, value: event.value };
