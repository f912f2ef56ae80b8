import { SynodError } from '@synod/protocol';
import type { Clock, StorageTable, System } from '@synod/runtime';
import type { TableChange, TableReader } from '@synod/runtime/internal';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { isBytes } from '@synod/statechart/internal';
import * as v from 'valibot';
import { FIRST_ROW_KEY, readPage } from '../sorted/keys.ts';
import { storageTableOf } from '../sorted/storage-tables.ts';
import { changesOfLayer, type LayerRange, type RowLayers, readLayers } from './row-layers.ts';

/** The key of a table's number of layers. It sorts before all rows and index keys. */
const LAYERS_KEY = '#layers';
export const AFTER_ROW_KEYS = '~';

/** The limits of one chunk of a copy, and of one batch of deletions. */
const CHUNK_KEYS = 2_000;
const CHUNK_BYTES = 524_288;

/** How long Raft delays its next snapshot after another node has asked for a chunk. */
const HOLD_MS = 10_000;

export const rowKeySchema = v.pipe(v.string(), v.minValue(FIRST_ROW_KEY), v.maxBytes(1_700), v.excludes('\0'));

/** Consecutive entries of a table that has `layers` layers. A chunk without entries ends the table. */
export const rowChunkSchema = v.object({
  layers: v.number(),
  entries: v.array(v.strictTuple([rowKeySchema, v.custom<Uint8Array>((value) => isBytes(value))])),
});
export type RowChunk = v.InferOutput<typeof rowChunkSchema>;

/** Transports refuse a Buffer. */
export const sendableBytes = ({ buffer, byteOffset, length }: Uint8Array): Uint8Array =>
  new Uint8Array(buffer, byteOffset, length);

/** A table in the node's storage with the rows that result from the first `layers` layers. */
export class RowTable {
  readonly name: string;
  readonly #table: StorageTable;
  readonly #initial: number | null;
  lastWrite: Promise<void> | undefined;
  /** Null while the table is unused or incomplete. */
  layers: number | null;

  /** `initial` is the value of `layers` for a table that was never written. */
  constructor(system: System, name: string, initial: number | null) {
    this.name = name;
    this.#table = storageTableOf(system, name);
    this.#initial = initial;
    this.layers = this.#storedLayers();
  }

  reader(): TableReader {
    return this.#table.reader();
  }

  fits({ first, open }: LayerRange): boolean {
    return this.layers !== null && first <= this.layers && this.layers <= open;
  }

  /** Writes changes and the new number of layers atomically. A failed write may be repeated. */
  async write(changes: readonly TableChange[], layers: number | null): Promise<void> {
    if (layers === null) this.layers = null;
    this.lastWrite = this.#table.write([...changes, [LAYERS_KEY, Buffer.from(JSON.stringify(layers))]]);
    await this.lastWrite;
    this.layers = layers;
  }

  keysFrom(from: string): string[] {
    return this.reader().keys('', from, CHUNK_KEYS);
  }

  chunkFrom(from: string): RowChunk {
    const reader = this.reader();
    const entryAt = (key: string): [string, Uint8Array] => [key, sendableBytes(reader.get(key) as Uint8Array)];
    const { items } = readPage(this.keysFrom(from), entryAt, ([key, value]) => key.length + value.length, CHUNK_BYTES);
    // The reader may already see a write that has not updated `layers`.
    return { layers: this.#storedLayers() as number, entries: items };
  }

  #storedLayers(): number | null {
    const stored = this.reader().get(LAYERS_KEY);
    return stored ? JSON.parse(Buffer.from(stored).toString()) : this.#initial;
  }
}

/**
 * A node's two tables of rows. One is in use, and the spare one receives a copy of the leader's. Each state selects its
 * table by the numbers of its layers, so the installation of a Raft snapshot switches tables atomically.
 */
export class RowTables {
  readonly #name: string;
  readonly #tables: readonly [RowTable, RowTable];
  readonly #clock: Clock;
  #isMoving = false;
  #heldUntil = Number.NEGATIVE_INFINITY;

  constructor(system: System, name: string) {
    this.#name = name;
    this.#tables = [new RowTable(system, `${name}.0`, 0), new RowTable(system, `${name}.1`, null)];
    this.#clock = internalsOf(system).host.clock;
  }

  has(range: LayerRange): boolean {
    return this.#tables.some((table) => table.fits(range));
  }

  /** Selects the table for a state. If both fit, it takes the older one, which also fits the stored snapshot. */
  select(range: LayerRange): { readonly table: RowTable; readonly layers: number; readonly spare: RowTable } {
    const [a, b] = this.#tables;
    const isFirst = a.fits(range) && !(b.fits(range) && (b.layers as number) < (a.layers as number));
    const [table, spare] = isFirst ? [a, b] : [b, a];
    if (table.fits(range)) return { table, layers: table.layers as number, spare };
    throw new SynodError(
      'STORAGE_CORRUPT',
      `The stored entities "${this.#name}" do not match their Raft log; restart this node with an empty data directory.`,
    );
  }

  reader(rows: RowLayers): TableReader {
    return readLayers(rows, this.select(rows).table.reader());
  }

  async idle(): Promise<void> {
    await Promise.allSettled(this.#tables.map((table) => table.lastWrite));
  }

  /** Writes the next layer of `rows` to their table. */
  async moveLayer(rows: RowLayers): Promise<void> {
    const { table, layers } = this.select(rows);
    this.#isMoving = true;
    try {
      await table.write(changesOfLayer(rows, layers), layers + 1);
    } finally {
      this.#isMoving = false;
    }
  }

  /** Delays the next Raft snapshot, which keeps the table unchanged and the log complete for another node's copy. */
  hold(): void {
    this.#heldUntil = this.#clock.now() + HOLD_MS;
  }

  get isBusy(): boolean {
    return this.#isMoving || this.#clock.now() < this.#heldUntil;
  }
}
