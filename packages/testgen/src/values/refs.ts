import { canonical, isObject, isPlain } from '@synod/protocol/internal/values';
import { ActorStandIn, isError, isMap, ParentStandIn, pathOf, unlessThrown } from '@synod/statechart/internal';
import type { AnyActorRef } from 'xstate';
import { mapFields } from './map-fields.ts';
import { entryOf, memoizeWeak } from './memoize.ts';
import { isStub } from './returns.ts';

type AnyFunction = (...args: never) => unknown;

const firstOf = new Map<string, AnyFunction>();

/**
 * Interns functions by name and source, so that closures recreated in each step, like `() => save(context.id)`,
 * compare equal.
 */
export const internFunction = memoizeWeak(
  (value: AnyFunction): AnyFunction =>
    isStub(value) ? value : entryOf(firstOf, `${value.name} ${String(value)}`, () => value),
);

/** Makes a value comparable: replaces actor references with their paths, and interns functions. */
export function withActorPaths(value: unknown): unknown {
  if (typeof value === 'function') return internFunction(value as AnyFunction);
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof ActorStandIn) return { actor: value.id };
  if (isActorRef(value)) return { actor: pathOf(value) };
  if (isPlain(value)) return mapFields(value, withActorPaths);
  if (!isMap(value)) return withInternedFunctions(value);
  const entries = [...value];
  const mapped = withActorPaths(entries) as typeof entries;
  return mapped === entries ? value : new Map(mapped);
}

/** Interns all functions nested in a class instance, such as an Observable, so that it can be compared by fields. */
export function withInternedFunctions(value: object): object {
  const copy = internedCopyOf(value, new Map());
  // A cycle in the copy would lead to the original.
  return copy === value || unlessThrown(() => canonical(copy)) === undefined ? value : copy;
}

function internedCopyOf(value: object, done: Map<object, object>): object {
  const known = done.get(value);
  if (known) return known;
  if ((!Array.isArray(value) && Symbol.iterator in value) || 'toJSON' in value || isError(value)) return value;
  done.set(value, value);
  const copy = mapFields(value, (part) =>
    typeof part === 'function'
      ? internFunction(part as AnyFunction)
      : isObject(part)
        ? internedCopyOf(part, done)
        : part,
  );
  if (copy === value) return value;
  done.set(value, copy);
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(value));
}

export const isActorRef = (value: object): value is AnyActorRef =>
  'sessionId' in value && 'getSnapshot' in value && 'send' in value && !(value instanceof ParentStandIn);
