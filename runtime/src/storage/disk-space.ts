import type { RecordOperation } from './field-writes.ts';
import type { DataFileHandle } from './lmdb-open.ts';
import { PAGE_SIZE } from './lmdb-pages.ts';
import { isDiskFullError, storageFailedError, storageFullError } from './storage-errors.ts';

/** The pages that a batch may write besides its records: copied branch pages for each actor, and free lists. */
const PATH_PAGES = 64;

/**
 * Space reserved for small writes: on a full disk, removals need new pages first, and a server must still store a term
 * or vote.
 */
const SPARE_BYTES = 512 * 1024;

/**
 * Space for writes that arrive before actors learn of a full disk. Reserved even if space is plentiful, because of
 * quotas.
 */
const AHEAD_BYTES = 4 * 1024 * 1024;

/** Maximum total size of the records of a small write. */
const SMALL_BYTES = 16 * 1024;

/** LMDB's overhead per record. */
const NODE_BYTES = 32;

/**
 * Extra space reserved for logged operations, so that few commits must reserve more. It also covers copied pages,
 * because LMDB cannot yet reuse those of its last two transactions.
 */
const LOG_MARGIN_BYTES = 1024 * 1024;

/**
 * Keeps as much free space in the data file as it has data, because compaction rewrites the live data before it removes
 * the old. When the disk fills up, compaction therefore still fits.
 */
export class DiskSpaceReserve {
  readonly #file: DataFileHandle;
  #isShort = false;
  #left = 0;
  /** The bytes reserved for logged operations that are not yet in the data file. */
  #reservedForLog = 0;
  #changes = 0;

  constructor(file: DataFileHandle) {
    this.#file = file;
  }

  /** Whether space is so low that callers should write only to free some. */
  get isShort(): boolean {
    return this.#isShort;
  }

  /** The maximum size of a large write, in bytes. */
  get left(): number {
    return Math.max(0, this.#left - SPARE_BYTES - PATH_PAGES * PAGE_SIZE);
  }

  /** Whether the file cannot grow. This is needed because LMDB reports a short write on a full disk as an I/O error. */
  async isExhausted(): Promise<boolean> {
    const { reserve } = this.#file;
    return reserve.ensure(reserve.size + PAGE_SIZE).then(() => false, isDiskFullError);
  }

  /**
   * Reserves `bytes` in the data file for logged operations, until the next call to `changed()`. Returns false if
   * space is low.
   */
  async reserveForLog(bytes: number): Promise<boolean> {
    if (bytes <= this.#reservedForLog) return true;
    if (this.#isShort) return false;
    const most = bytes + LOG_MARGIN_BYTES;
    const changes = this.#changes;
    try {
      await this.#reserve(pageBytes(this.#file.database), most, SPARE_BYTES);
    } catch {
      // The caller falls back to `make`, which reports the error.
      return false;
    }
    if (changes === this.#changes) this.#reservedForLog = most;
    return true;
  }

  /** Cancels the reservation. Call after logged operations have been applied to the data file. */
  changed(): void {
    this.#changes++;
    this.#reservedForLog = 0;
  }

  /** Reserves space for a batch. A failure changes no data, so the batch may be retried. */
  async make(operations: readonly RecordOperation[]): Promise<void> {
    this.changed();
    const { database, reserve, path } = this.#file;
    const pages = pageBytes(database);
    const { used, free } = pages;
    const { bytes, isSmall } = maxBatchBytes(operations);
    const spare = isSmall ? 0 : SPARE_BYTES;
    const enough = enoughFor(pages);
    let refusal: unknown;
    try {
      await this.#reserve(pages, bytes, spare);
    } catch (error) {
      if (!isDiskFullError(error)) throw storageFailedError(path, error);
      refusal = error;
    }
    const available = reserve.size - used + free;
    const fits = refusal === undefined || available >= bytes + spare;
    this.#left = available - (fits ? bytes : 0);
    // Hysteresis: require some extra space to leave the full condition, so that it does not flip with each write.
    const least = enough + (this.#isShort ? SPARE_BYTES : 0);
    this.#isShort = refusal !== undefined && this.#left < least;
    if (!fits) throw storageFullError(path, refusal);
  }

  /** Grows the file to fit `bytes` more, plus the reserve for compaction. Throws if it cannot. */
  async #reserve(pages: Pages, bytes: number, spare: number): Promise<void> {
    const { reserve } = this.#file;
    const { used, free } = pages;
    // Free pages may be fragmented, so not all are usable.
    await reserve.ensure(used + Math.max(0, bytes + spare - Math.floor(0.9 * free)));
    const next = used - free + bytes;
    await reserve.approach(next + AHEAD_BYTES, next + enoughFor(pages));
  }
}

/** The space that compaction needs: a second copy of all data, plus a margin. */
const enoughFor = ({ used, free }: Pages): number => Math.ceil((used - free) * 1.05) + 3 * SPARE_BYTES;

/** An upper bound on the bytes that a batch adds to the file. */
export function maxBatchBytes(operations: readonly RecordOperation[]): {
  readonly bytes: number;
  readonly isSmall: boolean;
} {
  let bytes = PATH_PAGES * PAGE_SIZE;
  let records = 0;
  for (const operation of operations) {
    bytes += maxOperationBytes(operation);
    if (operation.record) records += operation.key.length + operation.record.length + NODE_BYTES;
  }
  return { bytes, isSmall: records <= SMALL_BYTES };
}

/** An upper bound on the bytes that an operation adds to the file. */
export function maxOperationBytes({ key, record }: RecordOperation): number {
  const size = key.length + (record?.length ?? 0) + NODE_BYTES;
  // A record larger than half a page is stored in overflow pages.
  return size > PAGE_SIZE / 2 ? size + PAGE_SIZE : 2 * size;
}

interface TreeStatistics {
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

interface Statistics {
  readonly lastPageNumber: number;
  readonly root: TreeStatistics;
  readonly free: TreeStatistics;
}

/** The bytes that LMDB has allocated in the file, and how many of them are reusable. */
interface Pages {
  readonly used: number;
  readonly free: number;
}

function pageBytes(database: DataFileHandle['database']): Pages {
  const { lastPageNumber, root, free } = database.getStats() as Statistics;
  let pages = lastPageNumber + 1 - 2;
  for (const tree of [root, free]) pages -= tree.treeBranchPageCount + tree.treeLeafPageCount + tree.overflowPages;
  return { used: (lastPageNumber + 1) * PAGE_SIZE, free: pages * PAGE_SIZE };
}
