// A persistent sorted map from text to bytes. It is plain data with few objects, so it can be stored or sent as it is,
// and a million entries give the garbage collector little work.

import type { TableChange, TableReader } from './storage.ts';

/**
 * Consecutive entries: their sortable keys, joined by NUL, and their values, each after its length in three bytes.
 * Empty values at the end may be omitted.
 */
type Page = readonly [keys: string, values: Uint8Array];

/** Groups of pages, in the order of the keys. No group or page is empty. */
export type SortedPages = readonly (readonly Page[])[];

const PAGE_KEY_UNITS = 512;
const PAGE_BYTES = 4_096;
const GROUP_PAGES = 512;
const GROUP_BYTES = 262_144;
/** Measuring a group is slow, so it happens only when one of its pages splits or grows past a multiple of this size. */
const MEASURE_BYTES = 512;
const LENGTH_BYTES = 3;

const NO_BYTES = new Uint8Array(0);
const bytesOfPage = (page: Page): number => page[0].length + page[1].length;

const NOT_ASCII = /[\u0080-\uffff]/;

/** Returns a text with one character for each byte of `key` in UTF-8. These texts sort like the keys on disk. */
export const sortableKey = (key: string): string =>
  NOT_ASCII.test(key) ? String.fromCharCode(...new TextEncoder().encode(key)) : key;

export function originalKey(sortable: string): string {
  if (!NOT_ASCII.test(sortable)) return sortable;
  const bytes = Uint8Array.from(sortable, (byte) => byte.charCodeAt(0));
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}

