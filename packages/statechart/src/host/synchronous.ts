import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { machineAndDescendants } from '../open/functions.ts';
import { asyncError } from '../returned-promise.ts';

const checked = new WeakSet<AnyStateMachine>();

const isAsync = (fn: unknown): boolean => Object(fn)[Symbol.toStringTag] === 'AsyncFunction';

/** A guard, and those within `and`, `or` and `not`. */
const withParts = (guard: unknown): unknown[] => [guard, ...(Object(guard).guards ?? []).flatMap(withParts)];

const guardsIn = ({ transitions, always = [], states }: AnyStateNode): unknown[] => [
  ...[...transitions.values(), always].flat().map(({ guard }) => guard),
  ...Object.values(states).flatMap(guardsIn),
];

/**
 * Finds async guards before any step. A host does not see the results of the guards that XState evaluates at a start.
 * @throws SynodError `MACHINE_ASYNC`.
 */
export function checkSynchronous(root: AnyStateMachine): void {
  if (checked.has(root)) return;
  for (const machine of machineAndDescendants(root)) {
    const guards = [...Object.values(machine.implementations.guards), ...guardsIn(machine.root)];
    if (guards.flatMap(withParts).some(isAsync)) throw asyncError(`A guard of the machine "${machine.id}"`);
  }
  checked.add(root);
}
