import type { Packr } from 'msgpackr';

// Most bytes of a small row are names of fields, which msgpackr encodes anew for each row. This writer copies them from
// a cache. Its bytes equal those of a Packr with `useRecords`, to which it leaves all values that are large or unusual.

const MAX_BYTES = 4_096;
const BUFFER_BYTES = 16_384;
const MAX_CACHED_SHAPES = 256;

/** The last item of a value may exceed `MAX_BYTES` by less than this. */
const SPARE_BYTES = 256;

/** A record begins with the id of its shape. The ids replace the one-byte numbers from `FIRST_ID` on. */
const [FIRST_ID, IDS] = [0x40, 64];

/** The tags of MessagePack, and the extensions of msgpackr. */
const [FIXARRAY, FIXSTR, NIL, FALSE, TRUE, FLOAT64] = [0x90, 0xa0, 0xc0, 0xc2, 0xc3, 0xcb];
const [UINT8, UINT16, UINT32, INT8, INT16, INT32] = [0xcc, 0xcd, 0xce, 0xd0, 0xd1, 0xd2];
const [FIXEXT1, STR8, ARRAY16, UNDEFINED, DEFINITION] = [0xd4, 0xd9, 0xdc, 0, 0x7200];

interface Shape {
  readonly keys: readonly string[];
  readonly packedKeys: Uint8Array;
  /** The number of the last value that has defined the shape, and its id there. */
  usedBy: number;
  id: number;
}

/** The methods that write return false if the writer must give up on the whole value. */
export class SmallPacker {
  readonly #packr: Packr;
  /** By their first key. */
  readonly #shapes = new Map<string | undefined, Shape[]>();
  #cached = 0;
  #buffer = new ArrayBuffer(0);
  #bytes = new Uint8Array(this.#buffer);
  #view = new DataView(this.#buffer);
  #at = 0;
  #end = 0;
  #values = 0;
  #ids = 0;

  constructor(packr: Packr) {
    this.#packr = packr;
  }

  /** The result shares its memory with other results. */
  pack(value: unknown): Uint8Array | undefined {
    if (this.#at + MAX_BYTES + SPARE_BYTES > this.#bytes.length) {
      this.#buffer = new ArrayBuffer(BUFFER_BYTES);
      [this.#bytes, this.#view, this.#at] = [new Uint8Array(this.#buffer), new DataView(this.#buffer), 0];
    }
    if (this.#cached > MAX_CACHED_SHAPES) {
      this.#shapes.clear();
      this.#cached = 0;
    }
    const start = this.#at;
    this.#end = start + MAX_BYTES;
    this.#values++;
    this.#ids = 0;
    if (this.#value(value)) return new Uint8Array(this.#buffer, start, this.#at - start);
    this.#at = start;
    return undefined;
  }

  #value(value: unknown): boolean {
    if (this.#at > this.#end) return false;
    if (typeof value === 'string') return this.#text(value);
    if (typeof value === 'number') return this.#number(value);
    if (typeof value === 'boolean') return this.#put(value ? TRUE : FALSE);
    if (value === null) return this.#put(NIL);
    if (value === undefined) return this.#put(FIXEXT1, 2, UNDEFINED);
    if (Array.isArray(value)) return this.#items(value);
    if (value.constructor === Object) return this.#record(value as Record<string, unknown>);
    const isLeaf = value instanceof Date || (value instanceof Uint8Array && value.length < MAX_BYTES);
    return isLeaf && this.#copy(this.#packr.pack(value));
  }

  #number(value: number): boolean {
    if (value >>> 0 === value) {
      if (value < 0x100) return value < FIRST_ID ? this.#put(value) : this.#put(UINT8, 1, value);
      return value < 0x10000 ? this.#put(UINT16, 2, value) : this.#put(UINT32, 4, value);
    }
    if (value >> 0 === value) {
      if (value >= -0x80) return value >= -0x20 ? this.#put(value) : this.#put(INT8, 1, value);
      return value >= -0x8000 ? this.#put(INT16, 2, value) : this.#put(INT32, 4, value);
    }
    this.#put(FLOAT64);
    this.#view.setFloat64(this.#at, value);
    this.#at += 8;
    return true;
  }

  #text(text: string): boolean {
    const { length } = text;
    const bytes = this.#bytes;
    const start = this.#at + (length < 0x20 ? 1 : 2);
    for (let at = 0; at < length; at++) {
      const code = text.charCodeAt(at);
      if (code > 0x7f || length > 0x7f) return length < MAX_BYTES && this.#copy(this.#packr.pack(text));
      bytes[start + at] = code;
    }
    if (length < 0x20) this.#put(FIXSTR + length);
    else this.#put(STR8, 1, length);
    this.#at += length;
    return true;
  }

  #items(items: readonly unknown[]): boolean {
    if (items.length < 0x10) this.#put(FIXARRAY + items.length);
    else this.#put(ARRAY16, 2, items.length);
    for (let at = 0; at < items.length; at++) if (!this.#value(items[at])) return false;
    return true;
  }

  #record(fields: Record<string, unknown>): boolean {
    const shape = this.#shapeOf(Object.keys(fields));
    if (!shape || this.#ids === IDS) return false;
    if (shape.usedBy === this.#values) this.#put(shape.id);
    else {
      shape.usedBy = this.#values;
      shape.id = FIRST_ID + this.#ids++;
      this.#put(FIXEXT1, 2, DEFINITION + shape.id);
      if (!this.#copy(shape.packedKeys)) return false;
    }
    let count = 0;
    for (const key in fields) if (key !== shape.keys[count++] || !this.#value(fields[key])) return false;
    return true;
  }

  #shapeOf(keys: readonly string[]): Shape | undefined {
    const similar = this.#shapes.get(keys[0]) ?? [];
    for (const shape of similar)
      if (shape.keys.length === keys.length && keys.every((key, at) => key === shape.keys[at])) return shape;
    if (keys.reduce((sum, key) => sum + key.length, 0) > MAX_BYTES) return undefined;
    const shape = { keys, packedKeys: new Uint8Array(this.#packr.pack(keys)), usedBy: 0, id: 0 };
    this.#shapes.set(keys[0], [...similar, shape]);
    this.#cached++;
    return shape;
  }

  /** Writes a tag, and `value` in `size` bytes. */
  #put(tag: number, size = 0, value = 0): true {
    this.#bytes[this.#at++] = tag;
    for (let shift = 8 * size - 8; shift >= 0; shift -= 8) this.#bytes[this.#at++] = value >> shift;
    return true;
  }

  #copy(bytes: Uint8Array): boolean {
    if (this.#at + bytes.length > this.#end) return false;
    this.#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
    return true;
  }
}
