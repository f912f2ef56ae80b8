import type { Sequence } from '@synod/protocol';
import type { ConfigurationsField, IndexedConfiguration } from './configuration.ts';
import type { Entry } from './messages.ts';

/**
 * The log as in the paper: indices start at 1, and index 0 with term 0 precedes the first entry.
 * Terms never decrease along it.
 */
export type Log = Sequence<Entry>;

/**
 * A placeholder for the last entry of an installed snapshot. It holds only the term. It is never sent or applied, so
 * it is not a variant of `Entry`.
 */
export const snapshotPlaceholder = (term: number): Entry => ({ kind: 'snapshot', term }) as unknown as Entry;
export const isInSnapshot = (entry: Entry | undefined): boolean => (entry?.kind as string) === 'snapshot';

export const lastIndex = (log: Log): number => log.length;

/** Whether the log contains the entry, or has compacted it into a snapshot. Only committed entries are compacted. */
export const logMatchesAt = (log: Log, index: number, term: number): boolean =>
  index <= log.start || termAt(log, index) === term;

/**
 * The term of the entry at `index`, or 0 for index 0. Undefined if the entry was compacted or is past the end of the
 * log.
 */
export const termAt = (log: Log, index: number): number | undefined => (index === 0 ? 0 : log.at(index - 1)?.term);

export const lastTerm = (log: Log): number => termAt(log, log.length) ?? 0;

/** The entries from `index` on: at most `count` entries and `maxBytes` bytes, but at least one if there is any. */
export function entriesFrom(
  log: Log,
  index: number,
  count: number,
  maxBytes: number,
  bytes: (entry: Entry) => number,
): Entry[] {
  const entries = log.slice(index - 1, index - 1 + count);
  let total = 0;
  const end = entries.findIndex((entry, at) => {
    total += bytes(entry);
    return at > 0 && total > maxBytes;
  });
  return end < 0 ? entries : entries.slice(0, end);
}

/** The first index whose term is at least `term`, or one past the end. Binary search, because terms never decrease. */
export function firstIndexOfTerm(log: Log, term: number): number {
  let low = log.start + 1;
  let high = log.length + 1;
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2);
    if ((termAt(log, middle) as number) < term) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The last index with exactly `term`, or 0. */
export function lastIndexOfTerm(log: Log, term: number): number {
  const index = firstIndexOfTerm(log, term + 1) - 1;
  return termAt(log, index) === term ? index : 0;
}

/** §5.4.1: whether a log that ends at (`index`, `term`) is at least as up-to-date as `log`. */
export function isUpToDate(log: Log, index: number, term: number): boolean {
  return term !== lastTerm(log) ? term > lastTerm(log) : index >= lastIndex(log);
}

/** The configurations after the log was truncated to `index` and `entries` were appended. */
export function configurationsAfter(
  { configurations, lastApplied, lastIncludedIndex }: ConfigurationsField & ApplyResult,
  index: number,
  entries: readonly Entry[],
): readonly IndexedConfiguration[] {
  const isKept = configurations.every((each) => each.index <= index);
  if (isKept && !entries.some(({ kind }) => kind === 'configuration')) return configurations;
  const all = configurations.filter((each) => each.index <= index);
  for (const [at, entry] of entries.entries()) {
    if (entry.kind !== 'configuration') continue;
    const { kind: _, term: __, ...configuration } = entry;
    all.push({ index: index + 1 + at, ...configuration });
  }
  // A snapshot needs the configuration at the last applied entry, and the log is never truncated below that entry.
  const isNeeded = ({ index: from }: IndexedConfiguration, next: IndexedConfiguration | undefined) =>
    next === undefined || next.index > lastApplied || (from <= lastIncludedIndex && next.index > lastIncludedIndex);
  return all.filter((each, at) => isNeeded(each, all[at + 1]));
}

/**
 * Returns the configurations, restoring the one at `lastApplied` from the log if necessary. It can be missing after a
 * restart, when the server reapplies entries whose configurations it has already dropped.
 */
export function configurationsForSnapshot(
  server: ConfigurationsField & ApplyResult & { readonly log: Log },
): readonly IndexedConfiguration[] {
  const { configurations, log, lastApplied, lastIncludedIndex } = server;
  const known = configurations.findLastIndex(({ index }) => index <= lastApplied);
  const oldest = Math.max(lastIncludedIndex, configurations[known]?.index ?? 0);
  for (let index = lastApplied; index > oldest; index--) {
    const entry = log.at(index - 1);
    if (entry?.kind !== 'configuration') continue;
    const { kind: _, term: __, ...configuration } = entry;
    return configurations.toSpliced(known + 1, 0, { index, ...configuration });
  }
  return configurations;
}

interface ApplyResult {
  readonly lastApplied: number;
  readonly lastIncludedIndex: number;
}
