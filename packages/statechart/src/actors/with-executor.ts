import type { AnyActorLogic, AnyActorScope, AnyStateMachine, EventObject } from 'xstate';

/** An action that a machine requests. */
export interface CalledAction {
  readonly type: string;
  readonly params: unknown;
  /** The action's implementation, and its first argument. */
  readonly exec?: ((info: never, params: unknown) => void) | undefined;
  readonly info?: unknown;
}

/**
 * Wraps a machine as actor logic that passes each action to `execute` instead of running it.
 * `proceed` runs the action as XState would. This includes XState's built-in actions, such as `xstate.emit`.
 */
export function withExecutor(
  machine: AnyStateMachine,
  execute: (action: CalledAction, proceed: () => void) => void,
): AnyActorLogic {
  const scopes = new WeakMap<AnyActorScope, AnyActorScope>();
  const scoped = (scope: AnyActorScope): AnyActorScope => {
    const known = scopes.get(scope);
    if (known) return known;
    const made: AnyActorScope = {
      ...scope,
      actionExecutor: (action) => execute(action, () => scope.actionExecutor(action)),
    };
    scopes.set(scope, made);
    return made;
  };
  return {
    config: machine.config,
    getInitialSnapshot: (scope: AnyActorScope, input: unknown) => machine.getInitialSnapshot(scoped(scope), input),
    transition: (snapshot: never, event: EventObject, scope: AnyActorScope) =>
      machine.transition(snapshot, event, scoped(scope)),
    start: (snapshot: never) => machine.start(snapshot),
    getPersistedSnapshot: (snapshot: never) => machine.getPersistedSnapshot(snapshot),
    restoreSnapshot: (snapshot: never, scope: AnyActorScope) => machine.restoreSnapshot(snapshot, scoped(scope)),
  } as unknown as AnyActorLogic;
}