/** The index of the last of `count` pages that starts at or before `key`, or 0. */
function search(count: number, pageAt: (at: number) => Page | undefined, key: string): number {
  const bound = `${key}\x01`;
  let low = 1;
  let high = count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((pageAt(middle) as Page)[0] < bound) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

function locate(groups: SortedPages, key: string) {
  const groupAt = search(groups.length, (at) => groups[at]?.[0], key);
  const group = groups[groupAt] ?? [];
  const pageAt = search(group.length, (at) => group[at], key);
  return { groupAt, group, pageAt, page: group[pageAt] };
}

/** Returns the end offset of the value that starts at `at`. */
const skip = (values: Uint8Array, at: number): number =>
  at + LENGTH_BYTES + ((values[at] ?? 0) | ((values[at + 1] ?? 0) << 8) | ((values[at + 2] ?? 0) << 16));

/** The offsets in a page at which `key` and its value are, or would be inserted. */
function seek([keys, values]: Page, key: string): { keyAt: number; valueAt: number; isFound: boolean } {
  let keyAt = 0;
  let valueAt = 0;
  while (keyAt <= keys.length) {
    const end = keys.indexOf('\0', keyAt);
    const each = keys.slice(keyAt, end < 0 ? keys.length : end);
    if (each >= key) return { keyAt, valueAt, isFound: each === key };
    keyAt += each.length + 1;
    valueAt = skip(values, valueAt);
  }
  return { keyAt, valueAt, isFound: false };
}

/** Halves a page until its parts are small or have one entry. */
function splitPage(page: Page): Page[] {
  const [text, values] = page;
  if ((text.length <= PAGE_KEY_UNITS && bytesOfPage(page) <= PAGE_BYTES) || !text.includes('\0')) return [page];
  const keys = text.split('\0');
  const upper = keys.splice(keys.length >>> 1);
  const cut = keys.reduce((at) => skip(values, at), 0);
  // A decoded page may be a Buffer, whose `slice` does not copy.
  const copy = (part: Uint8Array) => (part.length > 0 ? new Uint8Array(part) : NO_BYTES);
  return [
    ...splitPage([keys.join('\0'), copy(values.subarray(0, cut))]),
    ...splitPage([upper.join('\0'), copy(values.subarray(cut))]),
  ];
}

function spliceValue(values: Uint8Array, start: number, end: number, value: Uint8Array | undefined): Uint8Array {
  if (start >= values.length && !value?.length) return values;
  if (value && end <= values.length && end - start === LENGTH_BYTES + value.length) {
    // A value often keeps its length, and one copy is faster than two parts.
    const copy = new Uint8Array(values);
    copy.set(value, start + LENGTH_BYTES);
    return copy;
  }
  const rest = values.subarray(end);
  const next = new Uint8Array(start + (value ? LENGTH_BYTES + value.length : 0) + rest.length);
  next.set(values.subarray(0, start));
  next.set(rest, next.length - rest.length);
  if (value) {
    for (let at = 0; at < LENGTH_BYTES; at++) next[start + at] = value.length >>> (8 * at);
    next.set(value, start + LENGTH_BYTES);
  }
  return next;
}

/** Returns the pages that replace `page`. */
function changePage(page: Page | undefined, [key, value]: TableChange): Page[] {
  if (!page) return value ? [[key, spliceValue(NO_BYTES, 0, 0, value)]] : [];
  const [keys, values] = page;
  const { keyAt, valueAt, isFound } = seek(page, key);
  const next = spliceValue(values, valueAt, isFound ? skip(values, valueAt) : valueAt, value);
  if (isFound && value) return splitPage([keys, next]);
  const restAt = isFound ? keyAt + key.length + 1 : keyAt;
  const parts = keyAt > 0 ? [keys.slice(0, keyAt - 1)] : [];
  if (value) parts.push(key);
  if (restAt <= keys.length) parts.push(keys.slice(restAt));
  return parts.length > 0 ? splitPage([parts.join('\0'), next]) : [];
}

function groupsOf(pages: readonly Page[]): SortedPages {
  if (pages.length === 0) return [];
  const bytes = pages.reduce((sum, page) => sum + bytesOfPage(page), 0);
  if (pages.length === 1 || (pages.length <= GROUP_PAGES && bytes <= GROUP_BYTES)) return [pages];
  const half = pages.length >>> 1;
  return [...groupsOf(pages.slice(0, half)), ...groupsOf(pages.slice(half))];
}

/** Applies changes, and copies their values. Pages are removed when they are empty, and are never merged. */
export function changePages(before: SortedPages, changes: readonly TableChange[]): SortedPages {
  const groups = before.slice();
  /** The groups that this call has made, and may therefore change. */
  const copies = new Set<readonly Page[]>();
  const steps = (page: Page | undefined) => (page ? Math.ceil(bytesOfPage(page) / MEASURE_BYTES) : 0);
  for (const [text, value] of changes) {
    const key = sortableKey(text);
    const { groupAt, group, pageAt, page } = locate(groups, key);
    const pages = changePage(page, [key, value]);
    const next = copies.has(group) ? (group as Page[]) : group.slice();
    if (next !== group) copies.add(next);
    if (pages.length === 1) next[pageAt] = pages[0] as Page;
    else next.splice(pageAt, 1, ...pages);
    if (pages.length === 1 && steps(pages[0]) <= steps(page)) groups[groupAt] = next;
    else groups.splice(groupAt, 1, ...groupsOf(next));
  }
  return groups;
}

export const readerOfPages = (groups: SortedPages): TableReader => ({
  get(text) {
    const key = sortableKey(text);
    const { page } = locate(groups, key);
    if (!page?.[0].includes(key)) return undefined;
    const { valueAt, isFound } = seek(page, key);
    return isFound ? page[1].subarray(valueAt + LENGTH_BYTES, skip(page[1], valueAt)) : undefined;
  },
  keys(prefixText, fromText, limit) {
    const prefix = sortableKey(prefixText);
    const from = sortableKey(fromText);
    const found: string[] = [];
    for (let { groupAt, pageAt } = locate(groups, from); groupAt < groups.length; groupAt++, pageAt = 0)
      for (const [keys] of groups[groupAt]?.slice(pageAt) ?? [])
        for (const key of keys.split('\0'))
          if (key >= from && (!key.startsWith(prefix) || found.push(originalKey(key)) === limit)) return found;
    return found;
  },
});

/** The last `limit` keys with a prefix below `beforeText`, which has that prefix. The highest is first. */
export function keysBefore(groups: SortedPages, prefixText: string, beforeText: string, limit: number): string[] {
  const prefix = sortableKey(prefixText);
  const before = sortableKey(beforeText);
  const found: string[] = [];
  for (let { groupAt, pageAt } = locate(groups, before); groupAt >= 0; groupAt--, pageAt = Infinity)
    for (const [keys] of groups[groupAt]?.slice(0, pageAt + 1).reverse() ?? [])
      for (const key of keys.split('\0').reverse())
        if (key < before && (!key.startsWith(prefix) || found.push(originalKey(key)) === limit)) return found;
  return found;
}
