import { decodeFieldName, encodeFieldName } from '../app/values.ts';
import { alignItems } from './align.ts';
import { mayStandFor } from './markers.ts';
import { isOmitted, MAX_VALUE_DEPTH, shapeOf } from './shape.ts';

// Flattens a context into tree rows. The input is size-limited JSON from a trace.

/** How a value differs from the one it is compared with. */
export type ValueChange = 'added' | 'removed' | 'changed';

export interface TreeRow {
  /** The row's JSON pointer. */
  readonly path: string;
  readonly depth: number;
  readonly name: string;
  /** Undefined if the value was removed. */
  readonly value: unknown;
  /** The corresponding value in the comparison. */
  readonly other: unknown;
  readonly change: ValueChange | undefined;
  /** Whether the row is expanded; undefined if it has no children. */
  readonly isOpen: boolean | undefined;
  /** Whether the trace truncated the value. */
  readonly isCut: boolean;
}

/** Changed rows expand automatically down to this depth. */
const OPENED_DEPTH = 6;
/** Maximum number of children shown per row, until the user asks for all. */
const MAX_CHILDREN = 10_000;

type Fields = Readonly<Record<string, unknown>>;
const isInner = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Deep equality for JSON values. */
export function isJsonEqual(a: unknown, b: unknown, depth = 0): boolean {
  if (Object.is(a, b)) return true;
  if (!isInner(a) || !isInner(b) || Array.isArray(a) !== Array.isArray(b) || depth > MAX_VALUE_DEPTH) return false;
  const names = Object.keys(a);
  const others = Object.keys(b);
  return (
    names.length === others.length &&
    names.every((name) => Object.hasOwn(b, name) && isJsonEqual((a as Fields)[name], (b as Fields)[name], depth + 1))
  );
}

/** The number of leading items that a trace omitted from a list, read from the marker in its first item. */
function leftOut(list: readonly unknown[]): number {
  const [first] = list;
  const count = typeof first === 'string' ? /^… (\d+) more$/.exec(first)?.[1] : undefined;
  return count === undefined ? 0 : Number(count);
}

/** A value's children by key. List items use their index in the untruncated list. */
export function childValuesOf(parent: unknown): ReadonlyMap<string, unknown> {
  const value = shapeOf(parent).content ?? {};
  if (!Array.isArray(value)) return new Map(Object.entries(value));
  const hidden = leftOut(value);
  if (hidden === 0)
    return new Map(value.map((item, at) => [isOmitted(item) && item.count !== undefined ? '…' : String(at), item]));
  return new Map([['…', value[0]], ...value.slice(1).map((item, at) => [String(hidden + at), item] as const)]);
}

function hasChildren(value: unknown): boolean {
  const { content = [] } = shapeOf(value);
  return (Array.isArray(content) ? content : Object.keys(content)).length > 0;
}

/** The children of `before`, aligned with those of `now`. Items truncated from either list are not changes. */
function comparable(now: unknown, before: unknown): ReadonlyMap<string, unknown> {
  const earlier = new Map(childValuesOf(before));
  const present = childValuesOf(now);
  const isNowCut = isOmitted(present.get('…'));
  const wasCut = isOmitted(earlier.get('…'));
  if (isNowCut) for (const name of earlier.keys()) if (!present.has(name)) earlier.delete(name);
  if (wasCut) for (const [name, value] of present) if (!earlier.has(name)) earlier.set(name, value);
  if (!Array.isArray(now) || !Array.isArray(before)) return earlier;
  const hidden = leftOut(now);
  const hiddenBefore = leftOut(before);
  if (hidden === 0 && hiddenBefore === 0) return earlier;
  for (const name of earlier.keys()) if (Number(name) < hidden) earlier.delete(name);
  for (const [name, value] of present) if (name === '…' || Number(name) < hiddenBefore) earlier.set(name, value);
  if (!present.has('…')) earlier.delete('…');
  return earlier;
}

/** The number of a value's children, including the omitted ones. */
export const sizeOf = (value: unknown): number =>
  [...childValuesOf(value).values()].reduce<number>((sum, child) => sum + ((isOmitted(child) && child.count) || 1), 0);

