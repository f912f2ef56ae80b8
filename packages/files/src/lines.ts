import { closeSync, openSync, readSync } from 'node:fs';
import { unreadable } from './files.ts';
import { noteInput } from './inputs.ts';
import type { FileLimit } from './text/limits.ts';
import { LineReader } from './text/line-reader.ts';

const CHUNK = 1024 * 1024;

/**
 * Reads the lines of a file in chunks, so that the file need not fit into memory.
 * @throws SynodError `FILE_UNREADABLE`.
 */
export function* linesOf(path: string, limit?: FileLimit): Generator<string> {
  noteInput(path);
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch (cause) {
    throw unreadable(path, cause);
  }
  try {
    const reader = new LineReader(path, limit);
    const bytes = Buffer.alloc(CHUNK);
    for (let length = readInto(file, bytes, path); length > 0; length = readInto(file, bytes, path))
      for (const lines of reader.batches(bytes.subarray(0, length))) yield* lines;
    yield* reader.end();
  } finally {
    closeSync(file);
  }
}

function readInto(file: number, bytes: Buffer, path: string): number {
  try {
    return readSync(file, bytes);
  } catch (cause) {
    throw unreadable(path, cause);
  }
}
