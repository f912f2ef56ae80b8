import { originalKey, sortableKey } from './sorted-pages.ts';
import type { TableChange, TableReader } from './storage.ts';

/** A page with more keys is halved, so that an insertion moves few of them. */
const PAGE_KEYS = 128;

const NO_BYTES = new Uint8Array(0);

/** The first of `count` positions that does not pass `isBefore`, or `count`. */
function search(count: number, isBefore: (at: number) => boolean): number {
  let low = 0;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A sorted map in memory. */
export function createMemoryTable() {
  /** The sortable keys in order. Only the last page may be empty. */
  const pages: string[][] = [[]];
  const values = new Map<string, Uint8Array>();

  /** The place at which a sortable key is, or belongs. */
  function locate(key: string) {
    const pageAt = search(pages.length - 1, (at) => (pages[at]?.at(-1) as string) < key);
    const page = pages[pageAt] as string[];
    return { pageAt, page, keyAt: search(page.length, (at) => (page[at] as string) < key) };
  }

  function change([text, value]: TableChange): void {
    const { size } = values;
    // The value may be a part of a larger buffer, which a copy does not retain.
    if (value) values.set(text, value.length > 0 ? new Uint8Array(value) : NO_BYTES);
    else values.delete(text);
    if (values.size === size) return;
    const key = sortableKey(text);
    const { pageAt, page, keyAt } = locate(key);
    if (value) page.splice(keyAt, 0, key);
    else page.splice(keyAt, 1);
    if (page.length > PAGE_KEYS) pages.splice(pageAt, 0, page.splice(0, PAGE_KEYS / 2));
    if (page.length === 0 && pageAt < pages.length - 1) pages.splice(pageAt, 1);
  }

  const reader: TableReader = {
    get: (key) => values.get(key),
    keys(prefixText, from, limit) {
      const prefix = sortableKey(prefixText);
      const found = [] as string[];
      for (let { pageAt, keyAt } = locate(sortableKey(from)); pageAt < pages.length; pageAt++, keyAt = 0)
        for (const key of pages[pageAt]?.slice(keyAt) ?? [])
          if (!key.startsWith(prefix) || found.push(originalKey(key)) === limit) return found;
      return found;
    },
  };
  return { reader, apply: (changes: readonly TableChange[]) => changes.forEach(change) };
}
