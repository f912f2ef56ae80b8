import type { AnyActorRef } from 'xstate';

/** The function through which a system delivers the events of its actors. It marks the sender's place in a call stack. */
export const relayFunctionOf = (system: object): (() => void) => Reflect.get(system, '_relay');

/** Makes an actor execute only the actions whose type `shouldRun` accepts. */
export function filterActorActions(actor: AnyActorRef, shouldRun: (type: string) => boolean): void {
  const scope: { actionExecutor(action: { readonly type: string }): void } = Reflect.get(actor, '_actorScope');
  const execute = scope.actionExecutor;
  scope.actionExecutor = (action) => {
    if (shouldRun(action.type)) execute(action);
  };
}
