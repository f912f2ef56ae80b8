import { isPlainObject } from '@synod/protocol/internal/values';
import { ActorStandIn, isMap, isSet } from '@synod/statechart/internal';
import { returns } from '../../values/returns.ts';
import { defaultFieldValues } from '../defaults.ts';
import { lastFieldName } from '../names.ts';
import { BUILT_IN_SAMPLES, type TypeShape } from './shape.ts';

/** A placeholder for a value of unknown type. */
const OPEN: unique symbol = Symbol('open');

/** Sample values of a type. */
export interface TypeSamples {
  /** The simplest value. */
  readonly plain: unknown;
  /** One value for each further literal or union member. Each may affect behaviour. */
  readonly named: readonly unknown[];
  /** Other variations, such as an omitted optional field or a different string. */
  readonly others: readonly unknown[];
}

/** Maximum length of `others`, and of the part of `named` that tests use. */
export const MAX_SAMPLES = 40;
const MAX_NAMED = 256;

/** Returns the constants that the machine's code has for a field, or undefined if it never reads the field. */
export type FieldUsageLookup = (path: readonly string[]) => { readonly shown?: Set<unknown> } | undefined;

/**
 * Returns sample values of a type, or undefined if it has no finite value. `path` supplies the field's name.
 * Fields that the machine never reads get a single value, except that all literals are included.
 */
export function samplesOfType(
  shape: TypeShape,
  read: FieldUsageLookup = () => ({}),
  path: readonly string[] = [],
): TypeSamples | undefined {
  const of = (inner: TypeShape, ...keys: readonly string[]) => samplesOfType(inner, read, [...path, ...keys]);
  const isRead = () => read(path) !== undefined;
  switch (shape.kind) {
    case 'cut':
      return undefined;
    case 'unknown':
      return only(OPEN);
    case 'function':
      return only(shape.result && returns(fillUnknownParts(of(shape.result)?.plain)));
    case 'actor':
      return only(
        new ActorStandIn(lastFieldName(path) || 'actor', shape.context && fillUnknownParts(of(shape.context)?.plain)),
      );
    case 'literal':
      return only(shape.value);
    case 'boolean':
      return { plain: true, named: [false], others: [] };
    case 'string':
    case 'number':
    case 'bigint': {
      const field = read(path);
      const [plain, ...others] = defaultFieldValues({ ...field, path, kinds: new Set([shape.kind]) });
      return { plain, named: [], others: field ? others : [] };
    }
    case 'instance':
      return only(BUILT_IN_SAMPLES[shape.of]());
    case 'template':
      return together(
        shape.parts.map((part) => of(part)),
        (parts) => shape.texts.map((text, index) => text + String(parts[index] ?? '')).join(''),
      );
    case 'union':
      return unionSamples(
        shape.members.flatMap((member) => of(member) ?? []),
        isRead(),
      );
    case 'list':
    case 'set':
      return listSamples(of(shape.item, '*'), isRead(), (items) => (shape.kind === 'set' ? new Set(items) : items));
    case 'map': {
      const entry = together([of(shape.key, '*'), of(shape.value, '*')], (pair) => pair);
      return listSamples(entry, isRead(), (items) => new Map(items as [unknown, unknown][]));
    }
    case 'tuple':
      return together(
        shape.items.slice(0, Math.max(shape.required, 1)).map((item, index) => of(item, String(index))),
        (items) => items,
      );
    case 'object':
      return objectSamples(shape, read, path);
  }
}

const only = (plain: unknown): TypeSamples => ({ plain, named: [], others: [] });

/** Interleaves lists, so that truncating the result keeps the start of each. */
export function interleaveLists<T>(lists: readonly (readonly T[])[]): readonly T[] {
  const items: T[] = [];
  for (let index = 0, left = lists; left.length > 0; index++) {
    left = left.filter(({ length }) => index < length);
    for (const list of left) items.push(list[index] as T);
  }
  return items;
}

/** Combines the simplest values of all parts, then varies one part at a time. */
function together(
  parts: readonly (TypeSamples | undefined)[],
  whole: (parts: readonly unknown[]) => unknown,
): TypeSamples | undefined {
  if (!parts.every((part) => part !== undefined)) return undefined;
  const plain = parts.map((part) => part.plain);
  const changed = (kind: 'named' | 'others', most: number) =>
    interleaveLists(parts.map((part, at) => part[kind].map((value) => ({ at, value }))))
      .slice(0, most)
      .map(({ at, value }) => whole(plain.with(at, value)));
  return { plain: whole(plain), named: changed('named', MAX_NAMED), others: changed('others', MAX_SAMPLES) };
}

/** `null` or `undefined` is the default only if the union has no other member. */
function unionSamples(members: readonly TypeSamples[], isRead: boolean): TypeSamples | undefined {
  const [first, ...rest] = members.toSorted((a, b) => Number(a.plain == null) - Number(b.plain == null));
  if (!first) return undefined;
  const absent = rest.filter(({ plain }) => plain == null).map(({ plain }) => plain);
  const present = rest.filter(({ plain }) => plain != null).map(({ plain }) => plain);
  const named = [...present, ...interleaveLists(members.map((each) => each.named))];
  const others = [...(isRead ? absent : []), ...interleaveLists(members.map((each) => each.others))];
  return { plain: first.plain, named: named.slice(0, MAX_NAMED), others: others.slice(0, MAX_SAMPLES) };
}

function listSamples(
  item: TypeSamples | undefined,
  isRead: boolean,
  whole: (items: readonly unknown[]) => unknown,
): TypeSamples {
  if (!item) return only(whole([]));
  const { plain, named, others } = item;
  const lengths = isRead ? [whole([]), whole([plain, named[0] ?? others[0] ?? plain])] : [];
  return {
    plain: whole([plain]),
    named: named.map((value) => whole([value])),
    others: [...lengths, ...others.map((value) => whole([value]))],
  };
}

function objectSamples(
  shape: TypeShape & { readonly kind: 'object' },
  read: FieldUsageLookup,
  path: readonly string[],
): TypeSamples | undefined {
  const keys = [...shape.fields.keys()];
  const fields = [...shape.fields].map(([key, { shape: field, optional }]): TypeSamples | undefined => {
    const inner = [...path, key];
    const samples = samplesOfType(field, read, inner);
    if (!optional) return samples;
    if (!samples) return only(undefined);
    return { ...samples, others: [...(read(inner) ? [undefined] : []), ...samples.others] };
  });
  const other = fields.length === 0 && shape.others ? samplesOfType(shape.others, read, [...path, '*']) : undefined;
  if (other) return together([other], ([value]) => ({ a: value }));
  return together(fields, (values) =>
    Object.fromEntries(keys.flatMap((key, index) => (values[index] === undefined ? [] : [[key, values[index]]]))),
  );
}

/** Replaces the placeholders for unknown types with the inferred values in `read`. */
export function fillUnknownParts(value: unknown, read?: unknown): unknown {
  if (value === OPEN) return read;
  if (Array.isArray(value))
    return value.map((item) => fillUnknownParts(item, Array.isArray(read) ? read[0] : undefined));
  if (isMap(value)) return new Map(fillUnknownParts([...value]) as [unknown, unknown][]);
  if (isSet(value)) return new Set(fillUnknownParts([...value]) as unknown[]);
  if (!isPlainObject(value)) return value;
  const parts = Object.entries(value).map(([key, part]) => [
    key,
    fillUnknownParts(part, (read as typeof value | undefined)?.[key as never]),
  ]);
  return Object.fromEntries(parts.filter(([, part]) => part !== undefined));
}
