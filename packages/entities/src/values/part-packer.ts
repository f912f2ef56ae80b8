// Packs the successive states of one row, and copies the bytes of the parts that are the same objects as last time.
//
// A long list is packed in runs of a few kilobytes. If the first of 1,000 timers fires, only the rest of its run is
// packed again. An item that is as large as a run has a piece of its own, which is divided in the same way:
//
//   state: header, run(format, revision), actor, run(isBusy, …)
//   actor: header, run(version, …, snapshot), timers
//   timers: header, run(60 timers), run(60 timers), …
//
// The result is ordinary MessagePack. Each run defines the field names of its records anew, which the format allows.
// Nothing may change a value after it was packed.

import { MAX_VALUE_BYTES, packTransient } from './values.ts';

/** The packed form of consecutive items. */
interface Piece {
  readonly items: readonly unknown[];
  /** The position of the first item in its container, when it was last packed. */
  at: number;
  /** All bytes of a run, or the header of a divided item. */
  readonly bytes: Uint8Array;
  readonly size: number;
  /** A run that is not full is joined with its neighbours when its container changes. */
  readonly isFull: boolean;
  /** The keys and the pieces of a divided item. */
  readonly keys?: readonly string[] | undefined;
  readonly inner?: readonly Piece[];
}

const FIRST_RUN_BYTES = 2_048;

/** Repeated field names may add this share to a row. Otherwise its runs get longer. */
const MAX_GROWTH = 0.05;

/** The repeated names must not count against the limits of a row. */
const MAX_DIVIDED_BYTES = 0.9 * MAX_VALUE_BYTES;

export class PartPacker {
  #last: Piece | undefined;
  #runBytes = FIRST_RUN_BYTES;
  /** About the size of the last value without repeated names. */
  #plainBytes = 0;

  /** As `packTransient`. */
  pack(value: object): Uint8Array {
    const isDivided = this.#plainBytes >= this.#runBytes && this.#plainBytes <= MAX_DIVIDED_BYTES;
    const piece = isDivided ? this.#divide(value, 0, this.#last) : undefined;
    this.#last = piece;
    if (piece && piece.size <= Math.min(this.#plainBytes * (1 + 2 * MAX_GROWTH), MAX_DIVIDED_BYTES)) {
      this.#plainBytes = Math.min(this.#plainBytes, piece.size);
      const { buffer, byteOffset } = Buffer.allocUnsafe(piece.size);
      const bytes = new Uint8Array(buffer, byteOffset, piece.size);
      write(piece, bytes, 0);
      return bytes;
    }
    const plain = packTransient(value);
    this.#plainBytes = plain.length;
    if (piece && piece.size > plain.length * (1 + MAX_GROWTH)) {
      this.#runBytes *= 2;
      this.#last = undefined;
    }
    return plain;
  }

  /** `last` is the piece of the container that had this position. */
  #divide(container: object, at: number, last: Piece | undefined): Piece {
    const keys = container.constructor === Object ? Object.keys(container) : undefined;
    const items = keys ? Object.values(container) : itemsOf(container);
    const hasSameKeys = keys && last?.keys?.length === keys.length && startsWith(keys, 0, last.keys);
    const bytes = hasSameKeys ? last.bytes : headerOf(container, keys);
    const inner = this.#pieces(items, last?.inner ?? []);
    const size = inner.reduce((sum, piece) => sum + piece.size, bytes.length);
    return { items: [container], at, bytes, size, isFull: true, keys, inner };
  }

