import fc from 'fast-check';
import { expect, it } from 'vitest';
import { changeText, contextChanges } from '../src/model/app/changes.ts';
import { type TreeFocus, treeRows } from '../src/model/values/tree.ts';

const rowsOf = (before: unknown, now: unknown, focus?: TreeFocus) =>
  treeRows(now, { value: before }, { open: new Set(), closed: new Set() }, focus).filter(({ depth }) => depth === 0);
const changesOf = (before: unknown, now: unknown, focus?: TreeFocus) =>
  rowsOf(before, now, focus)
    .flatMap(({ name, change }) => (change ? `${name} ${change}` : []))
    .join(', ');
const more = (count: number) => ({ $: 'more', id: 'rest', count });
const map = (fields: object) => ({ $: 'map', entries: Object.entries(fields) });
const set = (...items: number[]) => ({ $: 'list', name: 'Set', items });
const todo = (id: number, isDone = false) => ({ isDone, id });

it.for([
  ['a removal', [1, 2, 3], [2, 3], '0 removed'],
  ['an insertion', [1, 3], [1, 2, 3], '1 added'],
  ['a queue that moves on', [1, 2, 3], [2, 3, 4], '0 removed, 2 added'],
  ['a board', [null, 'x', null], ['x', 'x', null], '0 changed'],
  ['a removal beside an edit', [todo(1), todo(2)], [todo(2, true)], '0 removed, 0 changed'],
  ['a set', set(1, 2), set(2), '0 removed'],
  ['a map', map({ a: 1, b: 2 }), map({ b: 1 }), '0 removed, 0 changed'],
  ['a removal before an omitted rest', [1, 2, 3, more(5)], [2, 3, 4, more(4)], '0 removed, … changed'],
  ['an insertion before an omitted rest', [1, 2, 3, more(5)], [0, 1, 2, more(6)], '0 added, … changed'],
] as const)('the difference shows %s', ([, before, now, changes]) => {
  expect(changesOf(before, now)).toBe(changes);
});

it('the lists of two nodes are compared by index', () => {
  expect(changesOf([1, 2], [2], { byIndex: true })).toBe('0 changed, 1 removed');
});

it('a long filtered list loses exactly the items that were filtered out', () => {
  const before = Array.from({ length: 3_000 }, (_, at) => at);
  const rows = rowsOf(
    before,
    before.filter((item) => item % 2 === 1),
    { onlyChanges: true },
  );
  expect(rows.map(({ other }) => other)).toEqual(before.filter((item) => item % 2 === 0));
});

it('the rows hold both lists in order, under different paths', () => {
  const list = fc.array(fc.nat(5));
  fc.assert(
    fc.property(list, list, (before, now) => {
      const rows = rowsOf(before, now);
      expect(rows.filter(({ change }) => change !== 'added').map(({ other }) => other)).toEqual(before);
      expect(rows.filter(({ change }) => change !== 'removed').map(({ value }) => value)).toEqual(now);
      expect(new Set(rows.map(({ path }) => path)).size).toBe(rows.length);
    }),
  );
});

const part = (id: string, text = 'Object') => ({ $: 'more', id, text });

it.for([
  ['two omitted objects', { sound: part('1') }, { sound: part('2') }, ''],
  ['an omitted and a recorded object', part('1'), { gold: 1 }, ''],
  ['a list that is cut at another item', [1, 2, more(5)], [1, more(6)], ''],
  ['an object that is cut at another field', { a: 1, b: 2 }, { a: 1, '…': more(1) }, ''],
  ['a long text and its start', part('1', 'ab…'), 'abc', ''],
  ['a getter and its value', part('1', '(getter)'), 1, ''],
  ['a cycle and an object', { $: 'cycle' }, { a: 1 }, ''],
  ['null and an omitted object', null, part('1'), 'field changed'],
  ['two long texts', part('1', 'ab…'), part('2', 'ac…'), 'field changed'],
  ['a longer rest', [1, more(5)], [1, more(6)], 'field changed'],
  ['a renamed field', { a: part('1') }, { b: part('2') }, 'field changed'],
] as const)('only a known difference is marked: %s', ([, before, now, expected]) => {
  expect(changesOf({ field: before }, { field: now })).toBe(expected);
  expect(changesOf({ field: now }, { field: before })).toBe(expected);
});

it('the changes of a field leave out its omitted parts, and a field that may have changed stays', () => {
  const context = (gold: number) => ({ game: { sounds: [part(`a${gold}`)], gold }, assets: part(`b${gold}`) });
  const rows = treeRows(
    context(2),
    { value: context(1) },
    { open: new Set(), closed: new Set() },
    { onlyChanges: true },
  );
  expect(rows.map(({ path, change }) => [path, change])).toEqual([
    ['/game', 'changed'],
    ['/game/gold', 'changed'],
    ['/assets', undefined],
  ]);
});

it.for([
  ['sets game.gold to 2', { sounds: [part('1')], gold: 1 }, { sounds: [part('2')], gold: 2 }],
  ['changes game', { gold: 1 }, part('1')],
  [
    'removes game[0] ([Object, 1])',
    [
      [part('1'), 1],
      [part('2'), 2],
    ],
    [[part('3'), 2]],
  ],
] as const)('a step with omitted parts %s', ([text, before, now]) => {
  expect(contextChanges({ game: before }, { game: now }).map(changeText)).toEqual([text]);
});
