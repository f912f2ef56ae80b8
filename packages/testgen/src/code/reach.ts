import { isPlainObject } from '@synod/protocol/internal';
import type { AnyActorRef } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';
import { isActorRef } from '../values/refs.ts';
import { type ArgumentPath, argumentUsesOf } from './argument-uses.ts';

/** Methods and getters that neither send nor return an actor. */
const READERS = new Set('matches can hasTag getPersistedSnapshot subscribe on size has includes'.split(' '));

const isReference = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isSystem = (value: object): value is AnyActorRef['system'] =>
  'get' in value && 'inspect' in value && 'getSnapshot' in value;
const isActorOrSystem = (value: object): boolean => isActorRef(value) || isSystem(value);

/** Whether a function could send to an actor that these arguments lead to. Neither the function nor any getter is run. */
export function canReachActor(fn: (...args: never[]) => unknown, args: readonly unknown[]): boolean {
  // A mock of Vitest or Jest passes its arguments only to its implementation.
  const code = Object.hasOwn(fn, 'getMockImplementation') ? Object(fn).getMockImplementation() : fn;
  return code !== undefined && argumentUsesOf(code).some((path) => leadsToActor(args, path));
}

function leadsToActor(value: unknown, path: ArgumentPath): boolean {
  if (!isReference(value)) return false;
  if (path.length === 0) return holdsActor(value);
  const [key, ...rest] = path;
  if (key === undefined) return isActorOrSystem(value) || partsOf(value).some((part) => leadsToActor(part, rest));
  if (key === 'getSnapshot' && isActorRef(value))
    return rest[0] === 'children' || leadsToActor(currentDataOf(value), rest);
  if (key === 'get' && isSystem(value)) return rest[1] !== 'getSnapshot' || rest[2] === 'children';
  const field = Object.getOwnPropertyDescriptor(value, key);
  if (field && 'value' in field && typeof field.value !== 'function') return leadsToActor(field.value, rest);
  if (!(key in value) || READERS.has(key)) return false;
  const usesOwner = !isPlainObject(value) || /\bthis\b/.test(String(field?.value ?? field?.get));
  return isActorOrSystem(value) || (usesOwner && holdsActor(value));
}

function currentDataOf(actor: AnyActorRef): object | undefined {
  try {
    const { context, children } = actor.getSnapshot();
    return { context, children };
  } catch {
    // An actor has no snapshot while it is created, or between steps.
    return undefined;
  }
}

function partsOf(value: object): readonly unknown[] {
  if (value instanceof Map || value instanceof Set) return [...value];
  if (ArrayBuffer.isView(value)) return [];
  return Object.values(Object.getOwnPropertyDescriptors(value)).map((field) => field.value);
}

const holdsActor = memoizeWeak((root: object): boolean => {
  const found = new Set([root]);
  for (const value of found) {
    if (isActorOrSystem(value)) return true;
    for (const part of partsOf(value)) if (isReference(part)) found.add(part);
  }
  return false;
});
