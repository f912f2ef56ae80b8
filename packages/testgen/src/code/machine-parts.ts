import { invocationsOf } from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';
import { codeOfLogic } from './actor-code.ts';
import { type Callable, isCallable } from './source.ts';

/** Returns a state and all states below it. */
export const stateNodesOf: (node: AnyStateNode) => readonly AnyStateNode[] = memoizeWeak((node) => [
  node,
  ...Object.values(node.states).flatMap(stateNodesOf),
]);

/** Returns the inline and the named actions of a machine. */
export function allActionsOf({ root, implementations }: AnyStateMachine): readonly unknown[] {
  const inline = stateNodesOf(root).flatMap(({ entry, exit, transitions, always = [] }) => [
    ...entry,
    ...exit,
    ...[...transitions.values(), always].flat().flatMap(({ actions }) => actions),
  ]);
  return [...inline, ...Object.values(implementations.actions)];
}

/** Returns the logic of a machine's named and invoked actors. */
export const actorLogicsOf = (machine: AnyStateMachine): readonly unknown[] => [
  ...Object.values(machine.implementations.actors),
  ...invocationsOf(machine).map(({ logic }) => logic),
];

/** Returns the functions of those actors, such as the argument of `fromCallback`. */
export const actorCodeOf = (machine: AnyStateMachine): readonly Callable[] =>
  actorLogicsOf(machine).map(codeOfLogic).filter(isCallable);
