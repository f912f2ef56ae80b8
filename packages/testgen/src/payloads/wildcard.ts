import { fitsDescriptor, invocationsOf, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { typesComparedIn } from '../code/event-types.ts';
import { tryReadProperty } from '../code/term.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { analyseWildcardHandlers } from './infer/model.ts';
import type { PayloadOptions } from './options.ts';

type Events = readonly EventObject[];

/** Expands a machine's wildcard descriptors to concrete event types. */
export class WildcardExpander {
  readonly #machine: AnyStateMachine;
  readonly #options: PayloadOptions;
  readonly #types = new Map<string, readonly string[]>();
  readonly #lists = new Map<string, { readonly lists: readonly Events[]; readonly joined: Events }>();

  constructor(machine: AnyStateMachine, options: PayloadOptions) {
    this.#machine = machine;
    this.#options = options;
  }

  /** Returns the event types for `*` or `key.*`: the user's, if any match, otherwise inferred ones. */
  typesOf(descriptor: string): readonly string[] {
    const known = this.#types.get(descriptor);
    if (known) return known;
    const given = Object.keys(this.#options.events ?? {}).filter((type) => fitsDescriptor(type, descriptor));
    const types = given.includes(descriptor)
      ? [descriptor]
      : given.length > 0
        ? given
        : inferredTypes(this.#machine, descriptor, [...(this.#options.types?.events.keys() ?? [])]);
    this.#types.set(descriptor, types);
    return types;
  }

  /** Concatenates a wildcard's event lists. Returns the same array while the lists are unchanged. */
  joined(descriptor: string, lists: readonly Events[]): Events {
    const known = this.#lists.get(descriptor);
    if (known?.lists.every((list, index) => list === lists[index])) return known.joined;
    const joined = lists.flat();
    this.#lists.set(descriptor, { lists, joined });
    return joined;
  }
}

/**
 * Infers event types for a wildcard: types that the code tests for, types that children handle if the event is forwarded, declared
 * TypeScript types, and one made-up type.
 */
function inferredTypes(machine: AnyStateMachine, descriptor: string, typed: readonly string[]): readonly string[] {
  const { types, forwards } = analyseWildcardHandlers(machine, descriptor);
  const found = [...types, ...(forwards ? takenByChildren(machine) : []), ...typed];
  const fitting = found.filter(
    (type) => type !== '' && !type.endsWith('*') && !type.startsWith('xstate.') && fitsDescriptor(type, descriptor),
  );
  return [...new Set([...fitting, `${descriptor.slice(0, -1)}anything`])];
}

const takenByChildren = (machine: AnyStateMachine): readonly string[] => [
  ...machineAndDescendants(machine).slice(1).flatMap(eventDescriptorsOf),
  ...[...invocationsOf(machine).map(({ logic }) => logic), ...Object.values(machine.implementations.actors)].flatMap(
    (logic) => typesComparedIn(tryReadProperty(logic, 'config')),
  ),
];
