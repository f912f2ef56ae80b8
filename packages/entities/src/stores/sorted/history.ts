/*
 * The history of entities, in the sorted map of their rows.
 *   h LENGTH : ID SEQUENCE  a record: its time, the size of its JSON, the JSON, and its data
 *   f ID                    two sequence numbers: records before the floor are deleted,
 *                           and those before the second are also removed
 *   g ID                    marks an entity with deleted records that still take space
 * A commit removes a limited number of records. It hides the others behind a floor, and later sweeps remove them.
 */

import type { TableChange, TableReader } from '@synod/runtime/internal';
import type { HistoryQuery, HistoryRow, HistoryWrite } from '../../contract/store.ts';
import { bufferOf, NO_BYTES, NUMBER_DIGITS, readPage, sortableNumber } from './keys.ts';

/** The most records that one commit or sweep removes. */
const COMMIT_RECORDS = 128;
const SWEEP_RECORDS = 1_024;
const SWEEP_ENTITIES = 64;
const SIZE_AT = 8;
const HEAD_BYTES = 12;

const prefixOf = (id: string) => `h${id.length}:${id}`;
const keyOf = (id: string, sequence: number) => prefixOf(id) + sortableNumber(sequence);
const sequenceOf = (key: string) => Number.parseInt(key.slice(-NUMBER_DIGITS), 16);

function limitsOf(reader: TableReader, id: string): { readonly floor: number; readonly removed: number } {
  const stored = reader.get(`f${id}`);
  const [floor, removed] = stored ? bufferOf(stored).toString().split(' ').map(Number) : [];
  return { floor: floor || 0, removed: removed || 0 };
}

const floorOf = (reader: TableReader, id: string) => limitsOf(reader, id).floor;

export function recordEntry(id: string, { sequence, at, record, data }: HistoryRow): [string, Uint8Array] {
  const size = Buffer.byteLength(record);
  const bytes = Buffer.allocUnsafe(HEAD_BYTES + size + data.length);
  bytes.writeDoubleLE(at);
  bytes.writeUInt32LE(size, SIZE_AT);
  bytes.write(record, HEAD_BYTES);
  bytes.set(data, HEAD_BYTES + size);
  return [keyOf(id, sequence), bytes];
}

/** A damaged record keeps its number and has no content, so that it can be reported, and can expire. */
function decodeRecord(key: string, value: Uint8Array): HistoryRow {
  const sequence = sequenceOf(key);
  const bytes = bufferOf(value);
  const end = HEAD_BYTES + (bytes.length < HEAD_BYTES ? 0 : bytes.readUInt32LE(SIZE_AT));
  if (end > bytes.length) return { sequence, at: 0, record: '{}', data: Buffer.alloc(0) };
  const record = bytes.toString('utf8', HEAD_BYTES, end);
  return { sequence, at: bytes.readDoubleLE(), record, data: Buffer.from(bytes.subarray(end)) };
}

/** The record under a key with its entity's id, unless it is deleted. */
export function recordAt(reader: TableReader, key: string): (HistoryRow & { readonly id: string }) | undefined {
  const id = key.slice(key.indexOf(':') + 1, -NUMBER_DIGITS);
  const value = sequenceOf(key) < floorOf(reader, id) ? undefined : reader.get(key);
  return value && { id, ...decodeRecord(key, value) };
}

export const bytesOfRecord = ({ record, data }: HistoryRow): number => record.length + data.length;

export function historyPage(reader: TableReader, { id, from, limit }: HistoryQuery): HistoryRow[] {
  const keys = reader.keys(prefixOf(id), keyOf(id, Math.max(from, floorOf(reader, id))), limit);
  return readPage(keys, (key) => decodeRecord(key, reader.get(key) as Uint8Array), bytesOfRecord).items;
}

export const needsSweep = (reader: TableReader): boolean => reader.keys('g', 'g', 1).length > 0;

/** Collects the changes of one commit to the keys of records, and of details that lie apart from their rows. */
export class ExtraChanges {
  readonly changes: TableChange[] = [];
  /** About how many bytes the map grows. */
  growth = 0;
  readonly #reader: TableReader;
  #removals = COMMIT_RECORDS;

  constructor(reader: TableReader) {
    this.#reader = reader;
  }

  writeHistory(id: string, { from = 0, put }: HistoryWrite): void {
    const floor = Math.max(from, floorOf(this.#reader, id));
    // A floor would hide the new records of an id that counts from the start again.
    if (put.some(({ sequence }) => sequence < floor)) this.#trim(id, floor, Number.POSITIVE_INFINITY);
    else if (from > 0) this.#trim(id, floor, this.#removals);
    for (const record of put) this.#set(...recordEntry(id, record), record.sequence < floor);
  }

  sweep(): void {
    this.#removals = SWEEP_RECORDS;
    for (const id of this.#reader.keys('g', 'g', SWEEP_ENTITIES).map((key) => key.slice(1)))
      if (this.#removals > 0) this.#trim(id, floorOf(this.#reader, id), this.#removals);
  }

  /** Removes up to `most` records. Without a limit, it also removes the floor. */
  #trim(id: string, floor: number, most: number): void {
    // A scan from the first key would pass all recent removals again, which the storage still has in its log.
    const { removed } = limitsOf(this.#reader, id);
    const keysUpTo = (count: number) => this.#reader.keys(prefixOf(id), keyOf(id, removed), count);
    const [first] = keysUpTo(1);
    const keys = first === undefined ? [] : keysUpTo(1 + Math.min(most, Math.max(0, floor - sequenceOf(first))));
    const gone = keys.filter((key) => sequenceOf(key) < floor).slice(0, most);
    for (const key of gone) this.#set(key, undefined);
    this.#removals = Math.max(0, this.#removals - gone.length);
    const kept = keys[gone.length];
    const next = kept === undefined ? floor : Math.min(floor, sequenceOf(kept));
    const hasFloor = next < floor || (kept !== undefined && removed > 0 && Number.isFinite(most));
    this.#set(`f${id}`, hasFloor ? Buffer.from(`${floor} ${next}`) : undefined);
    this.#set(`g${id}`, next < floor ? NO_BYTES : undefined);
  }

  #set(key: string, value: Uint8Array | undefined, isNew = false): void {
    const before = isNew ? undefined : this.#reader.get(key);
    if (before || value) this.changes.push([key, value]);
    this.growth += (value ? key.length + value.length : 0) - (before ? key.length + before.length : 0);
  }
}
