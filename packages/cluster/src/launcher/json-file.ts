import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { link, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { exceededJsonLimit, JSON_DEPTHS } from '@synod/files/internal/text';
import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import * as v from 'valibot';

// Small files in a data directory. A crash leaves the old or the new version, never a part of one.

const MAX_BYTES = 2 ** 20;

/**
 * Reads a file. Undefined if it does not exist. `advice` says what to do if it is damaged.
 * @throws SynodError `DATA_DIRECTORY_CORRUPT`, `DATA_DIRECTORY_UNUSABLE`.
 */
export async function readJsonIfExists<T>(
  file: string,
  schema: v.GenericSchema<unknown, T>,
  advice = 'move it away, and it will be created again. This does not affect the data of the nodes',
): Promise<T | undefined> {
  let bytes: Buffer;
  try {
    // `end` is inclusive, so this reads one byte beyond the limit.
    bytes = await buffer(createReadStream(file, { end: MAX_BYTES }));
  } catch (cause) {
    if (errnoCodeOf(cause) === 'ENOENT') return undefined;
    throw new SynodError(
      'DATA_DIRECTORY_UNUSABLE',
      `Cannot read ${file} (${errnoCodeOf(cause)}); check its permissions, or choose another directory with --data.`,
      { cause },
    );
  }
  const text = new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8').decode(bytes);
  const damaged = (reason: string) =>
    new SynodError('DATA_DIRECTORY_CORRUPT', `${file} is damaged (${reason}); ${advice}.`);
  const excess = bytes.length > MAX_BYTES ? 'is larger than 1 MiB' : exceededJsonLimit(text, JSON_DEPTHS.settings);
  if (excess) throw damaged(`it ${excess}, which is the limit`);
  const value = parse(text);
  if (value === undefined) throw damaged('it is not JSON, or is cut off');
  const result = v.safeParse(schema, value);
  if (result.success) return result.output;
  throw damaged(describeIssues(flat(result.issues)));
}

const flat = (issues: readonly v.BaseIssue<unknown>[]) => issues.map(({ message }) => ({ message }));

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Replaces a file atomically. @throws SynodError `DATA_DIRECTORY_UNUSABLE`. */
export const replaceJson = (file: string, content: object): Promise<void> =>
  withDraft(file, content, (draft) => rename(draft, file));

/** Creates a file atomically. Returns false if it already exists. @throws SynodError `DATA_DIRECTORY_UNUSABLE`. */
export const createJson = (file: string, content: object): Promise<boolean> =>
  withDraft(file, content, async (draft) => {
    try {
      await link(draft, file);
      return true;
    } catch (error) {
      if (errnoCodeOf(error) === 'EEXIST') return false;
      throw error;
    } finally {
      await rm(draft, { force: true });
    }
  });

async function withDraft<T>(file: string, content: object, use: (draft: string) => Promise<T>): Promise<T> {
  const draft = `${file}.${randomBytes(4).toString('hex')}`;
  try {
    await writeFile(draft, `${JSON.stringify(content, undefined, 2)}\n`, { mode: 0o600, flag: 'wx', flush: true });
    return await use(draft);
  } catch (cause) {
    throw directoryUnusable(dirname(file), cause);
  }
}

export const directoryUnusable = (directory: string, cause: unknown): SynodError =>
  new SynodError(
    'DATA_DIRECTORY_UNUSABLE',
    `Cannot use ${directory} as data directory (${errnoCodeOf(cause)}); choose another one with --data.`,
    { cause },
  );

export const errnoCodeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown error';
