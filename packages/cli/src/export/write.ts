import { closeSync, createWriteStream, mkdirSync, openSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { isSystemError, unwritable } from '@synod/files/internal';
import { outStream } from '@synod/terminal/stdout';

/** Minimum characters per write. */
const CHUNK = 64 * 1024;

/** Joins small pieces into chunks. */
function* gathered(pieces: Iterable<string>): Generator<string> {
  let text = '';
  for (const piece of pieces) {
    text += piece;
    if (text.length < CHUNK) continue;
    yield text;
    text = '';
  }
  if (text !== '') yield text;
}

/**
 * Writes pieces to a file and creates its directories.
 * Without a path, writes to stdout and respects backpressure. Removes the file if writing fails halfway.
 * @throws SynodError `FILE_UNWRITABLE`, and any error that `pieces` throws.
 */
export async function writeExport(path: string | undefined, pieces: Iterable<string>): Promise<void> {
  if (path === undefined) return pipeline(Readable.from(gathered(pieces)), outStream());
  try {
    mkdirSync(dirname(path), { recursive: true });
    // Open the file first: if that fails, an existing file must stay untouched.
    closeSync(openSync(path, 'w'));
  } catch (cause) {
    throw unwritable(path, cause);
  }
  try {
    await pipeline(Readable.from(gathered(pieces)), createWriteStream(path));
  } catch (cause) {
    // Do not remove a device or a pipe.
    if (statSync(path, { throwIfNoEntry: false })?.isFile()) rmSync(path);
    throw isSystemError(cause) ? unwritable(path, cause) : cause;
  }
}