/** Whether two values differ in what was recorded of both. An omitted part has a new id in each record. */
export function isKnownToDiffer(a: unknown, b: unknown, depth = 0): boolean {
  if (Object.is(a, b) || mayStandFor(a, b) || mayStandFor(b, a)) return false;
  const shape = shapeOf(a);
  const other = shapeOf(b);
  if (!shape.content || !other.content || depth > MAX_VALUE_DEPTH) return !isJsonEqual(a, b);
  if (shape.kind !== other.kind || shape.title !== other.title || sizeOf(a) !== sizeOf(b)) return true;
  const left = childValuesOf(a);
  const right = childValuesOf(b);
  const isCut = isOmitted(left.get('…')) || isOmitted(right.get('…'));
  return [...left]
    .filter(([name]) => !isCut || (name !== '…' && right.has(name)))
    .some(([name, child]) => isKnownToDiffer(child, right.get(name), depth + 1));
}

/** A child and its earlier value. A missing side is undefined. */
interface ChildPair {
  readonly name: string;
  readonly value: unknown;
  readonly other: unknown;
  /** Whether this is the omitted rest of two values of the same size, which the limits may cut at different places. */
  readonly isOnlyCut?: boolean;
}

type Children = ReadonlyMap<string, unknown>;

const pairsByName = (present: Children, earlier: Children | undefined): readonly ChildPair[] =>
  [...new Set([...present.keys(), ...(earlier?.keys() ?? [])])].map((name) => ({
    name,
    value: present.get(name),
    other: earlier?.get(name),
  }));

/** Whether a value is a list, set or map whose first items are known. */
function isAlignable(value: unknown): boolean {
  const { content } = shapeOf(value);
  return Array.isArray(content) && leftOut(content) === 0;
}

/** Pairs fields by name and items by content. A removed item is named by its old index. */
export function childPairs(now: unknown, before: unknown, present = childValuesOf(now)): readonly ChildPair[] {
  const pairs =
    isAlignable(now) && isAlignable(before)
      ? pairsByContent(present, before)
      : pairsByName(present, comparable(now, before));
  return pairs.map((pair) =>
    pair.name === '…' && isOmitted(pair.value ?? pair.other)
      ? { ...pair, isOnlyCut: sizeOf(now) === sizeOf(before) }
      : pair,
  );
}

function pairsByContent(present: Children, before: unknown): readonly ChildPair[] {
  const earlier = childValuesOf(before);
  const itemsOf = (children: Children) => [...children].filter(([name]) => name !== '…');
  const aligned = alignItems(itemsOf(earlier), itemsOf(present));
  const lastPaired = aligned.findLastIndex(([old, item]) => old && item);
  const rest = { name: '…', value: present.get('…'), other: earlier.get('…') };
  const pairs = aligned.flatMap(([old, item], at) => {
    const [name = '', value] = item ?? old ?? [];
    // The last items may only have moved into or out of the omitted rest.
    if (at > lastPaired && (item ? rest.other : rest.value)) return item ? { name, value, other: value } : [];
    return { name, value: item?.[1], other: old?.[1] };
  });
  return rest.value || rest.other ? [...pairs, rest] : pairs;
}

/** Whether a trace wrote only a part of a value. */
const isCutValue = (name: string, value: unknown): boolean =>
  name === '…' ||
  isOmitted(value) ||
  (typeof value === 'string' && (value.endsWith('…') || /^\((?:secret|cycle|\d+ bytes)\)$/.test(value)));

/** The paths that the user expanded or collapsed. Other rows expand if they contain a change. */
export interface TreeExpansion {
  readonly open: ReadonlySet<string>;
  readonly closed: ReadonlySet<string>;
}

/** The options that filter or mark the rows of a tree. */
export interface TreeFocus {
  readonly onlyChanges?: boolean;
  /** Compares the items at the same index, as for the logs of two nodes. */
  readonly byIndex?: boolean;
  /** Keeps the rows whose name or value contains this lower-case text, with their ancestors and children. */
  readonly search?: string;
  /** The paths of rows that are always shown, as `undefined` if the value lacks them. */
  readonly marked?: readonly string[];
  /** Maximum number of children per row. */
  readonly most?: number;
}

const childPath = (path: string, name: string): string => `${path}/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`;

/** The path of the row that these field names lead to. */
export const treePathOf = (names: readonly string[]): string => names.map(encodeFieldName).reduce(childPath, '');

/** The keys that lead to a row, as the trace encodes them. */
export const keysOfTreePath = (path: string): readonly string[] =>
  path
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));

const matches = (name: string, value: unknown, search: string): boolean =>
  `${name} ${typeof value === 'string' ? value : shapeOf(value).title}`.toLowerCase().includes(search);

