import type { AnyStateMachine } from 'xstate';
import { isDate } from '../dates.ts';
import { SynodError, unlessThrown } from '../errors.ts';
import { isMap } from '../realms.ts';
import { without } from './context-parts.ts';
import { hasFieldAt, initialContextOf, isSpreadName, pathOfName } from './initial-fields.ts';
import { isRequiredInput } from './input-fields.ts';
import { withInitialValues } from './new-fields.ts';
import { isActor } from './storable.ts';

// A restore cannot fill in each new field. The machine may expect that, but not if it then computes NaN from it.

/** Counts each NaN and each invalid date in a value. */
export function countNaN(value: unknown, seen = new Set<object>()): number {
  if (typeof value !== 'object' || value === null) return Number(Number.isNaN(value));
  if (isDate(value)) return Number(Number.isNaN(+value));
  if (seen.has(value) || ArrayBuffer.isView(value) || isActor(value)) return 0;
  seen.add(value);
  let count = 0;
  for (const part of isMap(value) ? value.values() : Object.values(value)) count += countNaN(part, seen);
  return count;
}

/**
 * Checks the `change` of an `assign`. `computeWith` repeats that with another context, to see where a NaN comes from.
 * @throws SynodError `VALUE_NOT_A_NUMBER` if it comes from an initial field that the context lacks.
 */
export function checkComputed(
  machine: AnyStateMachine,
  context: object,
  change: unknown,
  computeWith: (context: unknown) => unknown,
): void {
  if (typeof machine.config.context !== 'function') return;
  const lacking = initialContextOf(machine).names.filter((name) => hasFieldAt(context, pathOfName(name)) === false);
  if (lacking.length === 0) return;
  const old = Object.keys(Object(change)).map((key) => Reflect.get(context, key));
  const count = countNaN(change);
  if (count === 0 || count <= countNaN(old)) return;
  const missing = lacking
    .filter((name) => !isSpreadName(name) || isRequiredInput(machine, pathOfName(name), context))
    .map(pathOfName);
  // Arithmetic takes null as 0, while `??` treats it like a missing field.
  const values = new Map(missing.map((field) => [field, null]));
  const whole = () => countNaN(computeWith(withInitialValues(machine, without(context, []), values)));
  if (missing.length > 0 && (unlessThrown(whole) ?? count) < count)
    throw new SynodError(
      'VALUE_NOT_A_NUMBER',
      `An assign of the machine "${machine.id}" gives NaN or an invalid date, because the stored context lacks ${missing.map((field) => `"${field}"`).join(' or ')}; set that in "context" of a migration.`,
    );
}
