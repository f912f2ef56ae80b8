/// <reference lib="es2024.sharedmemory" />

/** Bytes that a ring holds; a power of two. */
const CAPACITY = 1024 * 1024;

/** The largest record. */
export const MAX_RECORD_BYTES = 256 * 1024;

/** A record's header size. The header has its length, and how many bytes of its message follow in further records. */
const HEAD = 8;

/**
 * Indexes of the write and read counters, which are in separate cache lines. The counters count bytes, and wrap at
 * 2³².
 */
const WRITTEN = 0;
const READ = 16;
const COUNTERS = 128;

const spaceFor = (length: number) => HEAD + ((length + 7) & ~7);

/**
 * A queue of records in shared memory, for one writing and one reading thread.
 * A record that crosses the end of the ring continues in spare memory behind it, so each record is in one piece.
 * A counter moves only after its record is complete, so a thread may die at any point.
 */
export class RingBuffer {
  readonly #memory: SharedArrayBuffer;
  readonly #words: Int32Array;
  /** This side's counter. */
  #at = 0;

  constructor(memory: SharedArrayBuffer) {
    this.#memory = memory;
    this.#words = new Int32Array(memory);
  }

  static allocate(): SharedArrayBuffer {
    return new SharedArrayBuffer(COUNTERS + CAPACITY + HEAD + MAX_RECORD_BYTES);
  }

  /** Returns the buffer for the next record, or undefined if a record of the maximum size would not fit. */
  room(): Buffer | undefined {
    if (!this.#hasRoom(Atomics.load(this.#words, READ))) return undefined;
    return Buffer.from(this.#memory, this.#offset + HEAD, MAX_RECORD_BYTES);
  }

  commit(length: number, rest: number): void {
    this.#words[this.#offset >> 2] = length;
    this.#words[(this.#offset >> 2) + 1] = rest;
    this.#advance(WRITTEN, length);
  }

  /** Passes the next record, if any, to the callback, and then frees it. */
  read(take: (record: Uint8Array, rest: number) => void): boolean {
    if (Atomics.load(this.#words, WRITTEN) === this.#at) return false;
    const offset = this.#offset;
    const length = this.#words[offset >> 2] as number;
    take(new Uint8Array(this.#memory, offset + HEAD, length), this.#words[(offset >> 2) + 1] as number);
    this.#advance(READ, length);
    return true;
  }

  /** Calls back, in a later turn, when there may be a record. */
  whenReadable(callback: () => void): void {
    this.#whenMoved(WRITTEN, this.#at, callback);
  }

  /** Calls back, in a later turn, when there may be room. */
  whenWritable(callback: () => void): void {
    const read = Atomics.load(this.#words, READ);
    if (this.#hasRoom(read)) setImmediate(callback);
    else this.#whenMoved(READ, read, callback);
  }

  /** Ends all waits. */
  wake(): void {
    Atomics.notify(this.#words, WRITTEN);
    Atomics.notify(this.#words, READ);
  }

  get #offset(): number {
    return COUNTERS + (this.#at & (CAPACITY - 1));
  }

  #whenMoved(counter: number, from: number, callback: () => void): void {
    const wait = Atomics.waitAsync(this.#words, counter, from);
    if (wait.async) void wait.value.then(callback);
    else setImmediate(callback);
  }

  #hasRoom(read: number): boolean {
    return CAPACITY - ((this.#at - read) | 0) >= spaceFor(MAX_RECORD_BYTES);
  }

  #advance(counter: number, length: number): void {
    this.#at = (this.#at + spaceFor(length)) | 0;
    Atomics.store(this.#words, counter, this.#at);
    Atomics.notify(this.#words, counter);
  }
}
