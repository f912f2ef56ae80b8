import { isObject, isPlainObject } from '@synod/protocol/internal';
import { ActorStandIn, pathOf } from '@synod/statechart/internal';
import type { AnyActorRef } from 'xstate';
import { isStub } from './returns.ts';

type AnyFunction = (...args: never) => unknown;

const firstOf = new Map<string, AnyFunction>();
const known = new WeakMap<AnyFunction, AnyFunction>();

/** Interns functions by name and source, so that closures recreated in each step, like `() => save(context.id)`, compare equal. */
export function internFunction(value: AnyFunction): AnyFunction {
  if (isStub(value)) return value;
  let first = known.get(value);
  if (first) return first;
  const text = `${value.name} ${String(value)}`;
  first = firstOf.get(text) ?? value;
  firstOf.set(text, first);
  known.set(value, first);
  return first;
}

/** Makes a value comparable: replaces actor references with their paths, and interns functions. */
export function withActorPaths(value: unknown): unknown {
  if (typeof value === 'function') return internFunction(value as AnyFunction);
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof ActorStandIn) return { actor: value.id };
  if (isActorRef(value)) return { actor: pathOf(value) };
  if (Array.isArray(value)) {
    const items = value.map(withActorPaths);
    return items.every((item, at) => item === value[at]) ? value : items;
  }
  if (value instanceof Map) {
    const pairs = [...value].map(([key, item]) => [withActorPaths(key), withActorPaths(item)] as const);
    return [...value].every(([key, item], at) => key === pairs[at]?.[0] && item === pairs[at]?.[1])
      ? value
      : new Map(pairs);
  }
  if (!isPlainObject(value)) return withInternedFunctions(value);
  const entries = Object.entries(value);
  const mapped = entries.map(([key, item]) => [key, withActorPaths(item)] as const);
  return entries.every(([, item], at) => item === mapped[at]?.[1]) ? value : Object.fromEntries(mapped);
}

/** Interns all functions nested in a class instance, such as an Observable, so that it can be compared by its fields. */
export function withInternedFunctions(value: object, done = new Map<object, object>()): object {
  const known = done.get(value);
  if (known) return known;
  const isList = Array.isArray(value);
  if ((!isList && Symbol.iterator in value) || 'toJSON' in value || value instanceof Error) return value;
  done.set(value, value);
  const changed = Object.entries(value).flatMap(([key, part]) => {
    const same =
      typeof part === 'function' ? internFunction(part) : isObject(part) ? withInternedFunctions(part, done) : part;
    return Object.is(same, part) ? [] : [[key, same]];
  });
  if (changed.length === 0) return value;
  const copy: object = Object.assign(isList ? [] : {}, value, Object.fromEntries(changed));
  done.set(value, copy);
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(value));
}

export const isActorRef = (value: object): value is AnyActorRef =>
  'sessionId' in value && 'getSnapshot' in value && 'send' in value;
