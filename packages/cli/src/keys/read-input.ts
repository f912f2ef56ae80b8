import { SynodError } from '@synod/protocol';

/** Larger than any valid value, so that reading can stop early. */
const MAX_BYTES = 4 * 1024 * 1024;

/**
 * Reads a value from standard input.
 * @throws SynodError `KV_VALUE_INVALID` for bytes that are not UTF-8, `KV_VALUE_TOO_LARGE`.
 */
export async function readInput(input: AsyncIterable<Buffer> = process.stdin): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > MAX_BYTES)
      throw new SynodError(
        'KV_VALUE_TOO_LARGE',
        'The value on standard input is larger than 4 MiB; write a smaller one.',
      );
  }
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(Buffer.concat(chunks));
  } catch (cause) {
    throw new SynodError(
      'KV_VALUE_INVALID',
      'The value on standard input is not UTF-8 text; encode binary data, for example as base64.',
      { cause },
    );
  }
}
