import type { AnyStateMachine } from 'xstate';
import { isDate } from '../dates.ts';
import { SynodError, unlessThrown } from '../errors.ts';
import { isMap } from '../realms.ts';
import { actionsAndInvokesOf } from '../supported.ts';
import { without } from './context-parts.ts';
import { hasFieldAt, isSpreadName, pathOfName } from './initial-fields.ts';
import { isRequiredInput } from './input-fields.ts';
import { withInitialValues } from './new-fields.ts';
import { initialContextFor } from './own-fields.ts';
import { isActor } from './storable.ts';

// A restore cannot fill in each new field. The machine may expect that, but not if it then computes NaN from it.

/** Counts each NaN and each invalid date in a value. */
function countNaN(value: unknown, seen = new Set<object>()): number {
  if (typeof value !== 'object' || value === null) return Number(Number.isNaN(value));
  if (isDate(value)) return Number(Number.isNaN(+value));
  if (seen.has(value) || ArrayBuffer.isView(value) || isActor(value)) return 0;
  seen.add(value);
  let count = 0;
  for (const part of isMap(value) ? value.values() : Object.values(value)) count += countNaN(part, seen);
  return count;
}

const lackingIn = (machine: AnyStateMachine, context: object): readonly string[] =>
  typeof machine.config.context === 'function'
    ? initialContextFor(machine, context).names.filter((name) => hasFieldAt(context, pathOfName(name)) === false)
    : [];

export const lacksFields = (machine: AnyStateMachine, context: object): boolean =>
  lackingIn(machine, context).length > 0;

type Compute = (context: unknown) => unknown;

/** @throws SynodError `VALUE_NOT_A_NUMBER` if `compute` gives fewer than `count` NaNs with the `lacking` fields. */
function checkCause(
  machine: AnyStateMachine,
  context: object,
  lacking: readonly string[],
  count: number,
  compute: Compute,
): void {
  const missing = lacking
    .filter((name) => !isSpreadName(name) || isRequiredInput(machine, pathOfName(name), context))
    .map(pathOfName);
  // Arithmetic takes null as 0, while `??` treats it like a missing field.
  const values = new Map(missing.map((field) => [field, null]));
  const whole = () => countNaN(compute(withInitialValues(machine, without(context, []), values)));
  if (missing.length > 0 && (unlessThrown(whole) ?? count) < count)
    throw new SynodError(
      'VALUE_NOT_A_NUMBER',
      `The machine "${machine.id}" computes NaN or an invalid date, because the stored context lacks ${missing.map((field) => `"${field}"`).join(' or ')}; set that in "context" of a migration.`,
    );
}

/**
 * Checks the `change` of an `assign`. `compute` repeats that with another context, to see where a NaN comes from.
 * @throws SynodError `VALUE_NOT_A_NUMBER` if it comes from an initial field that the context lacks.
 */
export function checkComputed(machine: AnyStateMachine, context: object, change: unknown, compute: Compute): void {
  const lacking = lackingIn(machine, context);
  if (lacking.length === 0) return;
  const old = Object.keys(Object(change)).map((key) => Reflect.get(context, key));
  const count = countNaN(change);
  if (count > 0 && count > countNaN(old)) checkCause(machine, context, lacking, count, compute);
}

/** The fields of a value, each with its number of NaNs. */
const outlineOf = (value: unknown): string =>
  JSON.stringify([countNaN(value), Object.entries(Object(value)).map(([key, part]) => [key, countNaN(part)])]);

/**
 * As `checkComputed`, for the `params` of an action, the `input` of a child, a sent event, or the `output`.
 * XState does not tell which function has made the value, so this repeats each one that gives the same outline.
 */
export function checkPassed(machine: AnyStateMachine, args: { readonly context: object }, value: unknown): void {
  const lacking = value === undefined ? [] : lackingIn(machine, args.context);
  const count = lacking.length > 0 ? countNaN(value) : 0;
  if (count === 0) return;
  const parts = actionsAndInvokesOf(machine)
    .map(Object)
    .flatMap(({ params, input, event }) => [params, input, event]);
  for (const make of [...parts, machine.root.output].filter((each) => typeof each === 'function')) {
    const compute: Compute = (context) => make({ ...args, context });
    if (unlessThrown(() => outlineOf(compute(without(args.context, [])))) === outlineOf(value))
      checkCause(machine, args.context, lacking, count, compute);
  }
}
