import type {
  ActionFunction,
  AssignArgs,
  EventObject,
  MachineContext,
  ParameterizedObject,
  ProvidedActor,
} from 'xstate';
import { isPromise } from '../base/realms.ts';
import { assign } from '../base/xstate.ts';

/**
 * Runs an action that changes the context in place as an `assign`, so that the change is stored with its step:
 * `asAssign(({ context, event }) => context.guests.push(event.name))`.
 * The action must be synchronous and have no other effect, because a step may be computed again or never be stored.
 */
export function asAssign<
  TContext extends MachineContext,
  TExpressionEvent extends EventObject,
  TParams extends ParameterizedObject['params'] | undefined,
  TEvent extends EventObject,
  TActor extends ProvidedActor,
>(
  action: (args: AssignArgs<TContext, TExpressionEvent, TEvent, TActor>, params: TParams) => unknown,
): ActionFunction<TContext, TExpressionEvent, TEvent, TParams, TActor, never, never, never, never> {
  return assign<TContext, TExpressionEvent, TParams, TEvent, TActor>((args, params) => {
    const result = action(args as never, params);
    // A host refuses an assignment that returns a promise.
    return (isPromise(result) ? result : {}) as never;
  });
}
