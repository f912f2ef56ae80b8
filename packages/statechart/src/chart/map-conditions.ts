import type { AnyStateMachine } from 'xstate';

/** A function that is a guard, or one condition of a composed guard. */
export type GuardCondition = (args: unknown, params?: unknown) => unknown;

/**
 * Returns a guard whose conditions are replaced by `map`, in document order.
 * Parts without a replacement keep their names.
 */
export function mapGuardConditions(
  machine: AnyStateMachine,
  guard: unknown,
  map: (condition: GuardCondition) => GuardCondition,
): unknown {
  if (guard === undefined || guard === null) return guard;
  if (typeof guard === 'function') {
    if (!('check' in guard)) return map(guard as GuardCondition);
    const { guards = [] } = guard as { readonly guards?: readonly unknown[] };
    const mapped = guards.map((each) => mapGuardConditions(machine, each, map));
    return mapped.every((each, at) => each === guards[at])
      ? guard
      : Object.assign(() => false, guard, { guards: mapped });
  }
  const { type, params } = (typeof guard === 'string' ? { type: guard } : guard) as { type: string; params?: unknown };
  const implementation: unknown = machine.implementations.guards[type];
  const mapped = mapGuardConditions(machine, implementation, map) as GuardCondition;
  if (mapped === implementation) return guard;
  if (params === undefined || 'check' in mapped) return mapped;
  return (args: unknown) => mapped(args, typeof params === 'function' ? params(args) : params);
}
