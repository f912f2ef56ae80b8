import { createHash } from 'node:crypto';
import { SynodError } from '@synod/protocol';
import type { DumpedPart } from '../contract/inbox.ts';
import type { StorePart } from '../contract/store.ts';

// An export is JSON Lines: a header, one line for each part, and an end. Each line after the header begins with a
// checksum of its rest and of the checksum before it. So a reader never passes a damaged or misplaced part to a store.

const FORMAT = 'synod-entities';
const VERSION = 1;

const prefixOf = (checksum: string): string => `{"sha256":"${checksum}",`;
const checksumOf = (previous: string, text: string) => createHash('sha256').update(previous).update(text).digest('hex');
const PREFIX_LENGTH = prefixOf(checksumOf('', '')).length;

/** Converts `data` in each row or record of a part. */
function withData<Data>(part: DumpedPart, convert: (data: Data) => unknown): object {
  const each = (item: { readonly data: unknown }) => ({ ...item, data: convert(item.data as Data) });
  if (part.type === 'rows') return { type: part.type, rows: part.rows.map(each) };
  if (part.type === 'inbox') return { type: part.type, messages: part.messages.map(each) };
  return part.type === 'history' ? { type: part.type, records: part.records.map(each) } : part;
}

const toBase64 = ({ buffer, byteOffset, length }: Uint8Array) =>
  Buffer.from(buffer, byteOffset, length).toString('base64');

/** A Buffer may share its memory, and no transport accepts it. */
const fromBase64 = (text: string) => new Uint8Array(Buffer.from(text, 'base64'));

/** `at` is the time of the export, for people who read the header. */
export async function* encodeExport(parts: AsyncIterable<StorePart>, at: Date): AsyncGenerator<Uint8Array, void> {
  const header = JSON.stringify({ format: FORMAT, version: VERSION, at });
  let checksum = checksumOf('', header);
  const lineOf = (content: object) => {
    const rest = JSON.stringify(content).slice(1);
    checksum = checksumOf(checksum, rest);
    return Buffer.from(`${prefixOf(checksum)}${rest}\n`);
  };
  yield Buffer.from(`${header}\n`);
  for await (const part of parts) yield lineOf(withData(part, toBase64));
  yield lineOf({ type: 'end' });
}

export const invalidExportError = (text: string, cause?: unknown) =>
  new SynodError('ENTITY_EXPORT_INVALID', `${text} Nothing was imported.`, { cause });

/**
 * Checks the header at once, and each part as it is read.
 * @throws SynodError `ENTITY_EXPORT_INVALID`, `ENTITY_EXPORT_VERSION`.
 */
export async function decodeExport(lines: AsyncGenerator<string, void>): Promise<AsyncIterable<StorePart>> {
  const header = (await lines.next()).value ?? '';
  const [, format, version] = /^\{"format":"([\w-]+)","version":(\d+)[,}]/.exec(header) ?? [];
  if (format !== FORMAT)
    throw invalidExportError(
      'The file is not an export of entities; use one from exportEntities or "synod entities export".',
    );
  if (Number(version) > VERSION)
    throw new SynodError(
      'ENTITY_EXPORT_VERSION',
      `The export has version ${version} of its format, but this release reads up to version ${VERSION}; use the release that wrote it.`,
    );
  return decodeParts(lines, checksumOf('', header));
}

async function* decodeParts(lines: AsyncGenerator<string, void>, first: string): AsyncGenerator<StorePart, void> {
  const refusal = (why: string) => invalidExportError(`The export is ${why}; use another copy of it.`);
  let checksum = first;
  let number = 1;
  for await (const line of lines) {
    number++;
    checksum = checksumOf(checksum, line.slice(PREFIX_LENGTH));
    if (!line.startsWith(prefixOf(checksum))) {
      if (!line.endsWith('"end"}') && (await lines.next()).done) break;
      throw refusal(`damaged: the checksum of line ${number} is wrong`);
    }
    const { sha256: _, ...part } = JSON.parse(line);
    if (part.type === 'end') {
      for await (const rest of lines) if (rest !== '') throw refusal('damaged: something follows its end');
      return;
    }
    yield withData(part, fromBase64) as StorePart;
  }
  throw refusal(`cut off at line ${number}`);
}
