import type { AnyStateMachine, AnyStateNode } from 'xstate';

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
