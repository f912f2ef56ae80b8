import { batch, computed, signal } from '@preact/signals';
import { FilteredRecords, type RecordPredicate } from '../../src/model/store/filter.ts';
import type { TraceStore } from '../../src/model/store/trace-store.ts';
import { compileQuery } from '../query/compile.ts';
import { SlowQueryError } from '../query/matcher.ts';
import { parseQuery } from '../query/parse.ts';
import { QueryError, type RecordQuery } from '../query/query.ts';
import { runInSlices } from './slices.ts';
import { trace } from './store.ts';

/**
 * The event list's level of detail. `changes` shows state changes and rare events. `messages` adds messages and
 * external events.
 */
export type EventDetailLevel = 'changes' | 'messages' | 'everything';

export const detailLevel = signal<EventDetailLevel>('messages');
/** The text of the search field. */
export const searchQuery = signal('');
/** Names of messages, events and timers that the user has hidden. */
export const hiddenEvents = signal<ReadonlySet<string>>(new Set());

export function toggleHiddenEvent(name: string): void {
  const next = new Set(hiddenEvents.value);
  if (!next.delete(name)) next.add(name);
  hiddenEvents.value = next;
}

/** What is wrong with a query, and where in its text. */
export interface QueryProblem {
  readonly text: string;
  readonly at: number;
  readonly end: number;
}

type Read = { readonly query: RecordQuery | undefined } | { readonly complaint: QueryProblem };

const read = computed((): Read => {
  try {
    return { query: parseQuery(searchQuery.value) };
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    return { complaint: { text: error.message, at: error.at, end: error.end } };
  }
});

let good: RecordQuery | undefined;
/** The last valid query. It stays in effect while the field's text is invalid. */
const activeQuery = computed(() => {
  if ('query' in read.value) good = read.value.query;
  return good;
});

/** The query that was stopped for being too slow. */
const tooSlow = signal<string | undefined>(undefined);

/** The error in the current query, if any. */
export const queryProblem = computed((): QueryProblem | undefined => {
  if ('complaint' in read.value) return read.value.complaint;
  const slow = tooSlow.value === searchQuery.value && tooSlow.value !== undefined;
  return slow
    ? { text: 'The regular expression takes too long. Simplify it.', at: 0, end: searchQuery.value.length }
    : undefined;
});

const wanted = computed((): RecordPredicate => {
  const shown = detailLevel.value;
  const unwanted = hiddenEvents.value;
  const matches = activeQuery.value && compileQuery(activeQuery.value);
  return (from, index) => {
    const weight = from.weight(index);
    if (shown !== 'everything' && weight !== 'rare' && !(shown === 'messages' && weight === 'message')) return false;
    if (unwanted.size > 0 && unwanted.has(hideableName(from, index))) return false;
    return !matches || matches(from, index);
  };
});

/** The event name under which a record can be hidden, or an empty string. State changes are never hidden. */
export const hideableName = (from: TraceStore, index: number): string =>
  from.kind(index) === 'transition' && from.weight(index) === 'rare' ? '' : from.label(index);

/** The records found so far for the event list. */
export const filteredEvents = computed(() => new FilteredRecords(trace.value, wanted.value));
/** Increments whenever the search makes progress. */
export const filterProgress = runInSlices(filteredEvents, (error) => {
  if (!(error instanceof SlowQueryError)) throw error;
  tooSlow.value = searchQuery.peek();
});

/** Runs a query and resets the other filters. */
export function runQuery(text: string): void {
  batch(() => {
    searchQuery.value = text;
    detailLevel.value = 'everything';
    hiddenEvents.value = new Set();
  });
}
