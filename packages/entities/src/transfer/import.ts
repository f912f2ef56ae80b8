import { createReadStream } from 'node:fs';
import { addAbortSignal, Readable } from 'node:stream';
import { ReadableStream } from 'node:stream/web';
import { isSystemError, unreadable } from '@synod/files/internal';
import { linesOf } from '@synod/files/internal/text';
import { isSynodError } from '@synod/protocol';
import { entityInvalidError } from '../shared/errors.ts';
import { chooseStore } from './choose-store.ts';
import { TransferCounter } from './counter.ts';
import { decodeExport, invalidExportError } from './format.ts';
import type { ImportEntitiesOptions, TransferProgress } from './types.ts';

const isPath = (from: unknown): from is string | URL => typeof from === 'string' || from instanceof URL;

async function* readBytes({ from, signal }: ImportEntitiesOptions): AsyncGenerator<Uint8Array, void> {
  const source = isPath(from) ? createReadStream(from) : from instanceof ReadableStream ? Readable.fromWeb(from) : from;
  if (signal && source instanceof Readable) addAbortSignal(signal, source);
  for await (const chunk of source) yield typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
}

async function* readLines(options: ImportEntitiesOptions): AsyncGenerator<string, void> {
  const name = isPath(options.from) ? String(options.from) : 'the export';
  try {
    yield* linesOf(name, readBytes(options));
  } catch (error) {
    options.signal?.throwIfAborted();
    if (isSynodError(error, 'FILE_UNREADABLE')) throw invalidExportError(error.message, error);
    throw isSystemError(error) ? unreadable(name, error) : error;
  }
}

export async function runImport(options: ImportEntitiesOptions): Promise<TransferProgress> {
  const { system, from, signal } = options;
  if (!from || !(isPath(from) || typeof from[Symbol.asyncIterator] === 'function'))
    throw entityInvalidError('option from', 'use a path or a readable stream');
  const store = await chooseStore(options, 'restore');
  signal?.throwIfAborted();
  const [lines, counter] = [readLines(options), new TransferCounter()];
  try {
    await store.restore(system, counter.count(await decodeExport(lines), options));
  } finally {
    await lines.return();
  }
  return counter.progress;
}
