import { isPlain } from '@synod/protocol/internal/values';
import { valueText } from '../values/cycles.ts';
import { anything } from '../values/instance.ts';
import type { ValueInterner } from '../values/interner.ts';
import { maskedContexts } from './masked.ts';
import type { LazySubjectStep } from './world.ts';

/**
 * Returns whether two results of a step differ only in individual strings and numbers in contexts, such as ids from a
 * module's counter. If so, masks these values with `anything`.
 */
export function maskNondeterminism(one: LazySubjectStep, other: LazySubjectStep, values: ValueInterner): boolean {
  if (valueText(besideContexts(one)) !== valueText(besideContexts(other))) return false;
  const others = [...other.world.open.actors.values()];
  const common = [...one.world.open.actors.values()].map(({ snapshot: { context } }, at) => ({
    context,
    settled: commonOf(context, others[at]?.snapshot.context, values, maskPrimitive),
  }));
  const changed = commonOf(one.seen.context, other.seen.context, values, maskPrimitive);
  if (changed === DIFFERENT || common.some((each) => each.settled === DIFFERENT)) return false;
  for (const each of common)
    if (each.settled !== each.context) maskedContexts.set(each.context as object, each.settled);
  one.settle(changed as typeof one.seen.context);
  return true;
}

export const besideContexts = ({ world, transitions, guards, seen }: LazySubjectStep): unknown => [
  { ...seen, context: undefined },
  [...world.open.actors.values()].map(({ path, started, snapshot: { status, value } }) => [
    path,
    started,
    status,
    value,
  ]),
  world.timers,
  transitions,
  guards,
];

export const DIFFERENT = Symbol('different');

/** The fields and the indices that lead to a part of a value. */
export type ValuePath = readonly (string | number)[];

/** Returns a replacement for two parts that differ, or `DIFFERENT`. */
type Mask = (a: unknown, b: unknown, path: ValuePath) => unknown;

const maskPrimitive: Mask = (a, b) =>
  typeof a === typeof b && (typeof a === 'string' || typeof a === 'number') ? anything : DIFFERENT;

/** Returns `a` with a mask wherever `b` differs, or `DIFFERENT` if some difference cannot be masked. */
export function commonOf(a: unknown, b: unknown, values: ValueInterner, mask: Mask, path: ValuePath = []): unknown {
  if (values.of(a) === values.of(b)) return a;
  if (!isPlain(a) || !isPlain(b)) return mask(a, b, path);
  const keys = Object.keys(a);
  const isList = Array.isArray(a);
  if (isList !== Array.isArray(b) || keys.length !== Object.keys(b).length || !keys.every((key) => key in b))
    return DIFFERENT;
  const partAt = (key: string) => commonOf(a[key], b[key], values, mask, [...path, isList ? Number(key) : key]);
  const parts = keys.map((key) => [key, partAt(key)] as const);
  if (parts.some(([, part]) => part === DIFFERENT)) return DIFFERENT;
  return isList ? parts.map(([, part]) => part) : Object.fromEntries(parts);
}
