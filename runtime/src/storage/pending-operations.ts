import { maxOperationBytes } from './disk-space.ts';
import type { RecordOperation } from './field-writes.ts';

/** Logged operations that are not yet in the data file. Only the last one of each key is kept. */
export class PendingOperations {
  readonly #operations = new Map<string, RecordOperation>();
  #bytes = 0;

  /** An upper bound on the bytes that the operations add to the data file. */
  get bytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#operations.size === 0;
  }

  add(operations: readonly RecordOperation[]): void {
    for (const operation of operations) {
      const key = operation.key.toString('latin1');
      const replaced = this.#operations.get(key);
      if (replaced) this.#bytes -= maxOperationBytes(replaced);
      this.#bytes += maxOperationBytes(operation);
      this.#operations.set(key, operation);
    }
  }

  get(key: Buffer): RecordOperation | undefined {
    return this.#operations.get(key.toString('latin1'));
  }

  /** The operations from `start` to before `end`, unsorted, with their keys as Latin-1 text. */
  between(start: Buffer, end: Buffer): [string, RecordOperation][] {
    const low = start.toString('latin1');
    const high = end.toString('latin1');
    const found: [string, RecordOperation][] = [];
    this.#operations.forEach((operation, key) => {
      if (key >= low && key < high) found.push([key, operation]);
    });
    return found;
  }

  *batches(size: number): Generator<readonly RecordOperation[]> {
    const operations = [...this.#operations.values()];
    for (let at = 0; at < operations.length; at += size) yield operations.slice(at, at + size);
  }
}
