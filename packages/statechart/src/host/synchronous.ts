import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { SynodError } from '../errors.ts';
import { machineAndDescendants } from '../open/functions.ts';
import { actionsAndInvokesOf } from '../supported.ts';

const checked = new WeakSet<AnyStateMachine>();

const isAsync = (fn: unknown): boolean => Object(fn)[Symbol.toStringTag] === 'AsyncFunction';

/** A guard, and those within `and`, `or` and `not`. */
const withParts = (guard: unknown): unknown[] => [guard, ...(Object(guard).guards ?? []).flatMap(withParts)];

const guardsIn = ({ transitions, always = [], states }: AnyStateNode): unknown[] => [
  ...[...transitions.values(), always].flat().map(({ guard }) => guard),
  ...Object.values(states).flatMap(guardsIn),
];

/**
 * XState awaits neither a guard nor an `assign`, so a stored machine would store the wrong step.
 * @throws SynodError `MACHINE_ASYNC`.
 */
export function checkSynchronous(root: AnyStateMachine): void {
  if (checked.has(root)) return;
  for (const machine of machineAndDescendants(root)) {
    const guards = [...Object.values(machine.implementations.guards), ...guardsIn(machine.root)];
    if (guards.flatMap(withParts).some(isAsync)) throw asyncError(machine, 'A guard', 'it always passes');
    if (actionsAndInvokesOf(machine).some((action) => isAsync(Object(action).assignment)))
      throw asyncError(machine, 'An assign', 'its result is lost');
  }
  checked.add(root);
}

const asyncError = ({ id }: AnyStateMachine, subject: string, harm: string): SynodError =>
  new SynodError(
    'MACHINE_ASYNC',
    `${subject} of the machine "${id}" is an async function, so ${harm}; remove "async", or invoke a promise and use its output.`,
  );
