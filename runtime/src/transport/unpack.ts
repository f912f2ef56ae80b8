// MessagePack is decoded here, because a library builds whatever a peer's extensions, lengths and `__proto__` keys ask
// for, and checking them first would cost a second pass.

import { SynodError } from '@synod/protocol';
import { textOf } from '#platform';
import type { ReplaceBinary } from './pack.ts';

/**
 * Reads the one MessagePack value that fills `bytes`. Accepts nil, booleans, integers of up to 32 bits, floats, valid
 * UTF-8, binary, arrays, maps with text keys, and `undefined`. Refuses the rest, above all extensions (dates, classes,
 * references, records) and the key `__proto__`. It never allocates memory for a declared length that the input does not
 * fill.
 * `replace` gets each binary value as a view of `bytes`; by default it copies.
 * @throws SynodError `FRAME_MALFORMED`.
 */
export function unpack(bytes: Uint8Array, maxDepth: number, replace: ReplaceBinary = copy): unknown {
  const reader = new Reader(bytes, replace);
  const value = reader.value(maxDepth);
  if (reader.at !== bytes.length) throw malformed(`has ${bytes.length - reader.at} bytes after its end`);
  return value;
}

const copy: ReplaceBinary = (view) => view.slice();

/** Up to this length, a loop reads ASCII faster than the platform. */
const SHORT_TEXT = 31;

/** A reusable array of character codes for each length of a short string. */
const CODES = Array.from({ length: SHORT_TEXT + 1 }, (_, length) => Array.from({ length }, () => 0));

/** A cache of recent keys, by hash. Using a new string as a property name costs more than decoding the field. */
const KEYS = Array.from({ length: 1_024 }, () => '');

/** The encoded bytes of each cached key, including its tag. */
const KEY_BYTES = new Uint8Array(32 * KEYS.length);

const NUMBER = new DataView(new ArrayBuffer(8));

class Reader {
  at = 0;
  readonly #bytes: Uint8Array;
  readonly #replace: ReplaceBinary;

  constructor(bytes: Uint8Array, replace: ReplaceBinary) {
    this.#bytes = bytes;
    this.#replace = replace;
  }

  /** `levels` is the remaining nesting depth. */
  value(levels: number): unknown {
    if (levels < 0) throw malformed('is nested too deeply');
    const tag = this.#bytes[this.#pass(1)] as number;
    if (tag < 0x80) return tag;
    if (tag < 0x90) return this.#map(tag & 0x0f, levels);
    if (tag < 0xa0) return this.#array(tag & 0x0f, levels);
    if (tag < 0xc0) return this.#text(tag & 0x1f);
    return tag < 0xe0 ? this.#tagged(tag, levels) : tag - 0x100;
  }

