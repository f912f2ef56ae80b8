import type { ActorRecord } from '@synod/statechart/internal/host';
import type { HistoryRow } from '../../contract/store.ts';
import {
  ActorSequence,
  bytesOfRecord,
  decodeRecord,
  encodeRecord,
  type HistoryEntry,
  type HistoryMark,
  MAX_HISTORY_BYTES,
  type RecordContent,
} from '../../history/format.ts';
import { historyRows, readable } from '../../history/read.ts';
import type { BatchedTable } from '../../table/batched-table.ts';
import { createPatch } from '../../values/patch.ts';
import { packTransient } from '../../values/values.ts';
import type { Eraser } from './eraser.ts';
import { erasedActor, erasedEntry } from './parts.ts';

// A record may be a patch of the one before it, so it breaks if that one changes alone. Therefore a history is
// rewritten from its end, and each write begins with a whole actor. It is then readable after each write.

/** The number of records that are read together, besides those that lead to their first whole actor. */
const WINDOW = 64;

/** Other work runs after this many records. */
const RECORDS_PER_TURN = 8;

interface ErasedRecord {
  readonly content: RecordContent;
  readonly actor: ActorRecord;
  /** The names of the fields whose values have changed. */
  readonly names: ReadonlySet<string>;
}

export interface Source {
  readonly table: BatchedTable;
  readonly rowId: string;
  readonly label: string;
  /** Lets other work run. A store in this process may answer without a turn of the event loop. */
  readonly pause: () => Promise<void>;
}

type Extent = Pick<HistoryMark, 'first' | 'next'>;

/** Yields the erased records from each whole actor up to the next one, newest first. */
export async function* erasedChains({ table, rowId, label, pause }: Source, eraser: Eraser, { first, next }: Extent) {
  const decode = (row: HistoryRow) => readable(label, () => decodeRecord(row));
  /** The first record of the window that was read last. Its step began with the last actor of the next one. */
  let later: { readonly entry: HistoryEntry; readonly whole: ActorRecord } | undefined;
  for (let end = next, from = next; end > first; end = from) {
    from = Math.max(first, end - WINDOW);
    for await (const row of historyRows(table, rowId, from, from + 1))
      from = Math.max(first, Math.min(from, decode(row).base));
    const actors = new ActorSequence();
    const chains: ErasedRecord[][] = [];
    const following = later;
    let before: ActorRecord | undefined;
    for await (const row of historyRows(table, rowId, from, end)) {
      if (row.sequence >= end) break;
      const stored = decode(row);
      const whole = readable(label, () => actors.actorOf(stored));
      if (before || row.sequence === first) eraser.meetStep(stored.entry, before, whole);
      else later = { entry: stored.entry, whole };
      before = whole;
      const [{ actor, entry }, hits] = eraser.counted(() => ({
        actor: erasedActor(whole, eraser),
        entry: erasedEntry(stored.entry, eraser),
      }));
      if (stored.base === stored.sequence) chains.push([]);
      chains.at(-1)?.push({ content: { ...stored, entry }, actor, names: new Set(hits) });
      if (row.sequence % RECORDS_PER_TURN === 0) await pause();
    }
    if (following) eraser.meetStep(following.entry, before, following.whole);
    yield* chains.reverse();
  }
}

/** Records that fit into one write. */
interface RecordBatch {
  readonly records: (ErasedRecord & { readonly row: HistoryRow })[];
  bytes: number;
}

/** Encodes a chain. Each batch begins with a whole actor. */
async function batchesOf(chain: readonly ErasedRecord[], { pause }: Source): Promise<RecordBatch[]> {
  const batches: RecordBatch[] = [];
  for (const [at, record] of chain.entries()) {
    const { content, actor } = record;
    const encode = (base: number, body: unknown) =>
      encodeRecord({ ...content, base, body: packTransient(body) }, actor);
    let batch = batches.at(-1);
    let row = batch && encode(batch.records[0]?.row.sequence as number, createPatch(chain[at - 1]?.actor, actor));
    if (!batch || !row || batch.bytes + bytesOfRecord(row) > MAX_HISTORY_BYTES) {
      row = encode(content.sequence, actor);
      batch = { records: [], bytes: 0 };
      batches.push(batch);
    }
    batch.records.push({ ...record, row });
    batch.bytes += bytesOfRecord(row);
    if (content.sequence % RECORDS_PER_TURN === 0) await pause();
  }
  return batches;
}

/** Yields the records that must be replaced, in few writes. They must be stored in this order. */
export async function* erasedBatches(
  source: Source,
  eraser: Eraser,
  extent: Extent,
): AsyncGenerator<RecordBatch['records']> {
  let pending: RecordBatch = { records: [], bytes: 0 };
  for await (const chain of erasedChains(source, eraser, extent)) {
    const hasChanged = chain.some(({ names }) => names.size > 0);
    for (const batch of (await batchesOf(chain, source)).reverse()) {
      for (const { row } of batch.records) eraser.inspect(row.data);
      if (!hasChanged) continue;
      if (pending.bytes > 0 && pending.bytes + batch.bytes > MAX_HISTORY_BYTES) {
        yield pending.records;
        pending = { records: [], bytes: 0 };
      }
      pending.records.unshift(...batch.records);
      pending.bytes += batch.bytes;
    }
  }
  if (pending.bytes > 0) yield pending.records;
}
