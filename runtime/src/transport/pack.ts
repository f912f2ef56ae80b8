// MessagePack is encoded here, because no library writes into shared memory.

import { assert } from '@synod/protocol';
import { allocate, copyInto } from '#platform';

/** Substitutes a binary value during encoding or decoding. */
export type ReplaceBinary = (bytes: Uint8Array) => Uint8Array;

/** Small values share buffers of this size. */
const SHARED_BYTES = 8_192;

/** The maximum size of an encoded number, and of the header of any other value. */
export const HEAD_BYTES = 9;

/** Up to this length, a loop writes ASCII faster than `TextEncoder`. */
const SHORT_TEXT = 31;

const NUMBER = new DataView(new ArrayBuffer(8));
const encoder = new TextEncoder();

/** Appends values to a buffer as MessagePack. A value that does not fit is moved to a new buffer. */
class Writer {
  bytes: Uint8Array;
  at = 0;
  /** The offset of the current value. */
  #start = 0;
  readonly #replace: ReplaceBinary | undefined;

  constructor(bytes: Uint8Array, replace?: ReplaceBinary) {
    this.bytes = bytes;
    this.#replace = replace;
  }

  pack(value: unknown): Uint8Array {
    this.#start = this.at;
    this.#value(value);
    return this.bytes.subarray(this.#start, this.at);
  }

  #value(value: unknown): void {
    this.#reserve(HEAD_BYTES);
    if (typeof value === 'string') this.#text(value);
    else if (typeof value === 'number') this.#number(value);
    else if (typeof value === 'boolean') this.bytes[this.at++] = value ? 0xc3 : 0xc2;
    else if (value === null) this.bytes[this.at++] = 0xc0;
    else if (value === undefined) this.#tagged(0xd4, 2, 0);
    else if (Array.isArray(value)) this.#array(value);
    else if (ArrayBuffer.isView(value)) this.#binary(value as Uint8Array);
    else if (typeof value === 'object') this.#map(value as Readonly<Record<string, unknown>>);
    else assert(false, 'only plain data is packed');
  }

