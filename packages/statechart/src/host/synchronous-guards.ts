import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine, AnyStateNode, EventObject } from 'xstate';
import { hasGuardListener } from '../open/guard-hooks.ts';
import { KEEPER, synchronous } from '../returned-promise.ts';

// A guard that returns a promise would always pass. Compiled and traced steps check the results of guards themselves.

type Guard = (...args: unknown[]) => unknown;

/** The field in which XState finds one of the app's guards, and a function that checks its result. */
interface GuardSlot {
  readonly holder: object;
  readonly key: string;
  readonly guard: Guard;
  readonly checking: Guard;
}

function checkingFor(guard: Guard): Guard {
  const checking: Guard = (args, params) => synchronous(guard(args, params), 'A guard');
  // The outcome of a refused event names its guards.
  return Object.defineProperty(checking, 'name', { value: guard.name });
}

/** The guards under the given keys, and those within `and`, `or` and `not`. */
const slotsIn = (holder: object, keys = Object.keys(holder)): GuardSlot[] =>
  keys.flatMap((key) => {
    const guard = Reflect.get(holder, key);
    if (typeof guard !== 'function') return [];
    return 'check' in guard ? slotsIn(guard.guards ?? []) : { holder, key, guard, checking: checkingFor(guard) };
  });

const slotsBelow = ({ transitions, always = [], states }: AnyStateNode): GuardSlot[] => [
  ...[...transitions.values(), always].flat().flatMap((transition) => slotsIn(transition, ['guard'])),
  ...Object.values(states).flatMap(slotsBelow),
];

const known = new WeakMap<AnyStateMachine, readonly GuardSlot[]>();

function slotsOf(machine: AnyStateMachine): readonly GuardSlot[] {
  let slots = known.get(machine);
  if (!slots) {
    slots = [...slotsIn(machine.implementations.guards), ...slotsBelow(machine.root)];
    known.set(machine, slots);
  }
  return slots;
}

/** The guards are replaced only during `step`, because tools read their code, and `createActor` runs them too. */
function withChecked<T>(all: readonly GuardSlot[], step: () => T): T {
  const slots = all.filter(({ holder, key, guard }) => Reflect.get(holder, key) === guard);
  for (const { holder, key, checking } of slots) Reflect.set(holder, key, checking);
  try {
    return step();
  } finally {
    for (const { holder, key, guard } of slots) Reflect.set(holder, key, guard);
  }
}

export const withCheckedGuards = <T>(machine: AnyStateMachine, step: () => T): T => withChecked(slotsOf(machine), step);

/** Evaluates a guard with the `check` of `enqueueActions`. */
export function checkGuard(machine: AnyStateMachine, check: Guard, guard: unknown): unknown {
  const isPlain = typeof guard === 'function' && !('check' in guard);
  const slots = isPlain ? [] : [...slotsOf(machine), ...slotsIn(Object(guard).guards ?? [])];
  return withChecked(slots, () => synchronous(check(guard), 'A guard'));
}

const hooked = new WeakSet<AnyStateMachine>();

/** Checks the guards in the steps that XState takes for the stored actors of a machine. */
export function hookGuards(machine: AnyStateMachine): void {
  if (hooked.has(machine)) return;
  hooked.add(machine);
  if (slotsOf(machine).length === 0) return;
  const interpret = machine.transition;
  function transition(snapshot: AnyMachineSnapshot, event: EventObject, scope: AnyActorScope): AnyMachineSnapshot {
    const step = () => interpret.call(machine, snapshot, event, scope);
    const isChecked = KEEPER in Object(scope?.system) && !hasGuardListener(machine, scope.self);
    return isChecked ? withCheckedGuards(machine, step) : step();
  }
  Reflect.defineProperty(machine, 'transition', { value: transition, writable: true, configurable: true });
}
