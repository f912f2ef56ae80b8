import { pipeline as connect, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { createGzip } from 'node:zlib';
import { writeChunks } from '@synod/files/internal';
import { SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';
import type { StorePart } from '../contract/store.ts';
import { attached } from '../shared/attached.ts';
import { entityInvalidError } from '../shared/errors.ts';
import { storesOf } from '../stores/open-stores.ts';
import { chooseStore, isSameStore, wrongStoreError } from './choose-store.ts';
import { TransferCounter } from './counter.ts';
import { encodeExport } from './format.ts';
import type { ExportEntitiesOptions, TransferProgress } from './types.ts';

/** Throws before the end of the export is written, so an export that lacks a kind never replaces a backup. */
async function* readStore(options: ExportEntitiesOptions, counter: TransferCounter): AsyncGenerator<StorePart, void> {
  const store = await chooseStore(options, 'dump');
  const expected = [...storesOf(options.system)].filter(([, each]) => isSameStore(store, each));
  yield* counter.count(store.dump(options.system), options);
  const [missing] = expected.find(([name]) => !counter.kinds.has(name)) ?? [];
  if (missing !== undefined)
    throw wrongStoreError(`The store has left out the entities "${missing}"; open them, and try again.`);
  if (counter.kinds.size === 0)
    throw wrongStoreError("The store has no kind of entities; check that it is the app's store.");
}

async function* gzipped(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  // Reading the last stream reports the errors of both.
  yield* connect(chunks, createGzip(), () => {});
}

/** The exports of a system share one signal, because a callback of `closed` cannot be removed. */
const stopSignalOf = attached('exportStopSignals', (system: System) => {
  const stop = new AbortController();
  const text = 'The system stopped before the export was complete; await the export before the shutdown.';
  void system.closed.then(() => stop.abort(new SynodError('SYSTEM_STOPPED', text)));
  return stop.signal;
});

export async function runExport(options: ExportEntitiesOptions): Promise<TransferProgress> {
  const signal = AbortSignal.any([stopSignalOf(options.system), ...(options.signal ? [options.signal] : [])]);
  const to = options.to instanceof URL ? fileURLToPath(options.to) : options.to;
  if (!to || !(typeof to === 'string' || to instanceof WritableStream || typeof to.write === 'function'))
    throw entityInvalidError('option to', 'use a path or a writable stream');
  const counter = new TransferCounter();
  const chunks = encodeExport(readStore(options, counter), new Date(wallTime(internalsOf(options.system).host.clock)));
  try {
    if (typeof to !== 'string') await pipeline(chunks, to as Writable, { signal });
    else
      await writeChunks(to, to.endsWith('.gz') ? gzipped(chunks) : chunks, {
        replaces: 'anything',
        isPrivate: true,
        signal,
      });
  } catch (error) {
    // The store releases its snapshot before the caller goes on.
    await chunks.return(undefined).catch(() => {});
    throw signal.aborted ? signal.reason : error;
  }
  return counter.progress;
}
