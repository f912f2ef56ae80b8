import { SynodError } from '@synod/protocol';
import { Gunzip } from 'fflate';

/** Takes the bytes of a file, piece by piece, and returns them as UTF-8. */
type Decoder = (bytes: Uint8Array, isLast: boolean) => Uint8Array;

/** So many bytes tell how a file is encoded. */
const TELLING = 4;

/**
 * Reads a stream of bytes as UTF-8, from gzip and UTF-16 too. Other bytes stay as they are. `name` names the file in errors.
 * @throws SynodError `FILE_UNREADABLE` for damaged gzip data.
 */
export async function* plainChunks(name: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const decode = plainBytes(name);
  for await (const chunk of chunks) {
    const plain = decode(chunk, false);
    if (plain.length > 0) yield plain;
  }
  yield decode(new Uint8Array(), true);
}

/** Creates the decoder of `plainChunks`. */
export function plainBytes(name: string): Decoder {
  let decode: Decoder | undefined;
  let first = new Uint8Array();
  return (bytes, isLast) => {
    if (decode) return decode(bytes, isLast);
    first = joined([first, bytes]);
    if (first.length < TELLING && !isLast) return new Uint8Array();
    decode = decoderFor(first, name);
    return decode(first, isLast);
  };
}

function decoderFor([a, b, c, d]: Uint8Array, name: string): Decoder {
  if (a === 0x1f && b === 0x8b) return unpacked(name);
  if ((a === 0xff && b === 0xfe) || (a && b === 0 && c && d === 0)) return fromUtf16('utf-16le');
  if ((a === 0xfe && b === 0xff) || (a === 0 && b && c === 0 && d)) return fromUtf16('utf-16be');
  return (bytes) => bytes;
}

function fromUtf16(encoding: 'utf-16le' | 'utf-16be'): Decoder {
  const decoder = new TextDecoder(encoding);
  const encoder = new TextEncoder();
  return (bytes, isLast) => encoder.encode(decoder.decode(bytes, { stream: !isLast }));
}

function unpacked(name: string): Decoder {
  const decode = plainBytes(name);
  let parts: Uint8Array[] = [];
  const gunzip = new Gunzip((bytes, isLast) => parts.push(decode(bytes, isLast)));
  return (bytes, isLast) => {
    try {
      gunzip.push(bytes, isLast);
    } catch (cause) {
      const why = 'its gzip data is damaged or cut off; copy the file again';
      throw new SynodError('FILE_UNREADABLE', `Cannot read ${name}: ${why}.`, { cause });
    }
    const all = joined(parts);
    parts = [];
    return all;
  };
}

export function joined(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
