import type { HistoryRow, HistoryWrite } from '../../contract/store.ts';
import { bytesOfRecord, MAX_HISTORY_BYTES } from '../../history/format.ts';

/** A deleted record counts as this many bytes, so a commit of many entities deletes about 16,000 records at most. */
const DELETION_BYTES = 64;

/** The changes to a history that wait for the next write of its entity's row. */
export class PendingHistory {
  /** Its share of a commit, in bytes. */
  weight = 0;
  #bytes = 0;
  #from: number | undefined;
  #put: HistoryRow[] = [];

  get write(): HistoryWrite {
    return this.#from === undefined ? { put: this.#put } : { from: this.#from, put: this.#put };
  }

  hasRoomFor(row: HistoryRow): boolean {
    return this.#bytes === 0 || this.#bytes + bytesOfRecord(row) <= MAX_HISTORY_BYTES;
  }

  put(row: HistoryRow): void {
    const isInOrder = (this.#put.at(-1)?.sequence ?? 0) < row.sequence;
    if (!isInOrder) this.#put = this.#put.filter(({ sequence }) => sequence !== row.sequence);
    this.#put.push(row);
    if (!isInOrder) this.#put.sort((a, b) => a.sequence - b.sequence);
    const bytes = bytesOfRecord(row);
    this.#bytes += bytes;
    this.weight += bytes;
  }

  deleteBefore(from: number, count: number): void {
    this.weight += count * DELETION_BYTES;
    this.#from = Math.max(from, this.#from ?? from);
    this.#put = this.#put.filter(({ sequence }) => sequence >= from);
  }
}
