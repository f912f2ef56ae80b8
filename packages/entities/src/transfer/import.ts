import { createReadStream } from 'node:fs';
import { addAbortSignal, Readable } from 'node:stream';
import { ReadableStream } from 'node:stream/web';
import { isSystemError, unreadable } from '@synod/files/internal';
import { linesOf } from '@synod/files/internal/text';
import { isSynodError, SynodError } from '@synod/protocol';
import { type DumpedPart, restoresInbox } from '../contract/inbox.ts';
import type { StorePart } from '../contract/store.ts';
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

async function* refusingInbox(parts: AsyncIterable<DumpedPart>): AsyncGenerator<StorePart, void> {
  for await (const part of parts) {
    if (part.type === 'inbox')
      throw new SynodError(
        'ENTITY_UNSUPPORTED',
        'The export has messages from SQL that still wait, which only PostgreSQL can store; let the hosts deliver them, and export again. Nothing was imported.',
      );
    yield part;
  }
}

export async function runImport(options: ImportEntitiesOptions): Promise<TransferProgress> {
  const { system, from, signal } = options;
  if (!from || !(isPath(from) || typeof from[Symbol.asyncIterator] === 'function'))
    throw entityInvalidError('option from', 'use a path or a readable stream');
  const store = await chooseStore(options, 'restore');
  signal?.throwIfAborted();
  const lines = readLines(options);
  const counter = new TransferCounter();
  try {
    const parts = await decodeExport(lines);
    await store.restore(system, counter.count(restoresInbox(store) ? parts : refusingInbox(parts), options));
  } finally {
    await lines.return();
  }
  return counter.progress;
}
