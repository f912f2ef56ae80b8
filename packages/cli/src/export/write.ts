import { pipeline } from 'node:stream/promises';
import { type FileKind, writeChunks } from '@synod/files/internal';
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
 * Writes pieces to a file, or without a path to stdout.
 * @throws SynodError as `writeChunks`.
 */
export const writeExport = (path: string | undefined, replaces: FileKind, pieces: Iterable<string>): Promise<void> =>
  path === undefined ? pipeline(gathered(pieces), outStream()) : writeChunks(path, gathered(pieces), { replaces });
