import type { StorePart } from '../contract/store.ts';
import type { TransferOptions, TransferProgress } from './types.ts';

/** Counts the parts of a transfer, reports its progress, and ends it at its signal. */
export class TransferCounter {
  readonly kinds = new Map<string, number>();
  #entities = 0;
  #records = 0;

  get progress(): TransferProgress {
    return { kinds: Object.fromEntries(this.kinds), entities: this.#entities, records: this.#records };
  }

  async *count(parts: AsyncIterable<StorePart>, { onProgress, signal }: TransferOptions): AsyncGenerator<StorePart> {
    let kind = '';
    for await (const part of parts) {
      signal?.throwIfAborted();
      yield part;
      if (part.type === 'table') kind = part.name;
      if (part.type === 'history') this.#records += part.records.length;
      const added = part.type === 'rows' ? part.rows.filter(({ status }) => status !== null).length : 0;
      this.#entities += added;
      this.kinds.set(kind, (this.kinds.get(kind) ?? 0) + added);
      await onProgress?.(this.progress);
    }
    signal?.throwIfAborted();
  }
}
