import { functionsOf, isPlainObject, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { type LiteralFields, literalFieldsOf } from '../code/literal-fields.ts';
import { actorCodeOf, allActionsOf } from '../code/machine-parts.ts';
import { isCallable, nodesIn, parseFunction } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';

/** Returns the literal fields of the events that a machine, its children and their actors write, each with its type. */
export const writtenEventsOf = (root: AnyStateMachine): readonly LiteralFields[] =>
  machineAndDescendants(root).flatMap((machine) => {
    const constants = allActionsOf(machine).map((each) => tryReadProperty(each, 'event'));
    const code = [...functionsOf(machine).map(({ fn }) => fn), ...actorCodeOf(machine)];
    const nodes = code.flatMap((fn) => (isCallable(fn) && parseFunction(fn)) || []).flatMap(nodesIn);
    return [
      ...constants.filter(isPlainObject).map((event) => new Map(Object.entries(event))),
      ...nodes.flatMap((node) => (node.type === 'ObjectExpression' ? literalFieldsOf(node) : [])),
    ].filter((fields) => fields.has('type') && fields.size > 1);
  });
