import { randomBytes } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { mkdir, open, readlink, rename, rm, stat } from 'node:fs/promises';
import { dirname, isAbsolute } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { SynodError } from '@synod/protocol';
import { isSystemError, unwritable } from './files.ts';

interface WriteOptions {
  /** Whether an existing file may be replaced. */
  readonly overwrite: boolean;
  readonly signal: AbortSignal;
}

/**
 * Writes a file atomically, so that it appears only once it is complete and on disk. Only its owner can read it.
 * Creates its directories. A device or a pipe is written to directly. A symbolic link stays, and its target is written.
 * @throws SynodError `FILE_EXISTS`, `FILE_UNWRITABLE`, and any error that `chunks` throws.
 */
export async function writeWhole(
  path: string,
  chunks: AsyncIterable<Uint8Array>,
  { overwrite, signal }: WriteOptions,
): Promise<void> {
  let draft: string | undefined;
  const check = async () => {
    if (!overwrite && (await stat(path).catch(() => undefined))) throw exists(path);
  };
  try {
    const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
      // This also refuses a loop of links, and a link that the system forbids to follow.
      if (error.code !== 'ENOENT') throw error;
    });
    if (found && !found.isFile()) return await pipeline(chunks, createWriteStream(path), { signal });
    await check();
    await mkdir(dirname(path), { recursive: true });
    const target = await followLinks(path);
    draft = `${target}.${randomBytes(4).toString('hex')}`;
    // A stream that opens the draft itself could create it after a failure has removed it.
    const fd = await open(draft, 'wx', 0o600);
    await pipeline(chunks, createWriteStream(draft, { fd, flush: true }), { signal });
    // Another process may have created the file meanwhile.
    await check();
    await rename(draft, target);
  } catch (cause) {
    if (draft) await rm(draft, { force: true });
    throw isSystemError(cause) ? unwritable(path, cause) : cause;
  }
}

/** Unlike `realpath`, accepts a target that does not exist yet. */
async function followLinks(path: string): Promise<string> {
  const link = await readlink(path).catch(() => undefined);
  if (link === undefined) return path;
  // The path is not normalised, because ".." may follow a linked directory.
  return followLinks(isAbsolute(link) ? link : `${dirname(path)}/${link}`);
}

const exists = (path: string) =>
  new SynodError('FILE_EXISTS', `${path} already exists; choose another path, or replace it with --overwrite.`);
