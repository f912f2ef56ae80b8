import { fitsDescriptor, invocationsOf, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { typesWrittenIn } from '../code/event-types.ts';
import { tryReadProperty } from '../code/term.ts';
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
  const written = logicsOf(family, actor).flatMap((logic) => typesWrittenIn(tryReadProperty(logic, 'config')));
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
