import { shortEventName } from '../../src/model/store/record-text.ts';
import type { TraceStatistics } from '../../src/model/store/statistics.ts';
import type { TraceStore } from '../../src/model/store/trace-store.ts';
import { RECORD_KINDS } from '../../src/model/system/read.ts';
import { isQueryField, QUERY_FIELDS, type QueryFieldName } from './fields.ts';

/** A completion for the text being typed. */
export interface QuerySuggestion {
  readonly text: string;
  readonly hint: string;
}

export interface QuerySuggestions {
  /** The part of the query that a suggestion replaces. */
  readonly from: number;
  readonly to: number;
  readonly items: readonly QuerySuggestion[];
}

/** Returns the known values of a field, with their counts. */
export type QueryVocabulary = (field: QueryFieldName) => readonly (readonly [name: string, count: number])[];

/** Maximum number of suggestions. */
const MAX_SUGGESTIONS = 12;

const NONE: QuerySuggestions = { from: 0, to: 0, items: [] };

/** The completions at position `caret` of a query. */
export function suggestionsAt(text: string, caret: number, vocabulary: QueryVocabulary): QuerySuggestions {
  const before = text.slice(0, caret);
  const begun = /(?:^|[\s(])-?([^\s()"/]*)$/.exec(before)?.[1];
  if (begun === undefined) return NONE;
  const to = caret + (/^[^\s()]*/.exec(text.slice(caret))?.[0].length ?? 0);
  const value = /^([a-z]+):(?:.*,)?([^,]*)$/i.exec(begun);
  const name = value?.[1]?.toLowerCase() ?? '';
  if (!value) return { from: caret - begun.length, to, items: fieldsLike(begun) };
  if (!isQueryField(name)) return NONE;
  const typed = (value[2] as string).toLowerCase();
  return { from: caret - typed.length, to, items: valuesLike(typed, vocabulary(name)) };
}

function fieldsLike(begun: string): QuerySuggestion[] {
  const typed = begun.toLowerCase();
  return Object.entries(QUERY_FIELDS)
    .filter(([name]) => name.startsWith(typed))
    .map(([name, { meaning }]) => ({ text: `${name}:`, hint: meaning }))
    .slice(0, MAX_SUGGESTIONS + 3);
}

/** Lists prefix matches first, then substring matches. */
function valuesLike(typed: string, names: ReturnType<QueryVocabulary>): QuerySuggestion[] {
  const starts = names.filter(([name]) => name.toLowerCase().startsWith(typed));
  const within = names.filter(([name]) => name.toLowerCase().indexOf(typed) > 0);
  return [...starts, ...within]
    .slice(0, MAX_SUGGESTIONS)
    .map(([name, count]) => ({ text: quoteQueryValue(name), hint: `${count.toLocaleString('en')}` }));
}

/** Formats a name as a query value, quoting it if necessary. */
export const quoteQueryValue = (name: string): string =>
  /^[^\s(),"/*\\]+$/.test(name) ? name : `"${name.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;

/** The field values seen in a run so far. */
export function queryVocabularyOf(trace: TraceStore, stats: TraceStatistics): QueryVocabulary {
  const named = (numbers: readonly (readonly [number, number])[]) =>
    numbers.map(([number, count]) => [trace.names.text(number), count] as const);
  const messages = () =>
    [...stats.messages].map(([number, { sent, delivered, lost }]) => [number, sent + delivered + lost] as const);
  return (field) => {
    switch (field) {
      case 'type':
        return RECORD_KINDS.map((kind, at) => [kind, stats.kinds[at] as number] as const).filter(
          ([, count]) => count > 0,
        );
      case 'node':
        return named(stats.nodes.sorted());
      case 'actor':
      case 'from':
      case 'to':
        return named(stats.actors.sorted());
      case 'message':
        return named(messages().sort(([, a], [, b]) => b - a)).filter(([name]) => name !== '');
      case 'event':
      case 'timer':
      case 'code':
        return named(stats.labels.sorted()).map(([name, count]) => [shortEventName(name), count] as const);
      case 'state':
        return stats.states.sorted().map(([number, count]) => [trace.states.text(number), count] as const);
      case 'transition':
        return [...stats.taken()].sort(([, a], [, b]) => b - a);
      default:
        return [];
    }
  };
}
