import type { RecordColumn } from '../../src/model/store/block.ts';
import type { RecordPredicate } from '../../src/model/store/filter.ts';
import type { TraceStore } from '../../src/model/store/trace-store.ts';
import { RECORD_KINDS, type RecordKind } from '../../src/model/system/read.ts';
import { isQueryField, QUERY_FIELDS, type QueryFieldSpec } from './fields.ts';
import { createTextMatcher, type TextMatcher } from './matcher.ts';
import type { ComparisonOperator, RecordQuery, SearchPattern } from './query.ts';

/**
 * A record predicate and its cost. Cost 0 reads only the trace store's columns, 1 parses some record types, and 2
 * parses all records.
 */
interface Test {
  readonly wanted: RecordPredicate;
  readonly cost: number;
}

/** Compiles a query to a predicate. It checks columns first and parses a record only if necessary. */
export const compileQuery = (query: RecordQuery): RecordPredicate => testOf(query).wanted;

function testOf(query: RecordQuery): Test {
  switch (query.kind) {
    case 'and':
    case 'or':
      return joined(query.kind === 'and', query.parts.map(testOf));
    case 'not': {
      const { wanted, cost } = testOf(query.part);
      return { wanted: (trace, index) => !wanted(trace, index), cost };
    }
    case 'at':
      return { wanted: timeTest(query.comparison, query.ms), cost: 0 };
    case 'range':
      return { wanted: (_, index) => index >= query.from && index <= query.to, cost: 0 };
    case 'field':
      return fieldTest(query.field, query.any);
  }
}

/** Combines predicates with AND or OR, cheapest first. */
function joined(all: boolean, tests: readonly Test[]): Test {
  const sorted = tests.toSorted((a, b) => a.cost - b.cost).map(({ wanted }) => wanted);
  return {
    wanted: all
      ? (trace, index) => sorted.every((wanted) => wanted(trace, index))
      : (trace, index) => sorted.some((wanted) => wanted(trace, index)),
    cost: Math.max(...tests.map(({ cost }) => cost)),
  };
}

function timeTest(comparison: ComparisonOperator, ms: number): RecordPredicate {
  switch (comparison) {
    case '<':
      return (trace, index) => trace.at(index) < ms;
    case '<=':
      return (trace, index) => trace.at(index) <= ms;
    case '=':
      return (trace, index) => trace.at(index) === ms;
    case '>=':
      return (trace, index) => trace.at(index) >= ms;
    case '>':
      return (trace, index) => trace.at(index) > ms;
  }
}

function fieldTest(name: string, any: readonly SearchPattern[]): Test {
  const field: QueryFieldSpec | undefined = isQueryField(name) ? QUERY_FIELDS[name] : undefined;
  if (!field) throw new RangeError(`unknown field ${name}`);
  const matches = createTextMatcher(any, 'within' in field);
  if ('column' in field) return { wanted: columnTest(field, matches), cost: 0 };
  const { read, kinds } = field;
  if (read === 'json') return { wanted: (trace, index) => matches(trace.json(index)), cost: 2 };
  const wanted: RecordPredicate = kinds
    ? (trace, index) => kinds.includes(trace.kind(index)) && read(trace.peekRecord(index)).some(matches)
    : (trace, index) => read(trace.peekRecord(index)).some(matches);
  return { wanted, cost: kinds ? 1 : 2 };
}

/** Matches a column, caching the result for each string id. */
function columnTest(
  { column, calls }: Extract<QueryFieldSpec, { column: unknown }>,
  matches: TextMatcher,
): RecordPredicate {
  const columns: readonly (RecordColumn | undefined)[] = RECORD_KINDS.map(column);
  let memo = new Memo();
  let asked: TraceStore | undefined;
  return (trace, index) => {
    if (asked !== trace) [asked, memo] = [trace, new Memo()];
    const place = columns[trace.number('kind', index)];
    if (place === undefined) return false;
    const number = trace.number(place, index);
    const known = memo.get(number);
    if (known !== undefined) return known;
    const text = nameOf(trace, place, number);
    return memo.set(number, text !== '' && calls(text).some(matches));
  };
}

function nameOf(trace: TraceStore, column: RecordColumn, number: number): string {
  if (column === 'kind') return RECORD_KINDS[number] as RecordKind;
  if (column === 'state') return trace.states.text(number);
  return column === 'step' ? trace.steps.text(number) : trace.names.text(number);
}

/** A cache of booleans, keyed by small integers. */
class Memo {
  #answers = new Uint8Array(256);

  get(number: number): boolean | undefined {
    const answer = this.#answers[number];
    return answer ? answer === 2 : undefined;
  }

  set(number: number, answer: boolean): boolean {
    if (number >= this.#answers.length) {
      const larger = new Uint8Array(Math.max(number + 1, this.#answers.length * 2));
      larger.set(this.#answers);
      this.#answers = larger;
    }
    this.#answers[number] = answer ? 2 : 1;
    return answer;
  }
}
