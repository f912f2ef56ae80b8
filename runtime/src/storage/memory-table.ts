import { changePages, NO_BYTES, readPages, type SortedPages } from './sorted-pages.ts';
import type { TableChange, TableReader } from './storage.ts';

/** A sorted map in memory. Only its keys are in sorted pages, so a new value for a key copies no page. */
export function createMemoryTable() {
  let keys: SortedPages = [];
  /** The values that are not empty. */
  const values = new Map<string, Uint8Array>();
  const reader: TableReader = {
    get: (key) => values.get(key) ?? readPages(keys).get(key),
    keys: (prefix, from, limit) => readPages(keys).keys(prefix, from, limit),
  };
  const apply = (changes: readonly TableChange[]): void => {
    const keyChanges: TableChange[] = [];
    for (const [key, value] of changes) {
      const { size } = values;
      // The value may be a part of a larger buffer, which a copy does not retain.
      if (value?.length) values.set(key, new Uint8Array(value));
      else values.delete(key);
      if (!value?.length || values.size > size) keyChanges.push([key, value && NO_BYTES]);
    }
    if (keyChanges.length > 0) keys = changePages(keys, keyChanges);
  };
  return { reader, apply };
}
