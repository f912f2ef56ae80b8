/** @module-tag slow */

import { isDeepStrictEqual } from 'node:util';
import type { TraceRecord } from '@synod/protocol';
import { plainJson } from '@synod/protocol/internal/trace';
import { fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FieldHistory, lastStepOf, pendingTimers, recentRecords } from '../page/views/state/history.ts';
import { formatStateValue, shortenStateText, statePaths } from '../src/model/chart/active.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { previewOf } from '../src/model/values/shape.ts';
import { isJsonEqual, type TreeRow, treeRows } from '../src/model/values/tree.ts';

const closed = { open: new Set<string>(), closed: new Set<string>() };
const marks = (rows: readonly TreeRow[]) => rows.map(({ path, change }) => [path, change]);
const storeOf = (...records: readonly TraceRecord[]): TraceStore => {
  const trace = new TraceStore();
  trace.append(records.map((record) => JSON.stringify(record)));
  return trace;
};

describe('the tree view of a context', () => {
  it('marks added, removed and changed values, and expands rows that contain a change', () => {
    const before = { term: 1, log: [{ term: 1 }], votes: { a: true }, old: 0 };
    const now = { term: 2, log: [{ term: 1 }, { term: 2 }], votes: before.votes, fresh: 'x' };
    expect(marks(treeRows(now, { value: before }, closed))).toEqual([
      ['/term', 'changed'],
      ['/log', 'changed'],
      ['/log/0', undefined],
      ['/log/1', 'added'],
      ['/votes', undefined],
      ['/fresh', 'added'],
      ['/old', 'removed'],
    ]);
  });

  it('marks a row exactly when its two values differ', () => {
    const object = fc.dictionary(fc.constantFrom('a', 'b', 'c/~'), fc.jsonValue({ maxDepth: 3 }));
    fc.assert(
      fc.property(object, object, (one, another) => {
        const [a, b] = [one, another].map((value) => JSON.parse(JSON.stringify(value)) as Record<string, unknown>) as [
          Record<string, unknown>,
          Record<string, unknown>,
        ];
        for (const row of treeRows(a, { value: b }, closed).filter(({ depth }) => depth === 0)) {
          const isThere = Object.hasOwn(a, row.name);
          const wasThere = Object.hasOwn(b, row.name);
          const alike = isDeepStrictEqual(a[row.name], b[row.name]);
          expect(row.change).toBe(!wasThere ? 'added' : !isThere ? 'removed' : alike ? undefined : 'changed');
        }
        expect(treeRows(a, { value: a }, closed).every(({ change }) => change === undefined)).toBe(true);
      }),
    );
  });

  it('compares the items of truncated lists by their true indexes', () => {
    const cut = (length: number) => plainJson({ log: Array.from({ length }, (_, at) => at) }, { items: 4 });
    const rows = treeRows(cut(12), { value: cut(11) }, closed);
    expect(marks(rows)).toEqual([
      ['/log', 'changed'],
      ['/log/…', undefined],
      ['/log/8', undefined],
      ['/log/9', undefined],
      ['/log/10', undefined],
      ['/log/11', 'added'],
    ]);
    expect(rows[1]?.isCut).toBe(true);
    const shrunk = treeRows(cut(3), { value: cut(12) }, closed);
    expect(marks(shrunk).filter(([path]) => path !== '/log')).toEqual([
      ['/log/0', undefined],
      ['/log/1', undefined],
      ['/log/2', undefined],
      ['/log/8', 'removed'],
      ['/log/9', 'removed'],
      ['/log/10', 'removed'],
      ['/log/11', 'removed'],
    ]);
  });

  it('marks truncated values', () => {
    const value = plainJson(
      { text: 'x'.repeat(9), token: 'x', deep: { a: { b: 1 } }, bytes: new Uint8Array(3), whole: 'y' },
      { characters: 4, depth: 1 },
    );
    const rows = treeRows(value, undefined, { ...closed, open: new Set(['/deep']) });
    expect(rows.filter(({ isCut }) => isCut).map(({ path }) => path)).toEqual(['/text', '/token', '/deep/a', '/bytes']);
  });

  it('expands and collapses rows on request', () => {
    const now = { a: { b: 1 } };
    const value = { a: { b: 2 } };
    expect(treeRows(now, undefined, closed)).toHaveLength(1);
    expect(treeRows(now, undefined, { ...closed, open: new Set(['/a']) })).toHaveLength(2);
    expect(treeRows(now, { value }, { ...closed, closed: new Set(['/a']) })).toHaveLength(1);
  });

  it('limits the number of rows for very wide or deep values', () => {
    const wide = Array.from({ length: 200_000 }, (_, at) => at);
    const rows = treeRows({ wide }, undefined, { ...closed, open: new Set(['/wide']) });
    expect(rows).toHaveLength(10_002);
    expect(rows.at(-1)).toMatchObject({ value: '190,000 more', isCut: true });
    const deep = () => JSON.parse(`${'['.repeat(3_000)}1${']'.repeat(3_000)}`) as unknown;
    expect(isJsonEqual(deep(), deep())).toBe(false);
    expect(treeRows({ a: deep() }, { value: { a: deep() } }, closed).length).toBeLessThan(10);
    expect(previewOf('x'.repeat(1_000_000)).length).toBeLessThan(200);
    expect(previewOf(wide)).toBe('[0, 1, 2, 3, 4, 5, 6, 7, …]');
  });

  it.each([
    [{ free: [4], taken: [1, 2, 3] }, '{free: [4], taken: [1, 2, 3]}'],
    [[{ name: 'Ana', role: 'cook' }, {}, []], '[{name: "Ana", role: "cook"}, {}, []]'],
    [{ long: [1, 2, 3, 4, 5], deep: { a: { b: 1 } } }, '{long: […], deep: {…}}'],
  ])('the preview of %j includes small nested values', (value, text) => {
    expect(previewOf(value)).toBe(text);
  });
});