  #number(value: number): void {
    if (value >>> 0 === value) {
      if (value < 0x80) this.bytes[this.at++] = value;
      else this.#sized(0xcc, value, value);
    } else if ((value | 0) === value) {
      if (value >= -0x20) this.bytes[this.at++] = value;
      else this.#sized(0xd0, value, -2 * value - 1);
    } else {
      const { bytes, at } = this;
      NUMBER.setFloat64(0, value);
      bytes[at] = 0xcb;
      for (let index = 0; index < 8; index++) bytes[at + 1 + index] = NUMBER.getUint8(index);
      this.at = at + 9;
    }
  }

  #text(text: string): void {
    const { length } = text;
    if (length <= SHORT_TEXT) {
      this.#reserve(1 + length);
      const { bytes, at } = this;
      let bits = 0;
      for (let index = 0; index < length; index++) {
        const code = text.charCodeAt(index);
        bytes[at + 1 + index] = code;
        bits |= code;
      }
      if (bits < 0x80) {
        bytes[at] = 0xa0 | length;
        this.at = at + 1 + length;
        return;
      }
    }
    this.#anyText(text);
  }

  #anyText(text: string): void {
    this.#reserve(HEAD_BYTES + text.length);
    const head = this.at - this.#start;
    // Guess the header size as if the text were ASCII. Other text may have to be shifted.
    const guessed = textHeadBytes(text.length);
    this.at += guessed;
    for (let rest = text; rest !== ''; this.#reserve(3 * rest.length)) {
      const { read, written } = encoder.encodeInto(rest, this.bytes.subarray(this.at));
      this.at += written;
      rest = rest.slice(read);
    }
    const length = this.at - this.#start - head - guessed;
    const end = this.#backTo(head, textHeadBytes(length) - guessed);
    if (length < 0x20) this.bytes[this.at] = 0xa0 | length;
    else this.#sized(0xd9, length, length);
    this.at = end;
  }

  #binary(given: Uint8Array): void {
    const value = this.#replace?.(given) ?? given;
    this.#sized(0xc4, value.length, value.length);
    this.#reserve(value.length);
    copyInto(this.bytes, this.at, value);
    this.at += value.length;
  }

  #array(items: readonly unknown[]): void {
    const { length } = items;
    if (length < 0x10) this.bytes[this.at++] = 0x90 | length;
    else if (length < 0x1_0000) this.#tagged(0xdc, 2, length);
    else this.#tagged(0xdd, 4, length);
    for (let index = 0; index < length; index++) this.#value(items[index]);
  }

  #map(fields: Readonly<Record<string, unknown>>): void {
    const head = this.at++ - this.#start;
    let count = 0;
    // Within `for … in`, V8 reads a field without looking its name up.
    for (const key in fields) {
      if (!hasOwn.call(fields, key)) continue;
      this.#text(key);
      this.#value(fields[key]);
      count++;
    }
    if (count < 0x10) this.bytes[this.#start + head] = 0x80 | count;
    else this.#longMapHead(head, count);
  }

  #longMapHead(head: number, count: number): void {
    const length = count < 0x1_0000 ? 2 : 4;
    const end = this.#backTo(head, length);
    this.#tagged(length === 2 ? 0xde : 0xdf, length, count);
    this.at = end;
  }

  /** Seeks to a header in the current value, and widens it by `more` bytes. Returns the offset at which to continue. */
  #backTo(head: number, more: number): number {
    this.#reserve(more);
    const end = this.at;
    this.at = this.#start + head;
    if (more > 0) this.bytes.copyWithin(this.at + more, this.at, end);
    return end + more;
  }

  /**
   * Writes `value` in 1, 2 or 4 bytes, with the tag `tag8`, `tag8 + 1` or `tag8 + 2`: the smallest size that fits
   * `most`.
   */
  #sized(tag8: number, value: number, most: number): void {
    if (most < 0x100) this.#tagged(tag8, 1, value);
    else if (most < 0x1_0000) this.#tagged(tag8 + 1, 2, value);
    else this.#tagged(tag8 + 2, 4, value);
  }

  #tagged(tag: number, length: number, value: number): void {
    const { bytes, at } = this;
    bytes[at] = tag;
    for (let index = length, rest = value; index > 0; index--, rest >>= 8) bytes[at + index] = rest;
    this.at = at + 1 + length;
  }

  #reserve(length: number): void {
    if (this.at + length > this.bytes.length) this.#move(length);
  }

  #move(length: number): void {
    const begun = this.bytes.subarray(this.#start, this.at);
    this.bytes = allocate(2 * begun.length + length + SHARED_BYTES);
    copyInto(this.bytes, 0, begun);
    this.#start = 0;
    this.at = begun.length;
  }
}

const textHeadBytes = (length: number) => (length < 0x20 ? 1 : length < 0x100 ? 2 : length < 0x1_0000 ? 3 : 5);

const hasOwn = Object.prototype.hasOwnProperty;

const shared = new Writer(allocate(0));

/**
 * Encodes a value that `checkSerialisable` accepts. The result is a view of a larger buffer, so do not keep it for
 * long.
 */
export function pack(value: unknown): Uint8Array {
  const bytes = shared.pack(value);
  // Release a large buffer instead of keeping it for its unused rest.
  if (shared.bytes.length > 32 * SHARED_BYTES) [shared.bytes, shared.at] = [allocate(0), 0];
  return bytes;
}

/**
 * Encodes a value at the start of `target`, a Buffer in Node, and returns the bytes. Uses a new buffer if they do not
 * fit.
 */
export const packInto = (target: Uint8Array, value: unknown, replace?: ReplaceBinary): Uint8Array =>
  new Writer(target, replace).pack(value);
