import { functionsOf, invocationsOf, isPlainObject, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { type LiteralFields, literalFieldsOf } from '../code/literal-fields.ts';
import { isCallable, nodesIn, parseFunction } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { stateNodesOf } from './sent-events.ts';

/** Returns the literal fields of the events that a machine, its children and their actors write, each with its type. */
export const writtenEventsOf = (root: AnyStateMachine): readonly LiteralFields[] =>
  machineAndDescendants(root).flatMap((machine) => {
    const { actions, actors } = machine.implementations;
    const inline = stateNodesOf(machine.root).flatMap(({ entry, exit, transitions, always = [] }) => [
      ...entry,
      ...exit,
      ...[...transitions.values(), always].flat().flatMap((each) => each.actions),
    ]);
    const constants = [...inline, ...Object.values(actions)].map((each) => tryReadProperty(each, 'event'));
    const logics = [...Object.values(actors), ...invocationsOf(machine).map(({ logic }) => logic)];
    const code = [
      ...functionsOf(machine).map(({ fn }) => fn),
      ...logics.map((each) => tryReadProperty(each, 'config')),
    ];
    const nodes = code.flatMap((fn) => (isCallable(fn) && parseFunction(fn)) || []).flatMap(nodesIn);
    return [
      ...constants.filter(isPlainObject).map((event) => new Map(Object.entries(event))),
      ...nodes.flatMap((node) => (node.type === 'ObjectExpression' ? literalFieldsOf(node) : [])),
    ].filter((fields) => fields.has('type') && fields.size > 1);
  });
