import type { AnyActorScope, AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { actionsAndInvokesOf } from '../supported.ts';
import type { ContextKeeper } from './context-keeper.ts';
import type { InternalActor } from './internals.ts';

// Shows each new context to its keeper before the next action of the step can change it in place.

/** Holds the keeper in the system of a stored machine. */
export const KEEPER = Symbol('keeper');

/** Does nothing for an actor that is not stored. */
export function noteAssign(scope: AnyActorScope | undefined, before: object, context: object): void {
  const keeper: ContextKeeper | undefined = Object(scope?.system)[KEEPER];
  keeper?.assigned(scope?.self as unknown as InternalActor, before, context);
}

/** The private parts of XState's `assign` and `enqueueActions` (5.19 to 5.33). */
interface Assigning {
  readonly assignment?: unknown;
  /** Set for `enqueueActions`, whose `resolve` returns further actions. */
  readonly collect?: unknown;
  resolve(
    scope: AnyActorScope,
    snapshot: AnyMachineSnapshot,
    ...rest: unknown[]
  ): [AnyMachineSnapshot, unknown, (readonly unknown[])?];
}

const hooked = new WeakSet<object>();

/** Under `createActor`, the actions of the machine behave as before. */
export function hookAssigns(machine: AnyStateMachine): void {
  if (hooked.has(machine)) return;
  hooked.add(machine);
  actionsAndInvokesOf(machine).forEach(hookAction);
}

function hookAction(given: unknown): void {
  const action: Assigning = Object(given);
  const { resolve, assignment, collect } = action;
  if (!resolve || !(assignment || collect) || hooked.has(action) || Object.isFrozen(action)) return;
  hooked.add(action);
  action.resolve = (scope, snapshot, ...rest) => {
    const result = resolve(scope, snapshot, ...rest);
    if (assignment) noteAssign(scope, snapshot.context, result[0].context);
    else if (KEEPER in Object(scope?.system)) {
      noteAssign(scope, snapshot.context, snapshot.context);
      result[2]?.forEach(hookAction);
    }
    return result;
  };
}
