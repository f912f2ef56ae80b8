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
    settled: commonOf(context, others[at]?.snapshot.context, values),
  }));
  const changed = commonOf(one.seen.context, other.seen.context, values);
  if (changed === DIFFERENT || common.some((each) => each.settled === DIFFERENT)) return false;
  for (const each of common)
    if (each.settled !== each.context) maskedContexts.set(each.context as object, each.settled);
  one.settle(changed as typeof one.seen.context);
  return true;
}

const besideContexts = ({ world, transitions, guards, seen }: LazySubjectStep): unknown => [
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

const DIFFERENT = Symbol('different');

/**
 * Returns `a` with `anything` wherever `b` has a different string or number,
 * or `DIFFERENT` if they differ in any other way.
 */
function commonOf(a: unknown, b: unknown, values: ValueInterner): unknown {
  if (values.of(a) === values.of(b)) return a;
  if (typeof a !== typeof b) return DIFFERENT;
  if (typeof a === 'string' || typeof a === 'number') return anything;
  if (!isPlain(a) || !isPlain(b) || Array.isArray(a) !== Array.isArray(b)) return DIFFERENT;
  const keys = Object.keys(a);
  if (keys.length !== Object.keys(b).length || !keys.every((key) => key in b)) return DIFFERENT;
  const parts = keys.map((key) => [key, commonOf(a[key], b[key], values)] as const);
  if (parts.some(([, part]) => part === DIFFERENT)) return DIFFERENT;
  return Array.isArray(a) ? parts.map(([, part]) => part) : Object.fromEntries(parts);
}