  #pieces(items: readonly unknown[], earlier: readonly Piece[]): Piece[] {
    const byFirst = new Map<unknown, Piece>();
    const divided = new Map<number, Piece>();
    for (const piece of earlier) {
      if (piece.isFull) byFirst.set(piece.items[0], piece);
      if (piece.inner && piece.size >= this.#runBytes) divided.set(piece.at, piece);
    }
    const pieces: Piece[] = [];
    // The items from `start` on are not packed yet. Those before `full` fill a run, and the others weigh `weight`.
    let start = 0;
    let full = 0;
    let weight = 0;
    const endRun = (end: number) => {
      if (end > start) pieces.push(runOf(items.slice(start, end), start, full > start));
      start = full = end;
    };
    for (let at = 0; at < items.length;) {
      const item = items[at];
      let piece = byFirst.get(item);
      // A short run takes in the next one, or a list would fall into ever more of them.
      const isJoined = piece && piece.items.length > 1 && at > start && full === start;
      if (piece && (isJoined || !startsWith(items, at, piece.items))) piece = undefined;
      const own = piece || (divided.has(at) && isDivisible(item)) ? Infinity : weightOf(item, this.#runBytes);
      if (own >= this.#runBytes) {
        endRun(at);
        piece ??= isDivisible(item) ? this.#divide(item, at, divided.get(at)) : runOf([item], at, true);
        piece.at = at;
        pieces.push(piece);
        start = full = at += piece.items.length;
        weight = 0;
        continue;
      }
      at++;
      weight += own;
      if (weight < this.#runBytes) continue;
      endRun(full);
      full = at;
      weight = 0;
    }
    endRun(items.length);
    return pieces;
  }
}

const isDivisible = (value: unknown): value is object =>
  value?.constructor === Object || value?.constructor === Array || value?.constructor === Map;

/** The items of a list, or the keys and values of a Map in turn. */
function itemsOf(container: object): readonly unknown[] {
  if (Array.isArray(container)) return container;
  const items: unknown[] = [];
  for (const [key, value] of container as Map<unknown, unknown>) items.push(key, value);
  return items;
}

function startsWith(items: readonly unknown[], start: number, first: readonly unknown[]): boolean {
  for (let at = 0; at < first.length; at++) if (items[start + at] !== first[at]) return false;
  return start + first.length <= items.length;
}

/** Estimates the packed size without field names. It stops counting at `limit`. */
function weightOf(value: unknown, limit: number): number {
  if (typeof value === 'string') return 1 + value.length;
  if (typeof value !== 'object' || value === null) return typeof value === 'number' ? 5 : 2;
  if (ArrayBuffer.isView(value)) return value.byteLength;
  let weight = 1;
  if (Symbol.iterator in value) {
    for (const item of value as Iterable<unknown>) {
      weight += weightOf(item, limit - weight);
      if (weight >= limit) break;
    }
  } else
    for (const key in value) {
      weight += weightOf(value[key as never], limit - weight);
      if (weight >= limit) break;
    }
  return weight;
}

/** A list has a header of 1, 3 or 5 bytes, which the run leaves out. */
function runOf(items: readonly unknown[], at: number, isFull: boolean): Piece {
  const packed = packTransient(items).subarray(items.length < 0x10 ? 1 : items.length < 0x10000 ? 3 : 5);
  // A view would keep the packer's whole buffer alive.
  return { items, at, bytes: packed.slice(), size: packed.length, isFull };
}

/** msgpackr's extension that defines a record, here under the first id. The list of its keys follows. */
const RECORD_HEADER = [0xd4, 0x72, 0x40];
const ARRAY_32 = 0xdd;
const MAP_32 = 0xdf;

function headerOf(container: object, keys: readonly string[] | undefined): Uint8Array {
  if (keys) return new Uint8Array(Buffer.concat([Uint8Array.from(RECORD_HEADER), packTransient(keys)]));
  const count = Array.isArray(container) ? container.length : (container as Map<unknown, unknown>).size;
  return Uint8Array.of(Array.isArray(container) ? ARRAY_32 : MAP_32, count >>> 24, count >>> 16, count >>> 8, count);
}

/** Returns the position after the piece. */
function write({ bytes, inner = [] }: Piece, target: Uint8Array, start: number): number {
  target.set(bytes, start);
  let at = start + bytes.length;
  for (const piece of inner) at = write(piece, target, at);
  return at;
}
