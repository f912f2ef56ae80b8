import { fitsDescriptor, invocationsOf, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyNode } from 'acorn';
import type { AnyStateMachine } from 'xstate';
import { astChildren, type Callable, parseFunction, propertyKeyName } from '../code/source.ts';
import type { ActorView } from '../steps/subject.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';

/**
 * Returns the event types that an actor may send to its parent: the types in its source code that the machine handles. If there are none,
 * returns all types that the machine handles.
 */
export function eventTypesSentToParent(
  machine: AnyStateMachine,
  actor: Pick<ActorView, 'path' | 'src'>,
): readonly string[] {
  const family = machineAndDescendants(machine);
  const taken = family.flatMap(eventDescriptorsOf).filter((type) => !type.startsWith('xstate.'));
  const written = logicsOf(family, actor).flatMap((logic) => {
    const { config } = (logic ?? {}) as { readonly config?: unknown };
    const syntax = typeof config === 'function' ? parseFunction(config as Callable) : undefined;
    return syntax ? eventTypesIn(syntax.body) : [];
  });
  const both = [...new Set(written)].filter((type) => taken.some((descriptor) => fitsDescriptor(type, descriptor)));
  return both.length > 0 ? both : [...new Set(taken)].filter((type) => !type.includes('*'));
}

function logicsOf(
  family: readonly AnyStateMachine[],
  { path, src }: Pick<ActorView, 'path' | 'src'>,
): readonly unknown[] {
  const id = path.split('/').at(-1);
  return family.flatMap((member) => [
    ...invocationsOf(member).flatMap((each) => (each.id === id || each.src === src ? [each.logic] : [])),
    ...(member.implementations.actors[src] === undefined ? [] : [member.implementations.actors[src]]),
  ]);
}

/** Returns the literal values of all `type` properties in an AST. */
export function eventTypesIn(node: AnyNode): readonly string[] {
  const own =
    node.type === 'Property' && !node.computed && propertyKeyName(node.key) === 'type' ? literalsOf(node.value) : [];
  return [...own, ...astChildren(node).flatMap(eventTypesIn)];
}

function literalsOf(node: AnyNode): readonly string[] {
  if (node.type === 'ConditionalExpression') return [node.consequent, node.alternate].flatMap(literalsOf);
  return node.type === 'Literal' ? [String(node.value)] : [];
}
