import { fitsDescriptor, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { typesComparedIn } from '../code/event-types.ts';
import { actorCodeOf } from '../code/machine-parts.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { analyseWildcardHandlers } from './infer/model.ts';
import { type PayloadOptions, schemasOf } from './options.ts';

/**
 * Returns the event types for `*` or `key.*`: the user's, if any match. Otherwise they are the declared types.
 * Only without those, or for a declared wildcard, it infers them: types that the code tests for, types that children
 * handle if the event is forwarded, and one made-up type.
 */
export function wildcardTypesOf(machine: AnyStateMachine, options: PayloadOptions, descriptor: string): string[] {
  const given = Object.keys(options.events ?? {}).filter((type) => fitsDescriptor(type, descriptor));
  if (given.length > 0) return given.includes(descriptor) ? [descriptor] : given;
  const declared = [
    ...(options.types?.events.keys() ?? []),
    ...Object.keys(schemasOf(machine, options.schemas).events ?? {}),
  ];
  const matching = declared.filter((type) => fitsDescriptor(type, descriptor) || fitsDescriptor(descriptor, type));
  if (matching.length > 0 && !matching.some((type) => type.endsWith('*'))) return [...new Set(matching)];
  if (matching.length === 0 && options.types?.events.size) return [];
  const { types, forwards } = analyseWildcardHandlers(machine, descriptor);
  const found = [...types, ...(forwards ? takenByChildren(machine) : []), ...matching];
  const fitting = found.filter(
    (type) => type !== '' && !type.endsWith('*') && !type.startsWith('xstate.') && fitsDescriptor(type, descriptor),
  );
  return [...new Set([...fitting, `${descriptor.slice(0, -1)}anything`])];
}

const takenByChildren = (machine: AnyStateMachine): readonly string[] => [
  ...machineAndDescendants(machine).slice(1).flatMap(eventDescriptorsOf),
  ...actorCodeOf(machine).flatMap(typesComparedIn),
];
