import { createHash } from 'node:crypto';
import type { EntitySummary } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { createErrorPattern } from '../shared/error-texts.ts';
import { idOfRow } from '../values/ids.ts';
import { shownValue } from './inspected.ts';

// A cause stands for all errors that differ only in ids and numbers.

/** The most causes that a scan tells apart, and the most that it reports. */
const MAX_COUNTED = 10_000;
const MAX_REPORTED = 20;

/** Returns a function that gives the key of a parked row's cause. */
export function createCauseFinder(settings: EntitySettings): (row: EntitySummary) => string {
  const keys = new Map<string, string>();
  const patternOf = createErrorPattern(settings.name);
  return ({ id, details }) => {
    const pattern = patternOf(details?.error ?? '', idOfRow(id));
    const known = keys.get(pattern);
    if (known) return known;
    const key = createHash('sha256')
      .update(String(shownValue(settings, pattern)))
      .digest('hex')
      .slice(0, 12);
    if (keys.size < MAX_COUNTED) keys.set(pattern, key);
    return key;
  };
}

export interface Cause {
  readonly key: string;
  /** The id of one of its rows. */
  readonly example: string;
  /** The error of that row. Missing if it has no details. */
  error: string | undefined;
  count: number;
  isVaried: boolean;
  firstAt: number | undefined;
}

/** The most frequent causes among parked rows. */
export async function countCauses(settings: EntitySettings, pages: AsyncIterable<readonly EntitySummary[]>) {
  const causes = new Map<string, Cause>();
  const causeOf = createCauseFinder(settings);
  for await (const page of pages)
    for (const row of page) {
      const key = causeOf(row);
      const error = row.details?.error ?? undefined;
      const at = row.details?.updatedAt;
      const cause = causes.get(key) ?? { key, example: row.id, error, count: 0, isVaried: false, firstAt: at };
      if (causes.size < MAX_COUNTED) causes.set(key, cause);
      cause.count++;
      cause.isVaried ||= error !== cause.error;
      if (at !== undefined) cause.firstAt = Math.min(at, cause.firstAt ?? at);
    }
  return [...causes.values()].sort((a, b) => b.count - a.count).slice(0, MAX_REPORTED);
}
