import { SynodError } from '@synod/protocol';
// This build runs everywhere. That for Node would put `node:module` into the bundle.
import { Gunzip } from 'fflate/browser';

/**
 * Converts the next chunk of a file to UTF-8.
 * The result is lazy, so that a reader can stop at its limit before all is decompressed.
 */
type Decoder = (bytes: Uint8Array, isLast: boolean) => Iterable<Uint8Array>;

/** Number of leading bytes that identify the encoding. */
const SIGNATURE_BYTES = 4;

/** Compressed bytes per step. They expand to about 16 MiB at most. */
const GZIP_STEP = 16 * 1024;

/** A download may compress a compressed file again. Without a limit, a file that contains itself would never end. */
const MAX_GZIP_LAYERS = 3;

/**
 * Reads a stream of bytes as UTF-8, from gzip and UTF-16 too. Other bytes stay as they are.
 * `name` names the file in errors.
 * @throws SynodError `FILE_UNREADABLE` for damaged gzip data.
 */
export async function* plainChunks(name: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const decode = createUtf8Decoder(name);
  for await (const chunk of chunks) for (const plain of decode(chunk, false)) if (plain.length > 0) yield plain;
  yield* decode(new Uint8Array(), true);
}

/** Creates the decoder of `plainChunks`. `layers` counts the gzip layers around its input. */
export function createUtf8Decoder(name: string, layers = 0): Decoder {
  let decode: Decoder | undefined;
  let first = new Uint8Array();
  return (bytes, isLast) => {
    if (decode) return decode(bytes, isLast);
    first = concatBytes([first, bytes]);
    if (first.length < SIGNATURE_BYTES && !isLast) return [];
    decode = decoderFor(first, name, layers);
    return decode(first, isLast);
  };
}

function decoderFor([a, b, c, d]: Uint8Array, name: string, layers: number): Decoder {
  if (a === 0x1f && b === 0x8b) return fromGzip(name, layers + 1);
  if ((a === 0xff && b === 0xfe) || (a && b === 0 && c && d === 0)) return fromUtf16('utf-16le');
  if ((a === 0xfe && b === 0xff) || (a === 0 && b && c === 0 && d)) return fromUtf16('utf-16be');
  return (bytes) => [bytes];
}

function fromUtf16(encoding: 'utf-16le' | 'utf-16be'): Decoder {
  const decoder = new TextDecoder(encoding);
  const encoder = new TextEncoder();
  return (bytes, isLast) => [encoder.encode(decoder.decode(bytes, { stream: !isLast }))];
}

function fromGzip(name: string, layers: number): Decoder {
  const refusal = (why: string, cause?: unknown) =>
    new SynodError('FILE_UNREADABLE', `Cannot read ${name}: ${why}.`, { cause });
  if (layers > MAX_GZIP_LAYERS) throw refusal(`it is compressed more than ${MAX_GZIP_LAYERS} times; decompress it`);
  const decode = createUtf8Decoder(name, layers);
  const parts: Uint8Array[] = [];
  const gunzip = new Gunzip((bytes) => parts.push(bytes));
  return function* (bytes, isLast) {
    for (let at = 0; at === 0 || at < bytes.length; at += GZIP_STEP) {
      const isEnd = isLast && at + GZIP_STEP >= bytes.length;
      try {
        // A copy, because Gunzip may keep it while the caller reuses its buffer.
        gunzip.push(concatBytes([bytes.subarray(at, at + GZIP_STEP)]), isEnd);
      } catch (cause) {
        throw refusal('its gzip data is damaged or cut off; copy the file again', cause);
      }
      yield* decode(concatBytes(parts.splice(0)), isEnd);
    }
  };
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
