import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';

type Values = { readonly context: unknown; readonly event: unknown };
type Condition = (values: Values, params?: unknown) => unknown;

/** XState's `and`, `or` and `not` have `guards`, and `stateIn` has only `check`. */
interface BuiltInGuard {
  readonly guards?: readonly unknown[];
  readonly stateValue?: unknown;
  check(snapshot: unknown, values: Values, guard: object): boolean;
}

/** A part of a guard that is not composed of others. */
export interface GuardPart {
  /** Undefined for an inline function. */
  readonly name: string | undefined;
  readonly outcome: boolean;
  /** Evaluates it again. Undefined for `stateIn`. */
  readonly test?: (values: Values) => unknown;
}

/**
 * Evaluates a guard, and returns the parts that decide it: the false one of `and`, or all of a false `or`.
 * @throws If a part throws, or has no implementation.
 */
export function decidingPartsOf(
  guard: unknown,
  machine: AnyStateMachine,
  snapshot: AnyMachineSnapshot | undefined,
  values: Values,
): { readonly outcome: boolean; readonly parts: readonly GuardPart[] } {
  const { type = guard, params } = typeof guard === 'object' ? Object(guard) : {};
  const name = typeof type === 'string' ? type : undefined;
  const code: unknown = name === undefined ? guard : machine.implementations.guards[name];
  if (typeof code !== 'function') {
    if (code === undefined) throw new Error(`The guard ${name} has no implementation.`);
    return decidingPartsOf(code, machine, snapshot, values);
  }
  if (!('check' in code)) {
    const test = (given: Values) => (code as Condition)(given, typeof params === 'function' ? params(given) : params);
    const outcome = Boolean(test(values));
    return { outcome, parts: [{ name, outcome, test }] };
  }
  const builtIn = code as unknown as BuiltInGuard;
  if (!builtIn.guards) {
    const outcome = builtIn.check(snapshot, values, builtIn);
    return { outcome, parts: [{ name: name ?? `stateIn(${JSON.stringify(builtIn.stateValue)})`, outcome }] };
  }
  const asked: ReturnType<typeof decidingPartsOf>[] = [];
  const guards = builtIn.guards.map((each) => () => {
    const result = decidingPartsOf(each, machine, snapshot, values);
    asked.push(result);
    return result.outcome;
  });
  const outcome = builtIn.check({ machine }, values, { guards });
  return { outcome, parts: asked.flatMap((each) => (each.outcome === asked.at(-1)?.outcome ? each.parts : [])) };
}
