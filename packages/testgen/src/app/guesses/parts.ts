// Says what is known about one part of an invented value: its type, and what the machine does with it.
import { isPlainObject } from '@synod/protocol/internal/values';
import { functionsOn, machineAndDescendants } from '@synod/statechart/internal';
import { EACH } from '../../interpreter/place.ts';
import { ownOf } from '../../interpreter/value.ts';
import { heldKeysOf } from '../../payloads/lookup.ts';
import { type TypeShape, UNKNOWN_SHAPE } from '../../payloads/types/shape.ts';
import { namedPartAt, namedPartsOf, type Part } from '../../payloads/vary.ts';
import { Reference } from '../../summary/reference.ts';
import { summaryOf } from '../../summary/summary.ts';
import { membersUsedBy } from '../../summary/used.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import { type AppState, actorsIn } from '../model/state.ts';

export const partsIn = (value: unknown): readonly Part[] => namedPartsOf(value, new Set());

/** Returns the part at a path, which may be an absent field of an object. */
export function partAt(value: unknown, path: string): Part | undefined {
  const dot = path.lastIndexOf('.');
  const [part, owner] = [path, path.slice(0, dot)].map((at) => namedPartAt(value, new Set(), at));
  const fields = owner?.value;
  if (part || !owner || !isPlainObject(fields)) return part;
  return { path, value: undefined, replace: (other) => owner.replace({ ...fields, [path.slice(dot + 1)]: other }) };
}

export function typesOf(shape: TypeShape | undefined, { path }: Part): readonly TypeShape[] {
  const membersOf = (each = UNKNOWN_SHAPE): readonly TypeShape[] => (each.kind === 'union' ? each.members : [each]);
  let shapes = membersOf(shape);
  for (const key of path.split('.').slice(1))
    shapes = shapes.flatMap((each) => {
      if (each.kind === 'object') return membersOf(each.fields.get(key)?.shape ?? each.others);
      return each.kind === 'list' ? membersOf(each.item) : [];
    });
  return shapes;
}

/** Whether a type names the value of a part, as `1 | 2 | 3` does. Such a value is no guess. */
export const isDeclared = (shape: TypeShape | undefined, part: Part): boolean =>
  typesOf(shape, part).some((each) => each.kind === 'literal' && each.value != null);

/** Whether a part is a member of a declared union, or a declared boolean, and cannot be any text instead. */
export function isListed(shape: TypeShape | undefined, part: Part): boolean {
  const kinds = typesOf(shape, part).map(({ kind }) => kind);
  return part.value != null && (isDeclared(shape, part) || (kinds.includes('boolean') && !kinds.includes('string')));
}

export const isUntyped = (shape: TypeShape | undefined, part: Part): boolean =>
  typesOf(shape, part).every(({ kind }) => kind === 'unknown');

/** Returns a value for an untyped part, which has each field that the app's code names. */
export const withUsedFields = ({ rootsAndSpawned }: App): object =>
  Object.fromEntries(rootsAndSpawned.flatMap((each) => [...membersUsedBy(each)]).map((key) => [key, {}]));

/** Whether a part has no type, or may be any text. */
export const isOpen = (shape: TypeShape | undefined, part: Part): boolean =>
  typeof part.value === 'string' ? !isDeclared(shape, part) : isUntyped(shape, part);

/** Returns what may identify an item in a state: the keys that its contexts hold, and the ids of its children. */
export const keysIn = memoizeWeak((state: AppState): ReadonlySet<unknown> => {
  const actors = actorsIn(state);
  const ids = actors.slice(1).map(({ ref }) => ref.id);
  return new Set([...actors.flatMap(({ snapshot }) => [...heldKeysOf(snapshot.context)]), ...ids]);
});

/** Whether a state has a part's value where an event searches for it, or as any key if the code shows no such place. */
export function hasKey(app: App, state: AppState, type: string | undefined, part: Part): boolean {
  if (!keysIn(state).has(part.value)) return false;
  const { comparedWith } = usesOf(app, type, part);
  const isIn = (context: unknown) => comparedWith.some((each) => each.resolve([{ context }]).includes(part.value));
  return !comparedWith.some(isItemOfContext) || actorsIn(state).some(({ snapshot }) => isIn(snapshot.context));
}

const isItemOfContext = (form: unknown): boolean =>
  form instanceof Reference && form.path[1] === 'context' && form.path.includes(EACH);

/** Selects the parts of an event that may choose the item of a collection which the event assigns to a field. */
export function itemKeysOf(app: App, type: string, field: readonly string[], parts: readonly Part[]): readonly Part[] {
  const reads = app.rootsAndSpawned
    .flatMap(machineAndDescendants)
    .flatMap((machine) => functionsOn(machine, type))
    .filter((each) => each.action === 'xstate.assign' && (each.field ?? field[0]) === field[0])
    .flatMap((each) => {
      const { result, reads } = summaryOf(each.fn);
      const assigned = field.slice(each.field === undefined ? 0 : 1).reduce((value, key) => ownOf(value, key), result);
      return [...assigned.forms].some(isItemOfContext) ? [...reads.keys()].map(({ name }) => name) : [];
    });
  const read = parts.filter(({ path }) => reads.includes(`0.event${path}`) || reads.includes(`1${path}`));
  const compared = read.filter((part) => usesOf(app, type, part).comparedWith.length > 0);
  return compared.length > 0 ? compared : read;
}

/** Says whether an event's guards check the range of a part, and with which parts of the context it is compared. */
export function usesOf(app: App, type: string | undefined, { path }: Part) {
  const isPart = (form: unknown) => form instanceof Reference && [`0.event${path}`, `1${path}`].includes(form.name);
  const comparisons = app.rootsAndSpawned
    .flatMap(machineAndDescendants)
    .flatMap((machine) => (type === undefined ? [] : functionsOn(machine, type)))
    .flatMap(({ fn, role }) => summaryOf(fn).comparisons.map(([a, b, isOrdered]) => ({ a, b, isOrdered, role })))
    .filter(({ a }) => [...a.forms].some(isPart));
  const others = comparisons.flatMap(({ b, isOrdered }) => (isOrdered ? [] : [...b.forms]));
  return {
    checksRange: comparisons.some(({ isOrdered, role }) => isOrdered && role === 'guard'),
    comparedWith: others.filter((form) => form instanceof Reference).filter(({ path }) => path[1] === 'context'),
  };
}