describe('the history of an actor', () => {
  it('lists its records before a position, newest first', () => {
    const trace = storeOf(
      fakeSpawn('n1'),
      fakeSpawn('n2'),
      fakeStep('n1', 'green', 1),
      fakeStep('n2', 'green', 1),
      fakeNote('n1', 'x'),
    );
    expect([...recentRecords(trace, 'light@n1', 5, ['transition', 'spawn'])]).toEqual([2, 0]);
    expect(lastStepOf(trace, 'light@n1', 2)).toBe(0);
    expect(lastStepOf(trace, 'nobody', 5)).toBeUndefined();
  });

  it('lists each value of a field since the spawn, with the record that set it', () => {
    const trace = storeOf(
      fakeStep('n1', 'red', 99),
      fakeSpawn('n1'),
      fakeStep('n1', 'green', 1),
      fakeStep('n2', 'green', 7),
      fakeStep('n1', 'green', 1),
      fakeStep('n1', 'green', 2),
      fakeStep('n1', 'green', 3),
    );
    const history = new FieldHistory(trace, 'light@n1', 'count', 6);
    do history.go(() => true);
    while (!history.isDone);
    expect(history.values).toEqual([
      { index: 5, value: 2 },
      { index: 2, value: 1 },
      { index: 1, value: 0 },
    ]);
  });

  it('keeps only the latest twenty values of a context field', () => {
    const trace = storeOf(...Array.from({ length: 50 }, (_, at) => fakeStep('n1', 'red', at)));
    const history = new FieldHistory(trace, 'light@n1', 'count', 50);
    history.go();
    expect(history.values.map(({ value }) => value)).toEqual(Array.from({ length: 20 }, (_, at) => 49 - at));
  });

  it('lists the timers still running in the current incarnation', () => {
    const timer = (type: string, id: string, at: number, delayMs = 10) =>
      ({ ...fakeNote('n1', ''), at, type, actor: 'light@n1', id, delayMs }) as unknown as TraceRecord;
    const set = 'timer.set' as const;
    const fired = 'timer.fired' as const;
    const cancelled = 'timer.cancelled' as const;
    const at = (record: TraceRecord, ms: number) => ({ ...record, at: ms });
    const trace = storeOf(
      timer(set, 'earlier life', 0),
      at(fakeSpawn('n1'), 1),
      timer(set, 'a', 2, 50),
      timer(set, 'b', 3),
      timer(fired, 'b', 13),
      timer(set, 'c', 14),
      timer(cancelled, 'c', 15),
      timer(set, 'c', 16, 20),
    );
    expect(pendingTimers(trace, 'light@n1', trace.length)).toEqual([
      { id: 'c', due: 36, delayMs: 20, index: 7 },
      { id: 'a', due: 52, delayMs: 50, index: 2 },
    ]);
    expect(pendingTimers(trace, 'light@n1', 4).map(({ id }) => id)).toEqual(['b', 'a']);
  });
});

describe('a state value', () => {
  it.each([
    ['red', 'red', ['red']],
    [{ leader: 'idle' }, 'leader · idle', ['leader.idle']],
    [{ a: 'x', b: { c: 'y' } }, 'a · x, b · c · y', ['a.x', 'b.c.y']],
    [{ a: {} }, 'a', ['a']],
  ])('%j is formatted as text and as paths', (value, words, paths) => {
    expect(formatStateValue(value)).toBe(words);
    expect(statePaths(value)).toEqual(paths);
  });

  it.each([
    ['leader · idle', 20, 'leader · idle'],
    ['leader · idle', 6, 'idle'],
    ['open · door · full, floor · busy', 12, 'full, busy'],
    ['open · door · full, floor · busy', 6, 'full,…'],
    ['on · door · idle, motor · idle', 28, 'door · idle, motor · idle'],
    ['on · door · idle, motor · idle', 14, 'door · idle,…'],
    ['follower', 4, 'fol…'],
  ])('%s shortened to %i characters is %s', (words, most, expected) => {
    expect(shortenStateText(words, most)).toBe(expected);
  });

  it('is truncated at a maximum depth', () => {
    const deep = JSON.parse(`${'{"a":'.repeat(5_000)}"x"${'}'.repeat(5_000)}`) as unknown;
    expect(formatStateValue(deep)).toMatch(/…$/);
    expect(statePaths(deep)).toHaveLength(1);
  });
});
