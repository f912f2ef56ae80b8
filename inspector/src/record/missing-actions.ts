import { filterActorActions } from '@synod/statechart/internal';
import type { AnyActor, AnyStateMachine, AnyStateNode } from 'xstate';

function actionsIn({ entry, exit, transitions, always = [], states }: AnyStateNode): readonly unknown[] {
  const taken = [...transitions.values(), always].flat().flatMap(({ actions }) => actions);
  return [...entry, ...exit, ...taken, ...Object.values(states).flatMap(actionsIn)];
}

const namesByConfig = new WeakMap<object, readonly string[]>();

/** The actions that a machine's states and transitions name, and that it does not implement. */
export function missingActionsOf({ config, root, implementations }: AnyStateMachine): readonly string[] {
  const nameOf = (action: unknown) => (typeof action === 'object' ? Object(action).type : action);
  const names =
    namesByConfig.get(config) ?? [...new Set(actionsIn(root).map(nameOf))].filter((name) => typeof name === 'string');
  namesByConfig.set(config, names);
  return names.filter((name) => !implementations.actions[name]);
}

const lacksLatestAction = new WeakMap<object, boolean>();

/**
 * Watches the actions that an actor executes, including those from `enqueueActions`. XState's inspection events do not
 * tell a name without an implementation from an inline function of that name.
 */
export function watchActions(actor: AnyActor): void {
  if (lacksLatestAction.has(actor)) return;
  lacksLatestAction.set(actor, false);
  filterActorActions(actor, (_, isImplemented) => {
    lacksLatestAction.set(actor, !isImplemented);
    return true;
  });
}

/** Whether the latest action of a watched actor has no implementation. */
export const isActionMissing = (actor: object): boolean => lacksLatestAction.get(actor) === true;
