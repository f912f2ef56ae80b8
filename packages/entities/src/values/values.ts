import type { Message } from '@synod/protocol';
import { packValue, unpackValue } from '@synod/runtime/internal';
import { type EncoderOptions, StorageDecoder, StorageEncoder, type ValueTraits } from '@synod/statechart/internal/host';
import { entityInvalidError, entityTooLargeError } from '../shared/errors.ts';

/** Maximum size of an event, input or entity in bytes. The row limit is higher, to leave space for metadata. */
export const MAX_VALUE_BYTES = 1_000_000;

/** Copies the result, which would otherwise be a Buffer that shares its memory and that no transport accepts. */
export const packBytes = (value: unknown): Uint8Array => new Uint8Array(packValue(value));

/** Like `packBytes` without the copy, for bytes that are not kept. */
export function packTransient(value: unknown): Uint8Array {
  const { buffer, byteOffset, length } = packValue(value);
  return new Uint8Array(buffer, byteOffset, length);
}

export const unpackBytes = unpackValue;

export const decodeStored = (value: unknown, traits?: ValueTraits): unknown =>
  new StorageDecoder().value(value, [], traits);

/** An argument's traits precede it in a MessagePack extension: a tag, four bytes of length, a type and the content. */
const EXTENSION_TAG = 0xc9;
const TRAITS_TYPE = 0x69;
const HEADER_BYTES = 6;

/** Leaves out traits that do not fit. */
function withTraits(bytes: Uint8Array, traits: ValueTraits): Uint8Array {
  const content = packBytes(traits);
  const all = new Uint8Array(HEADER_BYTES + content.length + bytes.length);
  all.set([EXTENSION_TAG, 0, 0, 0, 0, TRAITS_TYPE]);
  new DataView(all.buffer).setUint32(1, content.length);
  all.set(content, HEADER_BYTES);
  all.set(bytes, HEADER_BYTES + content.length);
  return all.length > MAX_VALUE_BYTES ? bytes : all;
}

/** The size to which the errors in an argument are cut if it is too large. */
const CUT_ERROR_BYTES = 16_000;

/**
 * Encodes an event or an input. It may hold whatever a stored context may.
 * @throws SynodError `NOT_SERIALISABLE`, `ENTITY_TOO_LARGE`.
 */
export function packArgument(name: string, what: 'event' | 'input', value: unknown): Uint8Array {
  const type = (value as Message | undefined)?.type;
  if (what === 'event' && (typeof type !== 'string' || type.startsWith('xstate.')))
    throw entityInvalidError(
      'event',
      `send an object such as { type: 'PAY' }, whose type does not begin with "xstate."`,
    );
  let bytes = packEncoded(name, what, value);
  if (bytes.length > MAX_VALUE_BYTES) bytes = packEncoded(name, what, value, { errorBytes: CUT_ERROR_BYTES });
  if (bytes.length > MAX_VALUE_BYTES) throw entityTooLargeError(`The ${what}`, bytes.length, MAX_VALUE_BYTES);
  return bytes;
}

export const MAX_CALLER_BYTES = 4_096;

/** Encodes the option `by` for `unpackArgument`. @throws SynodError `NOT_SERIALISABLE`, `ENTITY_TOO_LARGE`. */
export function packCaller(name: string, by: unknown): Uint8Array {
  const bytes = packEncoded(name, 'by', by);
  if (bytes.length > MAX_CALLER_BYTES) throw entityTooLargeError('The option "by"', bytes.length, MAX_CALLER_BYTES);
  return bytes;
}

/** Encodes the output of a promise for `unpackArgument`. @throws SynodError `NOT_SERIALISABLE`. */
export const packResult = (name: string, result: unknown): Uint8Array => packEncoded(name, 'output', result);

/** Encodes the error of a promise. It throws for one that would change, because `onError` may test its class. */
export function packError(name: string, error: unknown): Uint8Array {
  const onLoss = (place: string, what: string) => {
    throw new Error(`${place} would lose ${what}.`);
  };
  return packEncoded(name, 'error', error, { onLoss });
}

function packEncoded(name: string, what: string, value: unknown, options?: EncoderOptions): Uint8Array {
  const encoder = new StorageEncoder(name, () => undefined, options);
  const encoded = encoder.value(value, what);
  const traits = encoder.traitsOf(encoded);
  return traits ? withTraits(packBytes(encoded), traits) : packBytes(encoded);
}

export function unpackArgument(bytes: Uint8Array): unknown {
  if (bytes[0] !== EXTENSION_TAG || bytes[HEADER_BYTES - 1] !== TRAITS_TYPE) return decodeStored(unpackBytes(bytes));
  const end = HEADER_BYTES + new DataView(bytes.buffer, bytes.byteOffset).getUint32(1);
  return decodeStored(unpackBytes(bytes.subarray(end)), unpackBytes(bytes.subarray(HEADER_BYTES, end)) as ValueTraits);
}

/** Replaces the characters that a text column cannot hold. */
export const storableText = (text: string): string => text.toWellFormed().replaceAll('\0', '\uFFFD');
