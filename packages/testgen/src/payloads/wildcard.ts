import { fitsDescriptor, invocationsOf, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyNode } from 'acorn';
import type { AnyStateMachine, EventObject } from 'xstate';
import { astChildren, parseFunction, propertyKeyName } from '../code/source.ts';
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

function takenByChildren(machine: AnyStateMachine): readonly string[] {
  const logics = [
    ...invocationsOf(machine).map(({ logic }) => logic),
    ...Object.values(machine.implementations.actors),
  ];
  return [
    ...machineAndDescendants(machine).slice(1).flatMap(eventDescriptorsOf),
    ...logics.flatMap((logic) => {
      const { config } = (logic ?? {}) as { readonly config?: unknown };
      const syntax = typeof config === 'function' ? parseFunction(config as () => unknown) : undefined;
      return syntax ? typesCompared(syntax.body) : [];
    }),
  ];
}

/** Returns the strings that a `type` is compared with, as in `receive((event) => { if (event.type === 'STOP') … })`. */
function typesCompared(node: AnyNode): readonly string[] {
  const own =
    node.type === 'BinaryExpression' && node.left.type !== 'PrivateIdentifier'
      ? [node.left, node.right]
      : node.type === 'SwitchStatement'
        ? [node.discriminant, ...node.cases.flatMap(({ test }) => (test ? [test] : []))]
        : [];
  const texts = own.some(isType) ? own.flatMap((each) => (each.type === 'Literal' ? [String(each.value)] : [])) : [];
  return [...texts, ...astChildren(node).flatMap(typesCompared)];
}

const isType = (node: AnyNode): boolean =>
  node.type === 'Identifier'
    ? node.name === 'type'
    : node.type === 'MemberExpression' && propertyKeyName(node.property) === 'type';
