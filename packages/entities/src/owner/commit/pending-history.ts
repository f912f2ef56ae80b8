import { bytesOfRecord, MAX_HISTORY_BYTES } from '../../history/format.ts';
import type { HistoryRow, HistoryWrite } from '../../store.ts';

/** The changes to a history that wait for the next write of its entity's row. */
export class PendingHistory {
  bytes = 0;
  #from: number | undefined;
  #put: HistoryRow[] = [];

  get write(): HistoryWrite {
    return this.#from === undefined ? { put: this.#put } : { from: this.#from, put: this.#put };
  }

  hasRoomFor(row: HistoryRow): boolean {
    return this.bytes === 0 || this.bytes + bytesOfRecord(row) <= MAX_HISTORY_BYTES;
  }

  put(row: HistoryRow): void {
    const isInOrder = (this.#put.at(-1)?.sequence ?? 0) < row.sequence;
    if (!isInOrder) this.#put = this.#put.filter(({ sequence }) => sequence !== row.sequence);
    this.#put.push(row);
    if (!isInOrder) this.#put.sort((a, b) => a.sequence - b.sequence);
    this.bytes += bytesOfRecord(row);
  }

  deleteBefore(from: number): void {
    this.#from = Math.max(from, this.#from ?? 0);
    this.#put = this.#put.filter(({ sequence }) => sequence >= from);
  }
}
