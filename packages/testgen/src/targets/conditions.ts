import { guardConditions, invocationsOf, isMachine, type TransitionRef } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import type { ActorPath } from '../steps/test-case.ts';

/** Returns the conditions of each composed guard of the machine at `path`, or none if no machine is invoked there. */
export function guardConditionsAt(
  machine: AnyStateMachine,
  path: ActorPath,
): ReadonlyMap<TransitionRef, readonly string[]> {
  const at = machineAt(machine, path);
  return at ? guardConditions(at) : new Map();
}

function machineAt(machine: AnyStateMachine, path: ActorPath): AnyStateMachine | undefined {
  if (path === '') return machine;
  // The id of an actor may hold a slash.
  const child = invocationsOf(machine).find(({ id }) => path === id || path.startsWith(`${id}/`));
  return child && isMachine(child.logic) ? machineAt(child.logic, path.slice(child.id.length + 1)) : undefined;
}