const hasMatchWithin = (value: unknown, search: string, depth = 0): boolean =>
  depth < MAX_VALUE_DEPTH &&
  [...childValuesOf(value)].some(
    ([name, child]) => matches(name, child, search) || hasMatchWithin(child, search, depth + 1),
  );

/** A value's children, with those that are marked but missing. */
function withMarked(value: unknown, path: string, marked: readonly string[]): ReadonlyMap<string, unknown> {
  const children = new Map(childValuesOf(value));
  const { kind, title } = shapeOf(value);
  if (kind !== 'fields' || title !== '' || children.has('…')) return children;
  for (const each of marked) {
    const name = each.slice(path.length + 1);
    if (each === childPath(path, name) && !children.has(name)) children.set(name, { $: 'undefined' });
  }
  return children;
}

type Compared = { readonly value: unknown } | undefined;

/** Flattens a value into rows, marking differences from `other`. */
export function treeRows(value: unknown, other: Compared, opened: TreeExpansion, focus: TreeFocus = {}): TreeRow[] {
  const { onlyChanges = false, marked = [], most = MAX_CHILDREN } = focus;
  const rows: TreeRow[] = [];
  const visit = (now: unknown, before: Compared, path: string, depth: number, search: string): void => {
    const present = withMarked(now, path, marked);
    const all =
      before && !focus.byIndex
        ? childPairs(now, before.value, present)
        : pairsByName(present, before && comparable(now, before.value));
    const childOf = ({ value, other }: ChildPair) => (value === undefined ? other : value);
    const leadsToMatch = (pair: ChildPair) => search !== '' && hasMatchWithin(childOf(pair), search);
    const isMatch = (pair: ChildPair) => search === '' || matches(pair.name, childOf(pair), search);
    const pairs = (onlyChanges && before ? changedPairs(all, depth) : all).filter(
      (pair) => isMatch(pair) || leadsToMatch(pair),
    );
    for (const pair of pairs.slice(0, most)) {
      // Another item may now have the index of a removed one.
      const inner = childPath(path, Object.is(pair.value, present.get(pair.name)) ? pair.name : `-${pair.name}`);
      const isSought = leadsToMatch(pair) || marked.some((each) => each.startsWith(`${inner}/`));
      const row = rowOf(inner, depth, pair, before && changeOf(pair), opened, isSought);
      rows.push(row);
      if (row.isOpen)
        visit(row.value ?? row.other, compared(row, before), inner, depth + 1, isMatch(pair) ? '' : search);
    }
    if (pairs.length > most) rows.push(moreRow(`${path}/…`, depth, pairs.length - most));
  };
  visit(value, other, '', 0, focus.search ?? '');
  return rows;
}

/** The children that changed. At the top, or if none is known, those that may have changed in an omitted part. */
function changedPairs(all: readonly ChildPair[], depth: number): readonly ChildPair[] {
  const unequal = all.filter(({ value, other }) => !isJsonEqual(value, other));
  const known = depth > 0 ? unequal.filter(changeOf) : [];
  return known.length > 0 ? known : unequal;
}

/** The value to compare a row's children with; undefined if the row was added or removed. */
const compared = (row: TreeRow, earlier: unknown): Compared =>
  earlier === undefined || row.change === 'added' || row.change === 'removed' || mayStandFor(row.other, row.value)
    ? undefined
    : { value: row.other };

function rowOf(
  path: string,
  depth: number,
  { name, value, other }: ChildPair,
  change: ValueChange | undefined,
  { open, closed }: TreeExpansion,
  isSought: boolean,
): TreeRow {
  const hasInner = hasChildren(value ?? other);
  const opensItself =
    isSought || (change === 'changed' && !!shapeOf(value).kind && !!shapeOf(other).kind && depth < OPENED_DEPTH);
  const isOpen = hasInner ? open.has(path) || (opensItself && !closed.has(path)) : undefined;
  return {
    path,
    depth,
    name: decodeFieldName(name),
    value,
    other,
    change,
    isOpen,
    isCut: isCutValue(name, value ?? other),
  };
}

function changeOf({ value, other, isOnlyCut }: ChildPair): ValueChange | undefined {
  if (isOnlyCut || isJsonEqual(value, other) || !isKnownToDiffer(value, other)) return undefined;
  return other === undefined ? 'added' : value === undefined ? 'removed' : 'changed';
}

const moreRow = (path: string, depth: number, count: number): TreeRow => ({
  path,
  depth,
  name: '…',
  value: `${count.toLocaleString('en')} more`,
  other: undefined,
  change: undefined,
  isOpen: undefined,
  isCut: true,
});
