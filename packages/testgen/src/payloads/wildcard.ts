import { fitsDescriptor, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { typesComparedIn } from '../code/event-types.ts';
import { actorCodeOf } from '../code/machine-parts.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { analyseWildcardHandlers } from './infer/model.ts';
import type { PayloadOptions } from './options.ts';

/**
 * Returns the event types for `*` or `key.*`: the user's, if any match. Otherwise it infers them: types that the code
 * tests for, types that children handle if the event is forwarded, declared TypeScript types, and one made-up type.
 */
export function wildcardTypesOf(machine: AnyStateMachine, options: PayloadOptions, descriptor: string): string[] {
  const given = Object.keys(options.events ?? {}).filter((type) => fitsDescriptor(type, descriptor));
  if (given.length > 0) return given.includes(descriptor) ? [descriptor] : given;
  const { types, forwards } = analyseWildcardHandlers(machine, descriptor);
  const found = [...types, ...(forwards ? takenByChildren(machine) : []), ...(options.types?.events.keys() ?? [])];
  const fitting = found.filter(
    (type) => type !== '' && !type.endsWith('*') && !type.startsWith('xstate.') && fitsDescriptor(type, descriptor),
  );
  return [...new Set([...fitting, `${descriptor.slice(0, -1)}anything`])];
}

const takenByChildren = (machine: AnyStateMachine): readonly string[] => [
  ...machineAndDescendants(machine).slice(1).flatMap(eventDescriptorsOf),
  ...actorCodeOf(machine).flatMap(typesComparedIn),
];
