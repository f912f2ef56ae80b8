import { isDeepStrictEqual } from 'node:util';
import { SynodError } from '@synod/protocol';
import { checkSerialisable, packValue, unpackText, unpackValue, withDatesOf } from '@synod/runtime/internal';
import { Packr } from 'msgpackr';

const rows = new Packr({ useRecords: false, copyBuffers: true });

/** The result shares its memory with other results, so copy it to keep it for long. */
export const pack = (value: unknown): Uint8Array => rows.pack(value);

export const unpack = (bytes: Uint8Array): unknown => unpackText(rows, bytes);

/** A Buffer in the operation gets the class of the input. */
export const unpackOperation = ({ buffer, byteOffset, length }: Uint8Array): unknown =>
  unpackValue(Buffer.from(buffer, byteOffset, length));

function isPlain(operation: unknown): boolean {
  try {
    checkSerialisable(operation, '');
    return true;
  } catch {
    return false;
  }
}

/** @throws SynodError `NOT_SERIALISABLE` unless the resource would get an equal value. */
export function packOperation(resource: string, operation: unknown): Uint8Array {
  let cause: unknown;
  try {
    const bytes = new Uint8Array(packValue(operation));
    if (isPlain(operation) || isDeepStrictEqual(unpackOperation(bytes), withDatesOf(Date, operation))) return bytes;
  } catch (error) {
    cause = error;
  }
  throw new SynodError(
    'NOT_SERIALISABLE',
    `Cannot store the operation of ${resource}; use only plain data, bigint, Date, Map, Set and Uint8Array, without functions, other classes or cycles.`,
    { cause },
  );
}
