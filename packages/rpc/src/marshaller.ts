import { SynodError } from '@synod/protocol';
import {
  checkSerialisable,
  HEAD_BYTES,
  MAX_DEPTH,
  pack,
  packInto,
  type ReplaceBinary,
  unpackMessage,
} from '@synod/runtime/internal/wire';
import { isBytes, localPrototypeOf } from '@synod/statechart/internal';

type Fields = Record<string, unknown>;

// In Node, the global is a getter, which costs half as much as `now` itself.
const { performance } = globalThis;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** One side's cumulative marshalling costs. */
export interface MarshallingStats {
  readonly marshallingMs: number;
  /** Bytes that were copied: at a call or a return, into frames and rings, for another thread, or out of rings. */
  readonly copiedBytes: number;
}

/** Turns values into bytes and back, and counts what that costs. */
export class Marshaller {
  ms = 0;
  copiedBytes = 0;
  /** The time of the last `pack` or `unpack`. */
  lastMs = 0;
  /** About how many bytes the last value of `capture` has. */
  size = 0;
  /** Whether the last decoded frame contains byte arrays that point into the receive buffer. */
  #hasViews = false;

  /** Decodes binary values as views of the receive buffer, without copying them. */
  readonly lend: ReplaceBinary = (view) => {
    this.#hasViews = true;
    return view;
  };

  get stats(): MarshallingStats {
    return { marshallingMs: this.ms, copiedBytes: this.copiedBytes };
  }

  /** Serialises a value, into `room` if it is given and large enough. */
  pack(frame: object, room?: Uint8Array, replace?: ReplaceBinary): Uint8Array {
    const begun = performance.now();
    const bytes = room ? packInto(room, frame, replace) : pack(frame);
    this.copiedBytes += bytes.length;
    this.lastMs = this.#spent(begun);
    return bytes;
  }

  unpack(bytes: Uint8Array, replace: ReplaceBinary = this.lend): unknown {
    const begun = performance.now();
    this.#hasViews = false;
    const frame = unpackMessage(bytes, replace);
    this.lastMs = this.#spent(begun);
    return frame;
  }

  /**
   * Snapshots a value for a message that may be sent later or resent.
   * Objects, arrays and bytes are copied.
   * @throws SynodError `NOT_SERIALISABLE`, `VALUE_TOO_LARGE`.
   */
  capture(value: unknown, what: string, maxBytes: number): unknown {
    this.size = 0;
    if (value === undefined) return value;
    const begun = performance.now();
    const captured = this.#capture(value, what, 1);
    // A character takes three bytes at most.
    if (3 * this.size > maxBytes) this.size = pack(captured).length;
    this.#spent(begun);
    if (this.size <= maxBytes) return captured;
    const text = `The size of ${what} is ${this.size} bytes, but the limit is ${maxBytes}; send it in parts, or raise maxValueBytes of the server.`;
    throw new SynodError('VALUE_TOO_LARGE', text);
  }

  /** Copies the byte arrays in `value` that still point into the ring buffer, which will be overwritten. */
  own(value: unknown): unknown {
    if (!this.#hasViews || !isObject(value)) return value;
    const begun = performance.now();
    const owned = this.#own(value);
    this.#spent(begun);
    return owned;
  }

  /**
   * Copies bytes out of shared memory (Node only). Uses `fill`, a plain memcpy, because `slice` reads shared memory
   * byte by byte.
   */
  copyOf(bytes: Uint8Array): Uint8Array {
    this.copiedBytes += bytes.length;
    return bytes.length < 128
      ? new Uint8Array(bytes)
      : new Uint8Array(Buffer.allocUnsafeSlow(bytes.length).fill(bytes).buffer);
  }

  #own(value: object): object {
    if (isBytes(value)) return value.buffer instanceof ArrayBuffer ? value : this.copyOf(value);
    if (Array.isArray(value)) {
      for (let at = 0; at < value.length; at++) if (isObject(value[at])) value[at] = this.#own(value[at]);
    } else {
      for (const key in value) {
        const inner = (value as Fields)[key];
        if (isObject(inner)) (value as Fields)[key] = this.#own(inner);
      }
    }
    return value;
  }

  #capture(value: unknown, what: string, depth: number): unknown {
    this.size += HEAD_BYTES;
    if (typeof value === 'number' || typeof value === 'boolean') return value;
    if (typeof value === 'string') {
      this.size += value.length;
      if (value.isWellFormed()) return value;
    } else if (isObject(value)) {
      if (isBytes(value)) {
        this.size += value.length;
        this.copiedBytes += value.length;
        return new Uint8Array(value);
      }
      if (depth >= MAX_DEPTH)
        throw new SynodError('NOT_SERIALISABLE', `Cannot send ${what}; it has a cycle, or is nested too deeply.`);
      if (Array.isArray(value)) return this.#items(value, what, depth);
      const prototype: unknown = localPrototypeOf(value);
      if (prototype === Object.prototype || prototype === null) return this.#fields(value as Fields, what, depth);
    }
    checkSerialisable(value, what);
    return value;
  }

  #items(value: readonly unknown[], what: string, depth: number): unknown[] {
    const items = [...value];
    for (let at = 0; at < items.length; at++) items[at] = this.#capture(items[at], what, depth + 1);
    return items;
  }

  /** Omits undefined fields, because MessagePack has no standard form for them. */
  #fields(value: Fields, what: string, depth: number): Fields {
    const fields = { ...value };
    for (const key in fields) {
      if (key === '__proto__' || !key.isWellFormed()) checkSerialisable(value, what);
      const inner = fields[key];
      const captured = this.#capture(inner, what, depth + 1);
      this.size += key.length;
      if (inner === undefined) delete fields[key];
      else if (isObject(inner)) fields[key] = captured;
    }
    return fields;
  }

  #spent(begun: number): number {
    const ms = performance.now() - begun;
    this.ms += ms;
    return ms;
  }
}
