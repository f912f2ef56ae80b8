import type { AnyStateMachine } from 'xstate';
import { SynodError } from '../errors.ts';
import { isInEachContext } from './constant-fields.ts';
import { numbersIn } from './fit-numbers.ts';
import { initialContextOf } from './initial-fields.ts';
import type { ContextFactory } from './placeholder.ts';

// A restore cannot fill in each new field. The machine may expect that, but not if it then computes NaN.

const countNaN = (values: object): number => [...numbersIn(values).values()].filter(Number.isNaN).length;

/** @throws SynodError `VALUE_NOT_A_NUMBER` if `change` adds NaN to a context that lacks a field of each new one. */
export function checkComputed(machine: AnyStateMachine, before: object, change: object | null | undefined): void {
  const factory = machine.config.context;
  if (typeof factory !== 'function' || !change) return;
  const { keys } = initialContextOf(machine);
  const isMissing = (key: string) => !(key in before);
  if (!keys.some(isMissing)) return;
  if (countNaN(change) <= countNaN(Object.keys(change).map((key) => Reflect.get(before, key)))) return;
  const missing = keys.find((key) => isMissing(key) && isInEachContext(factory as ContextFactory, key));
  if (missing !== undefined)
    throw new SynodError(
      'VALUE_NOT_A_NUMBER',
      `An assign of the machine "${machine.id}" gives NaN or an invalid date, and the stored context lacks the field "${missing}"; set that field in "context" of a migration.`,
    );
}
