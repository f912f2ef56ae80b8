import type { AnyMachineSnapshot } from 'xstate';
import { unlessPromise } from '../authoring/returned-promise.ts';
import { not } from '../base/xstate.ts';
import type { GuardCall, GuardExplainer } from './guards.ts';

type Check = (snapshot: AnyMachineSnapshot, args: GuardCall['args'], guard?: object) => boolean;
type Implementation = GuardCall['condition'] & { readonly check?: Check; readonly guards?: readonly unknown[] };

/** The result of a guard or of one of its conditions. */
export interface ConditionResult {
  /** The name or position of a condition. Empty for a whole guard. */
  readonly condition: string;
  readonly outcome: boolean;
  readonly threw: boolean;
  readonly call: ReturnType<GuardExplainer> | undefined;
}

interface Evaluation {
  readonly snapshot: AnyMachineSnapshot;
  readonly args: GuardCall['args'];
  readonly system: unknown;
  readonly explain: GuardExplainer | undefined;
  report(result: ConditionResult): void;
}

/** Returns a guard in the form of a built-in one, because only those receive the snapshot. */
export const builtInGuard = (check: Check): unknown => Object.assign(() => false, { check });

/** The name under which a machine implements a guard. Undefined for an inline guard. */
export const guardTypeOf = (guard: unknown): string | undefined =>
  typeof guard === 'function' ? undefined : typeof guard === 'string' ? guard : (guard as { type: string }).type;

/** Evaluates a guard with the same calls and errors as XState, and reports each condition and then the whole guard. */
export function evaluateLiveGuard(guard: unknown, evaluation: Evaluation, place = '', alias?: string): boolean {
  const { snapshot, system, explain, report } = evaluation;
  const args = { ...evaluation.args };
  const type = guardTypeOf(guard);
  const found = (type === undefined ? guard : snapshot.machine.implementations.guards[type]) as Implementation;
  // XState throws its own error for a guard that is not implemented.
  if (!found) return !(not(guard as never) as unknown as { check: Check }).check(snapshot, args, { guards: [guard] });
  if (typeof found !== 'function') return evaluateLiveGuard(found, evaluation, place, alias ?? type);
  const given = typeof guard === 'object' ? (guard as { params?: unknown }).params : undefined;
  const params: unknown = typeof given === 'function' ? given.call(guard, { ...args }) : given;
  const condition = place && ((alias ?? type ?? found.name) || place);
  if (found.check) {
    const guards = found.guards?.map((part, at) =>
      builtInGuard(() => evaluateLiveGuard(part, evaluation, place ? `${place}.${at}` : `${at}`)),
    );
    const outcome = Boolean(found.check(snapshot, args, guards ? { guards } : found));
    if (!guards || !place) report({ condition, outcome, threw: false, call: undefined });
    return outcome;
  }
  const call = explain?.({ condition: found, args, params });
  let outcome: boolean | undefined;
  try {
    outcome = Boolean(unlessPromise(call?.substitute ? call.substitute() : found(args, params), system, 'A guard'));
    return outcome;
  } finally {
    report({ condition, outcome: outcome ?? false, threw: outcome === undefined, call });
  }
}
