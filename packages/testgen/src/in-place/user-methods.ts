import { isObject } from '@synod/protocol/internal/values';
import { type Callable, isCallable, isNative } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { methodOf } from '../summary/own-methods.ts';
import { isActorOrSystem, partsOf, type Reference } from '../summary/reference.ts';
import { methodSummaryOf, staysInProgram, summaryOf } from '../summary/summary.ts';
import type { RecordedCall } from '../summary/usage.ts';
import { isErrorClass } from '../summary/used.ts';
import { isStub } from '../values/returns.ts';

const isUserCode = (value: unknown): value is Callable => isCallable(value) && !isNative(value) && !isStub(value);

const isClass = (value: unknown): boolean => isCallable(value) && /^class\b/.test(String(value));

/** Lists a value and its prototypes, whose methods `super` can call. */
const withPrototypes = (value: unknown): readonly unknown[] =>
  isObject(value) ? [value, ...withPrototypes(Object.getPrototypeOf(value))] : [value];

const methodsOf = (owners: readonly unknown[], { key }: Reference): readonly Callable[] =>
  owners.map((owner) => !isActorOrSystem(owner) && tryReadProperty(owner, String(key))).filter(isUserCode);

function accessorsOf(owners: readonly unknown[], field: Reference, kind: 'get' | 'set'): readonly Callable[] {
  return owners.flatMap((owner) => {
    const isBuiltIn = Array.isArray(owner) || owner === Object.prototype || owner === Function.prototype;
    if (isBuiltIn || !(isObject(owner) || isCallable(owner))) return [];
    const keys = typeof field.key === 'string' ? [field.key] : Reflect.ownKeys(owner);
    const own = keys.map((key): unknown => Object.getOwnPropertyDescriptor(owner, key)?.[kind]).filter(isUserCode);
    return [...own, ...accessorsOf([Object.getPrototypeOf(owner)], field, kind)];
  });
}

/**
 * Whether the user's methods and setters that an action calls only change their objects. In a test, they may also
 * construct classes, use `super` and change outer variables, because its expectations include what they change.
 */
export function callsOnlyHarmlessMethods(action: Callable, args: readonly unknown[], isTest: boolean): boolean {
  const { calls, changes, reads } = summaryOf(action);
  const ownersOf = ({ parent }: Reference) => parent?.resolve(args) ?? [];
  const isRead = (call: RecordedCall) =>
    call.kind === 'method' ||
    (call.callee && ownersOf(call.callee).every((each) => each == null || methodOf(each, call)));
  if (!calls.every(isRead)) return false;
  const entries = [
    ...calls.flatMap(({ callee }) => callee ?? []).filter((each) => methodsOf(ownersOf(each), each).length > 0),
    ...[...changes.keys()].filter((each) => accessorsOf(ownersOf(each), each, 'set').length > 0),
  ];
  if (entries.length === 0) return true;
  const fields = [...reads.keys()].filter(({ name }) => !/^0(\.context)?$/.test(name));
  const given = [...fields, ...calls.flatMap(({ passed }) => passed)].flatMap((each) => each.resolve(args));
  return areHarmless(action, [], new Set([...entries.flatMap(ownersOf), ...given]), isTest);
}

/** Any value in reach may be the receiver of any call, because methods pass values on and return them. */
function areHarmless(action: Callable, methods: readonly Callable[], reach: Set<unknown>, isTest: boolean): boolean {
  const summaries = methods.map(methodSummaryOf);
  for (const read of summaries.flatMap(({ reads }) => [...reads.keys()]))
    if (read.origin === 'outer') for (const value of read.resolve()) reach.add(value);
  for (const value of reach) {
    if (value instanceof WeakMap || process.getBuiltinModule?.('node:util').types.isProxy(value)) return false;
    const parts = isObject(value) && !isActorOrSystem(value) ? partsOf(value) : [];
    for (const part of isCallable(value) ? Object.values(value) : parts) reach.add(part);
  }
  const owners = [...reach].flatMap((each) => (isActorOrSystem(each) ? [each] : withPrototypes(each)));
  const found = [summaryOf(action), ...summaries].flatMap(({ calls, changes, reads }) => [
    ...calls.flatMap(({ callee }) => (callee ? methodsOf(owners, callee) : [])),
    ...[...changes.keys()].flatMap((each) => accessorsOf(owners, each, 'set')),
    ...[...reads.keys()].flatMap((each) => accessorsOf(owners, each, 'get')),
  ]);
  const isCovered = ({ kind, callee, fn }: RecordedCall) => {
    if (kind !== 'foreign') return false;
    if (!callee) return isTest && /\bsuper\./.test(String(fn));
    if (callee.path[0] === 'this') return methodsOf(owners, callee).length > 0;
    return callee
      .resolve()
      .some((type) => isErrorClass(type) || (isTest && callee.origin === 'outer' && isClass(type)));
  };
  for (const summary of summaries) {
    const calls = summary.calls.filter((call) => !isCovered(call));
    const changesOuter = !isTest && [...summary.changes.keys()].some(({ origin }) => origin !== 'argument');
    if (changesOuter || !staysInProgram({ ...summary, calls })) return false;
  }
  const all = [...new Set([...methods, ...found])];
  return all.length === methods.length || areHarmless(action, all, reach, isTest);
}
