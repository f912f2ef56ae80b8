/*
 * An index in memory, which costs no write to the disk. It is a sorted map:
 *   v PREFIX ID  an entity with this prefix
 *   i ID         the entity's prefixes, one on each line
 */

import { murmur3 } from '@synod/quorum/internal';
import type { TableChange } from '@synod/runtime/internal';
import { changePages, keysBefore, readerOfPages, type SortedPages } from '@synod/runtime/internal/hosting';
import type { EntityWrite } from '../../contract/store.ts';
import { bufferOf, NO_BYTES } from './keys.ts';

export type IndexedRow = Pick<EntityWrite, 'id' | 'status' | 'states' | 'details' | 'data'>;

/** A tag begins a prefix. It is a hash, so a query must check each id against its row. */
export const tagOf = (value: unknown): string => `${murmur3(JSON.stringify(value)).toString(36)}:`;

export class RowIndex {
  isComplete = false;
  /** Resolves when the build has ended, also after a failure. */
  built: Promise<void> | undefined;
  readonly #prefixesOf: (row: IndexedRow) => string[];
  #pages: SortedPages = [];

  constructor(prefixesOf: (row: IndexedRow) => string[]) {
    this.#prefixesOf = prefixesOf;
  }

  /** The rows must have distinct ids. */
  update(rows: readonly IndexedRow[]): void {
    const reader = readerOfPages(this.#pages);
    const changes: TableChange[] = [];
    for (const row of rows) {
      const prefixes = row.status && row.data ? this.#prefixesOf(row) : [];
      const stored = reader.get(`i${row.id}`);
      const before = stored ? bufferOf(stored).toString() : '';
      const lines = prefixes.join('\n');
      if (lines === before) continue;
      if (before) for (const prefix of before.split('\n')) changes.push([`v${prefix}${row.id}`, undefined]);
      for (const prefix of prefixes) changes.push([`v${prefix}${row.id}`, NO_BYTES]);
      changes.push([`i${row.id}`, lines ? Buffer.from(lines) : undefined]);
    }
    if (changes.length > 0) this.#pages = changePages(this.#pages, changes);
  }

  /** The first `count` keys of a tag, starting at `from`. Neither the results nor `from` include the tag. */
  keysFrom(tag: string, from: string, count: number): string[] {
    const start = `v${tag}`;
    const keys = readerOfPages(this.#pages).keys(start, start + from, count);
    return keys.map((key) => key.slice(start.length));
  }

  /** Like `keysFrom`, but reads backwards, and leaves out `before` itself. */
  keysBefore(tag: string, before: string, count: number): string[] {
    const start = `v${tag}`;
    return keysBefore(this.#pages, start, start + before, count).map((key) => key.slice(start.length));
  }
}
