import { closeSync, constants, fsyncSync, openSync, readSync, renameSync, writeSync } from 'node:fs';
import { type FileHandle, open, statfs } from 'node:fs/promises';
import { crc32 } from 'node:zlib';

/** An empty file that marks a backup while it is written. */
export const UNFINISHED_MARK = 'is-unfinished';

const MIN_SURPLUS = 1024 * 1024;
const MAX_STEP = 16 * 1024 * 1024;

/** Disk space to leave free, so that other programs can still create small files. */
const LEFT_BYTES = 1024 * 1024;

/** Space counts as plentiful if it exceeds four times the wanted file size by this much. */
const PLENTY_BYTES = 1024 * 1024 * 1024;

/** How long to cache the amount of free space while it is plentiful. */
const CACHE_MS = 1_000;

const full = (why: string) => Object.assign(new Error(why), { code: 'ENOSPC' });

/**
 * Preallocates the data file by appending zeros. A full disk is then detected before a commit begins, and commits
 * rarely change the file's size.
 */
export class Preallocator {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #maxBytes: number;
  #size: number;
  /** The cached amount of free space, and its expiry time. */
  #cached = { room: 0, until: 0 };

  private constructor(path: string, file: FileHandle, size: number, maxBytes: number) {
    this.#path = path;
    this.#file = file;
    this.#size = size;
    this.#maxBytes = maxBytes;
  }

  static async open(path: string, maxBytes: number): Promise<Preallocator> {
    const file = await open(path, 'r+');
    return new Preallocator(path, file, (await file.stat()).size, maxBytes);
  }

  get size(): number {
    return this.#size;
  }

  /** Makes the file at least `bytes` long. Throws the system's error, or ENOSPC beyond the limit. */
  async ensure(bytes: number): Promise<void> {
    if (bytes <= this.#size) return;
    if (bytes > this.#maxBytes) throw full('the limit maxBytes is reached');
    await this.#grow(bytes);
  }

  /**
   * Grows the file by at most one step towards `wanted` bytes, or only towards `least` if space is plentiful. Throws
   * like `ensure`, and also if the disk would be almost full.
   */
  async approach(least: number, wanted: number): Promise<void> {
    if (wanted <= this.#size) return;
    const room = await this.#freeBytes();
    const isPlenty = room > 4 * wanted + PLENTY_BYTES && this.#maxBytes === Number.POSITIVE_INFINITY;
    if (isPlenty && least <= this.#size) return;
    if (this.#size >= this.#maxBytes) throw full('the limit maxBytes is reached');
    const surplus = Math.max(MIN_SURPLUS, Math.floor(this.#size / 16));
    const target = Math.min((isPlenty ? least : wanted) + surplus, this.#size + MAX_STEP, this.#maxBytes);
    if (room < target - this.#size + LEFT_BYTES) throw full('the disk is almost full');
    await this.#grow(target);
  }

  /** Returns the disk's free space in bytes, possibly from the cache. */
  async #freeBytes(): Promise<number> {
    const now = performance.now();
    if (now < this.#cached.until) return this.#cached.room;
    const { blocks, bavail, bsize } = await statfs(this.#path);
    // A file system that does not report its size has 0 blocks.
    const room = blocks > 0 ? bavail * bsize : Number.MAX_SAFE_INTEGER;
    this.#cached = { room, until: room > 2 * PLENTY_BYTES ? now + CACHE_MS : now };
    return room;
  }

  async #grow(target: number): Promise<void> {
    // LMDB may have grown the file too.
    this.#size = (await this.#file.stat()).size;
    const zeros = Buffer.alloc(Math.min(MAX_STEP, Math.max(0, target - this.#size)));
    while (this.#size < target) {
      const length = Math.min(zeros.length, target - this.#size);
      const { bytesWritten } = await this.#file.write(zeros, 0, length, this.#size);
      this.#size += bytesWritten;
    }
  }

  /** Flushes the file, and the drive's cache. */
  sync(): Promise<void> {
    return this.#file.datasync();
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}

/**
 * A separate file with the number of the last acknowledged commit. If the data is older than that, acknowledged writes
 * were lost. It is not synced, so it may lag behind the data, but is never ahead.
 */
export class WitnessFile {
  readonly #fd: number;
  readonly #record = Buffer.alloc(12);

  constructor(path: string) {
    this.#fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600);
  }

  /** Returns the recorded commit number, or 0 if the file is empty or damaged. */
  read(): number {
    const record = Buffer.alloc(12);
    return decodeWitness(record.subarray(0, readSync(this.#fd, record, 0, 12, 0)));
  }

  note(transaction: number): void {
    writeSync(this.#fd, encodeWitness(transaction, this.#record), 0, 12, 0);
  }

  close(): void {
    closeSync(this.#fd);
  }
}

export const decodeWitness = (record: Buffer): number =>
  record.length >= 12 && crc32(record.subarray(0, 8)) === record.readUInt32LE(8) ? record.readDoubleLE(0) : 0;

export function encodeWitness(transaction: number, record: Buffer = Buffer.alloc(12)): Buffer {
  record.writeDoubleLE(transaction, 0);
  record.writeUInt32LE(crc32(record.subarray(0, 8)), 8);
  return record;
}

/** Renames a file so that the new name, and the file under it, survive a power failure. */
export function renameDurably(from: string, to: string, directory: string): void {
  syncPath(from);
  renameSync(from, to);
  syncDirectory(directory);
}

/** Syncs a directory's entries. Node cannot do this on Windows, which leaves it to the journal of NTFS. */
export function syncDirectory(directory: string): void {
  if (process.platform !== 'win32') syncPath(directory);
}

function syncPath(path: string): void {
  const fd = openSync(path, process.platform === 'win32' ? 'r+' : 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