  #tagged(tag: number, levels: number): unknown {
    switch (tag) {
      case 0xc0:
        return null;
      case 0xc2:
        return false;
      case 0xc3:
        return true;
      case 0xc4: // bin 8, 16, 32
      case 0xc5:
      case 0xc6:
        return this.#replace(this.#view(this.#unsigned(1 << (tag - 0xc4))));
      case 0xca:
        NUMBER.setUint32(0, this.#unsigned(4));
        return NUMBER.getFloat32(0);
      case 0xcb:
        NUMBER.setInt32(0, this.#signed(4));
        NUMBER.setInt32(4, this.#signed(4));
        return NUMBER.getFloat64(0);
      case 0xcc: // uint 8, 16, 32
      case 0xcd:
      case 0xce:
        return this.#unsigned(1 << (tag - 0xcc));
      case 0xd0: // int 8, 16, 32
      case 0xd1:
      case 0xd2:
        return this.#signed(1 << (tag - 0xd0));
      case 0xd4: // the extension 0 with a zero is how undefined is written
        if (this.#unsigned(2) !== 0) throw malformed('has an extension');
        return undefined;
      case 0xd9: // str 8, 16, 32
      case 0xda:
      case 0xdb:
        return this.#text(this.#unsigned(1 << (tag - 0xd9)));
      case 0xdc: // array 16, 32
      case 0xdd:
        return this.#array(this.#unsigned(2 << (tag - 0xdc)), levels);
      case 0xde: // map 16, 32
      case 0xdf:
        return this.#map(this.#unsigned(2 << (tag - 0xde)), levels);
      default:
        throw malformed(`has a value of an unsupported type (0x${tag.toString(16)})`);
    }
  }

  #array(length: number, levels: number): unknown[] {
    const items: unknown[] = [];
    for (let index = 0; index < length; index++) items.push(this.value(levels - 1));
    return items;
  }

  #map(length: number, levels: number): object {
    const fields: Record<string, unknown> = {};
    for (let index = 0; index < length; index++) {
      const key = this.#key();
      fields[key] = this.value(levels - 1);
    }
    return fields;
  }

  #key(): string {
    const bytes = this.#bytes;
    const start = this.#pass(1);
    const tag = bytes[start] as number;
    if (tag >= 0xd9 && tag <= 0xdb) return this.#newKey(this.#unsigned(1 << (tag - 0xd9)));
    if (tag < 0xa0 || tag >= 0xc0) throw malformed('has a key that is not text');
    const length = tag & 0x1f;
    this.#pass(length);
    // Each byte counts, because the node names in a vector clock may differ in only one.
    let slot = tag;
    for (let index = 1; index <= length; index++) slot = (slot * 37 + (bytes[start + index] as number)) & 1_023;
    let same = 0;
    while (same <= length && KEY_BYTES[32 * slot + same] === bytes[start + same]) same++;
    if (same <= length) {
      this.at = start + 1;
      // `Object.keys` returns V8's interned copy of the string, which is faster to look up.
      // An object without a prototype is a hash table, so V8 creates no hidden class for the key.
      KEYS[slot] = Object.keys({ __proto__: null, [this.#newKey(length)]: 0 })[0] as string;
      KEY_BYTES.set(bytes.subarray(start, this.at), 32 * slot);
    }
    return KEYS[slot] as string;
  }

  #newKey(length: number): string {
    const key = this.#text(length);
    if (key === '__proto__') throw malformed('has a key "__proto__"');
    return key;
  }

  #text(length: number): string {
    if (length <= SHORT_TEXT) {
      const bytes = this.#bytes;
      const start = this.#pass(length);
      const codes = CODES[length] as number[];
      let bits = 0;
      for (let index = 0; index < length; index++) {
        const code = bytes[start + index] as number;
        codes[index] = code;
        bits |= code;
      }
      if (bits < 0x80) return String.fromCharCode.apply(null, codes);
      this.at = start;
    }
    const text = textOf(this.#view(length));
    if (text === undefined) throw malformed('has text that is not UTF-8');
    return text;
  }

  /** Reads a big-endian number of 1, 2 or 4 bytes. */
  #signed(length: number): number {
    const bytes = this.#bytes;
    const start = this.#pass(length);
    let number = ((bytes[start] as number) << 24) >> 24;
    for (let index = 1; index < length; index++) number = (number << 8) | (bytes[start + index] as number);
    return number;
  }

  #unsigned(length: number): number {
    const number = this.#signed(length);
    return length === 4 ? number >>> 0 : number & ((1 << (8 * length)) - 1);
  }

  /** A plain view, so that binary fields are Uint8Arrays and not Buffers. */
  #view(length: number): Uint8Array {
    return new Uint8Array(this.#bytes.buffer, this.#bytes.byteOffset + this.#pass(length), length);
  }

  /** Skips `length` bytes, and returns their offset. */
  #pass(length: number): number {
    const start = this.at;
    if (length > this.#bytes.length - start) throw malformed('is truncated');
    this.at = start + length;
    return start;
  }
}

const malformed = (fault: string) =>
  new SynodError('FRAME_MALFORMED', `A received frame ${fault}; check the program that sent it.`);
