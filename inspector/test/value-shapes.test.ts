import { expect, it } from 'vitest';
import { missingParts, withLoadedParts } from '../page/values/omitted.ts';
import { contextChanges } from '../src/model/app/changes.ts';
import { encodeFieldName } from '../src/model/app/values.ts';
import { previewOf } from '../src/model/values/shape.ts';
import { treeRows } from '../src/model/values/tree.ts';

const closed = { open: new Set<string>(), closed: new Set<string>() };
const more = (id: string, count?: number) => ({ $: 'more', id, count });
const error = { $: 'error', name: 'RangeError', message: 'far', stack: 'a\n  at b', fields: { cause: 'wind' } };

it.each([
  ['{a: undefined, b: 1}', { a: { $: 'undefined' }, b: 1 }],
  ['Map(3) {{id: 1} => "a", 2 more}', { $: 'map', entries: [[{ id: 1 }, 'a'], more('1', 2)] }],
  ['Set(1) [1]', { $: 'list', name: 'Set', items: [1] }],
  ['RangeError: far', error],
  ['File {name: "a.txt", size: 3, type: ""}', { $: 'file', name: 'a.txt', size: 3, type: '' }],
  ['{$: "no tag"}', { $: 'no tag' }],
  ['Map(0) {}', { $: 'map', entries: 'malformed' }],
])('a value is previewed as %s', (text, value) => {
  expect(previewOf(value)).toBe(text);
});

it.for(['$', '$$', '$b', '$$b', '…', '$…'])('a field named %s keeps its name in a preview', (name) => {
  expect(previewOf({ [encodeFieldName(name)]: 'cycle' })).toBe(`{${name}: "cycle"}`);
});

it('a search opens the way to the cause or the stack of an error', () => {
  const found = (search: string) =>
    treeRows({ error, other: 1 }, undefined, closed, { search }).map(({ path }) => path);
  expect(found('wind')).toEqual(['/error', '/error/cause']);
  expect(found('at b')).toEqual(['/error', '/error/stack', '/error/stack/1']);
});

it('loaded items, fields and whole values replace their markers', () => {
  const loaded = new Map(Object.entries({ items: [2, 3], fields: { b: 2 }, whole: [more('whole')] }));
  const value = [[1, more('items', 2)], { a: 1, '…': more('fields', 1) }, more('whole')];
  expect(withLoadedParts(value, loaded)).toEqual([[1, 2, 3], { a: 1, b: 2 }, [{ $: 'cycle' }]]);
});

it('items that only one side omits do not count as added or removed', () => {
  const short = [1, more('a', 3)];
  const long = [1, 2, 3, more('b', 1)];
  const changed = (now: unknown, value: unknown) =>
    treeRows(now, { value }, closed, { onlyChanges: true }).map(({ name }) => name);
  expect([changed(short, long), changed(long, short)]).toEqual([['…'], ['…']]);
});

it('a change is named by the path of the only value that differs', () => {
  expect(contextChanges({ a: [{ n: 1 }], b: 0 }, { a: [{ n: 2 }], b: 0 })).toEqual([
    { path: ['a', '0', 'n'], before: '1', after: '2' },
  ]);
});

it('getters and deep parts load only if the user has asked', () => {
  const value = [{ ...more('getter'), text: '(getter)' }, [[[[[[[[more('deep')]]]]]]]], more('rest', 2)];
  const idsOf = (isAsked: boolean) => missingParts(value, new Map(), isAsked).map(({ id }) => id);
  expect(idsOf(true)).toEqual(['getter', 'deep', 'rest']);
  expect(idsOf(false)).toEqual(['rest']);
});
