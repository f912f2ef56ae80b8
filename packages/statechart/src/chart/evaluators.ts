import type { AnyStateMachine } from 'xstate';
import { functionsOf, functionsOn } from './functions.ts';

/** Evaluates one guard or assignment in isolation. Errors are not caught. */
export interface MachineEvaluator {
  (context: unknown, event: unknown): unknown;
  /** The context field to which the result is assigned. */
  readonly field?: string;
}

/**
 * Returns evaluators for the guard conditions or the assignments that may receive an event of `type`, in document
 * order. Without `type`, it includes all events.
 */
export function evaluatorsOn(
  machine: AnyStateMachine,
  type: string | undefined,
  of: 'guard' | 'assign',
): readonly MachineEvaluator[] {
  const functions = type === undefined ? functionsOf(machine) : functionsOn(machine, type);
  return functions
    .filter(({ role }) => role === of)
    .map(({ fn, params, field }): MachineEvaluator => {
      const ask = fn as unknown as (args: unknown, params: unknown) => unknown;
      const paramsOf = params as (args: unknown) => unknown;
      const asking = (context: unknown, event: unknown) =>
        ask({ context, event }, typeof params === 'function' ? paramsOf({ context, event }) : params);
      return field === undefined ? asking : Object.assign(asking, { field });
    });
}
