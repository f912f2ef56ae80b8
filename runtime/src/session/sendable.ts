import { type Address, isSynodError, type Message, type SynodError } from '@synod/protocol';
import type { VectorTimestamp } from '@synod/protocol/internal/define';
import { maxEncodedSize } from '../message-size.ts';
import { encodeEnvelope } from '../transport/codec.ts';

/** The bytes that are kept free for the fields that an envelope gets later, such as its sender and its stamp. */
const RESERVE_BYTES = 256;

/** An envelope takes less than this, even with the clock of a large cluster. */
const ENVELOPE_BYTES = 64 * 1024;

/** Says why a message cannot be encoded in an envelope of `maxBytes`: `NOT_SERIALISABLE` or `FRAME_TOO_LARGE`. */
export function whyUnsendable(
  to: Address,
  message: Message,
  tracer: { readonly clock: VectorTimestamp },
  maxBytes: number,
): SynodError | undefined {
  // Most messages are far below the limit, and are not worth a second encoding.
  if (maxEncodedSize(message) + ENVELOPE_BYTES < maxBytes) return undefined;
  try {
    encodeEnvelope({ id: '', from: to, to, message, clock: tracer.clock }, maxBytes - RESERVE_BYTES);
    return undefined;
  } catch (error) {
    if (!isSynodError(error)) throw error;
    return error;
  }
}
