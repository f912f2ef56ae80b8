/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { fakeEmit, fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { compileQuery } from '../page/query/compile.ts';
import { regexProblem } from '../page/query/expression.ts';
import { QUERY_FIELDS } from '../page/query/fields.ts';
import { parseQuery } from '../page/query/parse.ts';
import { QueryError, type RecordQuery, type SearchPattern } from '../page/query/query.ts';
import { formatStateValue } from '../src/model/chart/active.ts';
import { recordText, shortEventName } from '../src/model/store/record-text.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';

const words = (field: string, ...texts: string[]): RecordQuery => ({
  kind: 'field',
  field,
  any: texts.map((text) => ({ kind: 'words', text })),
});

describe('parsing a query', () => {
  it.each<[string, RecordQuery | undefined]>([
    ['', undefined],
    ['   ', undefined],
    ['type:send', words('type', 'send')],
    ['Type:send', words('type', 'send')],
    ['type:send,deliver', words('type', 'send', 'deliver')],
    ['type:timer.*', words('type', 'timer.*')],
    ['actor:raft@n1', words('actor', 'raft@n1')],
    ['vote', words('text', 'vote')],
    ['n1 vote', { kind: 'and', parts: [words('text', 'n1'), words('text', 'vote')] }],
    ['n1 and vote', { kind: 'and', parts: [words('text', 'n1'), words('text', 'vote')] }],
    [
      'a or b c',
      {
        kind: 'or',
        parts: [words('text', 'a'), { kind: 'and', parts: [words('text', 'b'), words('text', 'c')] }],
      },
    ],
    [
      '(a or b) c',
      {
        kind: 'and',
        parts: [{ kind: 'or', parts: [words('text', 'a'), words('text', 'b')] }, words('text', 'c')],
      },
    ],
    ['not a', { kind: 'not', part: words('text', 'a') }],
    ['-type:send', { kind: 'not', part: words('type', 'send') }],
    ['-(a)', { kind: 'not', part: words('text', 'a') }],
    ['n-1', words('text', 'n-1')],
    ['"or (x"', { kind: 'field', field: 'text', any: [{ kind: 'quoted', text: 'or (x' }] }],
    ['"a \\" b"', { kind: 'field', field: 'text', any: [{ kind: 'quoted', text: 'a " b' }] }],
    ['/(a|b) [/ )]/', { kind: 'field', field: 'text', any: [{ kind: 'expression', source: '(a|b) [/ )]' }] }],
    ['state:/^lead/i', { kind: 'field', field: 'state', any: [{ kind: 'expression', source: '^lead' }] }],
    ['at>1200', { kind: 'at', comparison: '>', ms: 1_200 }],
    ['at<=1.5s', { kind: 'at', comparison: '<=', ms: 1_500 }],
    ['at=250us', { kind: 'at', comparison: '=', ms: 0.25 }],
    ['#100..200', { kind: 'range', from: 99, to: 199 }],
    ['#7', { kind: 'range', from: 6, to: 6 }],
    ['#7..', { kind: 'range', from: 6, to: Number.MAX_SAFE_INTEGER }],
    ['#..7', { kind: 'range', from: 0, to: 6 }],
  ])('%s', (text, query) => expect(parseQuery(text)).toEqual(query));

  it.each<[string, RegExp, number]>([
    ['type:', /A value is missing after "type:"/, 0],
    ['a type: b', /A value is missing after "type:"/, 2],
    ['typ:send', /Unknown field "typ:"\. The fields are type, node/, 0],
    ['(a', /bracket is not closed/, 0],
    ['a)', /no opening bracket/, 1],
    ['()', /brackets are empty/, 1],
    ['a or', /A term is missing after "or"/, 4],
    ['or a', /A term is missing here/, 0],
    ['not', /A term is missing after "not"/, 3],
    ['"a', /quotation mark is not closed/, 0],
    ['x /a', /no closing \//, 2],
    ['/(/', /Invalid regular expression/, 0],
    ['/(a+)+$/', /take forever/, 0],
    ['/.*.*.*.*.*!/', /more than 4 repetitions/, 0],
    ['at>soon', /Invalid time/, 0],
    ['#x', /Invalid range/, 0],
    ['('.repeat(60), /nested too deeply/, 50],
    ['x'.repeat(3_000), /maximum is 2000 characters/, 2_000],
  ])('rejects %s with a message and a position', (text, message, at) => {
    let error: unknown;
    try {
      parseQuery(text);
    } catch (thrown) {
      error = thrown;
    }
    expect(error).toBeInstanceOf(QueryError);
    expect((error as QueryError).message).toMatch(message);
    expect((error as QueryError).message).toMatch(/\.$/);
    expect((error as QueryError).at).toBe(at);
  });
});

describe('a regular expression', () => {
  it.each(['(a+)+', '(a|b)*', '(a|aa){2,}', '((a*))*', '(a)\\1', '(?:x+y?)*', '(a*){10}'])(
    '%s is rejected because it could run forever',
    (source) => expect(regexProblem(source)).toMatch(/forever/),
  );
  it.each(['(alpha|beta) [12]', 'a+b*', '(ab)+c', '[(+]+', '\\(+x', 'n\\d+', '(a|b)?'])('%s is accepted', (source) =>
    expect(regexProblem(source)).toBeUndefined(),
  );
});

// Compares compiled queries with a simple reference implementation.

const NODES = ['n1', 'n2'];
const LABELS = ['Ping', 'Pong', 'AppendEntries', 'xstate.after.patience.light.red'];
const node = fc.constantFrom(...NODES);
const label = fc.constantFrom(...LABELS);
const address = node.map((name) => `light@${name}`);
const base = fc.record({ seq: fc.nat(), at: fc.nat(5_000), node, clock: fc.constant({}) });

const event: fc.Arbitrary<object> = fc.oneof(
  fc.record({
    type: fc.constant('send'),
    id: fc.string(),
    from: address,
    to: address,
    message: fc.record({ type: label }),
  }),
  fc.record({ type: fc.constant('deliver'), id: fc.string(), from: address, to: address, message: label }),
  fc.record({
    type: fc.constant('drop'),
    reason: fc.constantFrom('fault', 'unreachable'),
    from: address,
    to: address,
    message: label,
  }),
  fc.record({ type: fc.constant('receive'), actor: address, event: fc.record({ type: label }), from: address }),
  fc.record({
    type: fc.constant('transition'),
    actor: address,
    event: label,
    state: fc.constantFrom('red', 'green', { green: 'blinking' }),
    transitions: fc.subarray(['light.red#TURN[0]', 'light.green#TURN[0]', 'light#*[0]']),
    changed: fc.constantFrom({}, { count: 1 }, { term: 2, count: 3 }),
  }),
  fc.record({ type: fc.constant('timer.set'), actor: address, id: label, delayMs: fc.nat() }),
  fc.record({ type: fc.constant('timer.fired'), actor: address, id: label }),
  fc.record({
    type: fc.constant('note'),
    text: fc.constantFrom('vote granted', 'nothing'),
    code: fc.constant('FORK'),
  }),
  fc.record({
    type: fc.constant('fault'),
    phase: fc.constantFrom('begin', 'end'),
    id: fc.constant('0'),
    fault: fc.constantFrom({ kind: 'partition' }, { kind: 'drop', chance: 0.5 }),
    by: fc.constant('schedule'),
  }),
  fc.record({ type: fc.constant('crash'), actor: address, reason: fc.constantFrom('fault', 'bug') }),
);
const records = fc.array(
  fc.oneof(
    fc.tuple(base, event).map(([common, special]) => ({ ...common, ...special }) as TraceRecord),
    node.map(fakeSpawn),
  ),
  { minLength: 1, maxLength: 30 },
);

const value = fc.constantFrom(
  'send',
  'timer.*',
  'n1',
  'light@n2',
  '*@n1',
  'Ping',
  'append*',
  'green',
  'red',
  'patience',
);
const more = fc.constantFrom('light.red#*', 'count', 'fault', 'vote', 'li*t', 'blinking', '*', 'note', 'zzz', '1');
const pattern: fc.Arbitrary<SearchPattern> = fc.oneof(
  fc.record({ kind: fc.constant('words' as const), text: fc.oneof(value, more) }),
  fc.record({ kind: fc.constant('quoted' as const), text: fc.oneof(value, more) }),
  fc.record({ kind: fc.constant('expression' as const), source: fc.constantFrom('^n1', 'p[io]ng', '\\d$', 'green') }),
);
const { query } = fc.letrec<{ query: RecordQuery }>((tie) => ({
  query: fc.oneof(
    { maxDepth: 3 },
    fc.record({
      kind: fc.constant('field' as const),
      field: fc.constantFrom(...Object.keys(QUERY_FIELDS)),
      any: fc.array(pattern, { minLength: 1, maxLength: 2 }),
    }),
    fc.record({
      kind: fc.constant('at' as const),
      comparison: fc.constantFrom('<', '<=', '=', '>=', '>'),
      ms: fc.nat(5_000),
    }),
    fc.record({ kind: fc.constant('range' as const), from: fc.nat(30), to: fc.nat(30) }),
    fc.record({
      kind: fc.constantFrom('and' as const, 'or' as const),
      parts: fc.array(tie('query'), { minLength: 2, maxLength: 3 }),
    }),
    fc.record({ kind: fc.constant('not' as const), part: tie('query') }),
  ),
}));

/** Reads a field directly from a record. `state` is the actor's state after it. */
function held(record: TraceRecord, state: string, field: string): string[] {
  const fields = record as unknown as Record<string, unknown>;
  const { type } = record;
  const isMessage = ['send', 'deliver', 'drop', 'receive'].includes(type);
  const named = (record: TraceRecord) =>
    record.type === 'send'
      ? record.message.type
      : record.type === 'receive' || record.type === 'emit'
        ? record.event.type
        : undefined;
  const acting = type === 'send' ? fields.from : type === 'deliver' || type === 'drop' ? fields.to : fields.actor;
  const calls = (who: unknown) => (who === undefined ? [] : [String(who), ...String(who).split('@')]);
  const one = (text: unknown) => (text === undefined || text === '' ? [] : [String(text)]);
  const event = (text: unknown) => (text === undefined ? [] : [String(text), shortEventName(String(text))]);
  switch (field) {
    case 'type':
      return [type, type.replace(/\..*/, '')];
    case 'node':
      return [record.node];
    case 'actor':
      return calls(acting);
    case 'from':
      return isMessage ? calls(fields.from) : [];
    case 'to':
      return isMessage ? calls(type === 'receive' ? fields.actor : fields.to) : [];
    case 'message':
      return isMessage ? event(named(record) ?? fields.message) : [];
    case 'event':
      return event(type === 'transition' ? fields.event : type === 'send' ? undefined : named(record));
    case 'timer':
      return type.startsWith('timer') ? event(fields.id) : [];
    case 'state':
      return state === '' ? [] : [state, ...state.split(' · ')];
    case 'transition':
      return record.type === 'transition' ? [...record.transitions] : [];
    case 'changed':
      return record.type === 'transition' ? Object.keys(record.changed) : [];
    case 'reason':
      return one(fields.reason);
    case 'fault':
      return record.type === 'fault' ? [record.fault.kind] : [];
    case 'code':
      return type === 'note' ? one(fields.code) : [];
    case 'text':
      return [`${record.node} ${type} ${recordText(record)}`];
    default:
      return [JSON.stringify(record)];
  }
}

const within = (field: string) => field === 'text' || field === 'json';
const escaped = (text: string) => text.replace(/[.+?^${}()|[\]\\*]/g, '\\$&');

function fits(one: SearchPattern, text: string, isWithin: boolean): boolean {
  if (one.kind === 'expression') return new RegExp(one.source, 'i').test(text);
  const source = one.kind === 'words' ? one.text.split('*').map(escaped).join('[^]*') : escaped(one.text);
  return new RegExp(isWithin ? source : `^(?:${source})$`, 'i').test(text);
}

function means(query: RecordQuery, record: TraceRecord, index: number, at: number, state: string): boolean {
  const inner = (part: RecordQuery) => means(part, record, index, at, state);
  switch (query.kind) {
    case 'and':
      return query.parts.map(inner).every(Boolean);
    case 'or':
      return query.parts.map(inner).some(Boolean);
    case 'not':
      return !inner(query.part);
    case 'range':
      return query.from <= index && index <= query.to;
    case 'at':
      return {
        '<': at < query.ms,
        '<=': at <= query.ms,
        '=': at === query.ms,
        '>=': at >= query.ms,
        '>': at > query.ms,
      }[query.comparison];
    case 'field':
      return held(record, state, query.field).some((text) =>
        query.any.some((one) => fits(one, text, within(query.field))),
      );
  }
}

describe('a compiled query', () => {
  it('matches the same records as the reference implementation', () => {
    fc.assert(
      fc.property(records, fc.array(query, { minLength: 1, maxLength: 10 }), (all, queries) => {
        const trace = new TraceStore();
        trace.append(all.map((record) => JSON.stringify(record)));
        for (const each of queries) {
          const wanted = compileQuery(each);
          const states = new Map<string, string>();
          for (const [index, record] of all.entries()) {
            if (record.type === 'spawn' || record.type === 'transition')
              states.set(record.actor, formatStateValue(record.state));
            const actor = trace.actor(index);
            const expected = means(each, record, index, trace.at(index), states.get(actor) ?? '');
            expect(wanted(trace, index), `${JSON.stringify(each)} of ${JSON.stringify(record)}`).toBe(expected);
          }
        }
      }),
      { numRuns: 120 },
    );
  });

  it('does not reuse cached matches for a different trace store', () => {
    const wanted = compileQuery(parseQuery('node:n2') as RecordQuery);
    const one = new TraceStore();
    const other = new TraceStore();
    one.append([JSON.stringify(fakeNote('n1', 'x'))]);
    other.append([JSON.stringify(fakeNote('n2', 'x'))]);
    expect([wanted(one, 0), wanted(other, 0)]).toEqual([false, true]);
  });

  it.each([
    ['gives up on an expression that takes too long', 60, true],
    ['tolerates a moderately slow expression', 40, false],
  ])('%s', (_, tookMs, isGivenUp) => {
    let now = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => {
      now += tookMs;
      return now;
    });
    onTestFinished(() => void vi.restoreAllMocks());
    const wanted = compileQuery(parseQuery('/x.*!/') as RecordQuery);
    const trace = new TraceStore();
    trace.append(Array.from({ length: 10 }, () => JSON.stringify(fakeNote('n1', 'x'))));
    const look = () => Array.from({ length: 10 }, (_, index) => wanted(trace, index));
    if (isGivenUp) expect(look).toThrow(/takes too long/);
    else expect(look()).toEqual(Array(10).fill(false));
  });

  it('bounds the time of a regular expression by limiting the text length', () => {
    const wanted = compileQuery(parseQuery('/.*.*.*.*!/') as RecordQuery);
    const trace = new TraceStore();
    trace.append([JSON.stringify(fakeNote('n1', 'x'.repeat(100_000)))]);
    expect(wanted(trace, 0)).toBe(false);
  });

  it('can match the transitions of a step and the state of an actor', () => {
    const trace = new TraceStore();
    const both = [
      fakeStep('n1', 'green', 1),
      fakeEmit('n1', { type: 'x' }),
      fakeStep('n2', 'red', 1),
      fakeNote('n1', 'y'),
    ];
    trace.append(both.map((record) => JSON.stringify(record)));
    expect([0, 1, 2, 3].map(trace.state)).toEqual(['green', 'green', 'red', '']);
    expect([0, 1].map(trace.taken)).toEqual([['light.red#TURN[0]'], []]);
  });
});
