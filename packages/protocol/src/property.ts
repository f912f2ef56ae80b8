import type { Address } from '@synod/statechart';
import type { StateValue } from 'xstate';
import { nodeOf } from './address.ts';

/** One actor of a cluster, as a property sees it. */
export interface NodeView<TContext = unknown> {
  /** The node of the actor: `n1` of `acceptor@n1`. Actors on one node crash together. */
  readonly node: string;
  readonly actor: Address;
  /** Its role in the specification, for example `acceptor`. */
  readonly role: string;
  /** Whether the actor is running. An actor that is down keeps only its durable fields; `context` is the one with which it would restart. */
  readonly up: boolean;
  readonly value: StateValue;
  readonly context: TContext;
}

/** Builds the view of an actor that properties receive. */
export const viewOf = (
  { address, role }: { readonly address: Address; readonly role: string },
  { value, context }: { readonly value: StateValue; readonly context: unknown },
  up: boolean,
): NodeView => ({ node: nodeOf(address), actor: address, role, up, value, context });

/** A value that a violation involves. */
export interface EvidenceFact {
  readonly actor?: Address;
  readonly label: string;
  readonly value: unknown;
  /** Whether this value breaks the property. Other facts give context. */
  readonly isWrong?: boolean;
}

/** An actor that cannot continue without another. */
export interface EvidenceWait {
  readonly actor: Address;
  readonly on: Address;
  /** A clause, such as `its lock is held by n3`. */
  readonly reason: string;
}

/** What violates a property. Reports shorten the addresses in its texts to the names of nodes. */
export interface Evidence {
  /** One sentence with the nodes and values: `n1 and n2 both lead term 2.` */
  readonly summary: string;
  /** Default: the states and context fields that the property read. */
  readonly facts?: readonly EvidenceFact[];
  /** For `eventually`. Default: derived from the messages that got no answer. */
  readonly waits?: readonly EvidenceWait[];
}

interface PropertyBase {
  /** The name used in the paper, for example `Election Safety`. Unique within a protocol. */
  readonly name: string;
  /** Where the paper states it, for example `figure 3`. */
  readonly source: string;
  /** What the property means, in one sentence: `At most one server leads a term.` */
  readonly about?: string;
}

/** A predicate over all actors of a cluster. */
export interface StateProperty<TContext = unknown> extends PropertyBase {
  /** `always`: holds in every state. `sometimes`: holds in some reachable state. `eventually`: holds at some point of every fair path. */
  readonly kind: 'always' | 'sometimes' | 'eventually';
  holds(nodes: readonly NodeView<TContext>[]): boolean;
  /** Describes a state that violates the property. Called for reports, never during a search. A string is a summary. */
  evidence?(nodes: readonly NodeView<TContext>[]): Evidence | string | undefined;
}

/** A predicate over each step of each actor that stays up: it compares the actor before and after. */
export interface StepProperty<TContext = unknown> extends PropertyBase {
  readonly kind: 'step';
  holds(before: NodeView<TContext>, after: NodeView<TContext>): boolean;
  /** Describes a step that violates the property. A string is a summary. */
  evidence?(before: NodeView<TContext>, after: NodeView<TContext>): Evidence | string | undefined;
}

/** A property that a protocol guarantees. It receives the actors in the order of the configuration's members. */
export type Property<TContext = unknown> = StateProperty<TContext> | StepProperty<TContext>;

/** The actors with this role. The caller states the type of their context. */
export const inRole = <TContext>(nodes: readonly NodeView[], role: string): readonly NodeView<TContext>[] =>
  nodes.filter((node): node is NodeView<TContext> => node.role === role);

/** Restricts a property to the actors of one role, for a cluster that also has others. */
export function restrictToRole(role: string, property: Property): Property {
  if (property.kind === 'step')
    return { ...property, holds: (before, after) => before.role !== role || property.holds(before, after) };
  return {
    ...property,
    holds: (nodes: readonly NodeView[]) => property.holds(inRole(nodes, role)),
    evidence: (nodes: readonly NodeView[]) => property.evidence?.(inRole(nodes, role)),
  };
}
