import { type Address, rulesFor } from '@synod/protocol';
import type { FactChanged, MembershipRefused } from '@synod/protocol/internal/host';
import type { ReplicaContext, ReplicaInput } from './context.ts';
import { emptyOwnerFacts, type FactChange, type OwnerFacts } from './facts.ts';
import type { ReplicaEvent, ReplicaMessage } from './messages.ts';

// Types and helpers for the rules of a replica.

export type ReplicaEmitted = FactChanged | MembershipRefused;

export const { types, guard, act, delay } = rulesFor<{
  context: ReplicaContext;
  event: ReplicaEvent;
  input: ReplicaInput;
  message: ReplicaMessage;
  emitted: ReplicaEmitted;
}>();

export interface OutgoingGossip {
  readonly to: Address | readonly Address[];
  readonly message: ReplicaMessage;
}

export interface ReplicaOutcome {
  readonly change?: Partial<ReplicaContext>;
  readonly send?: readonly OutgoingGossip[];
  readonly emit?: readonly ReplicaEmitted[];
}

/** An event that reports a rejection, with advice. */
export const refusalEvent = (code: string, text: string): MembershipRefused => ({
  type: 'membershipRefused',
  code,
  text,
});

/** The `factChanged` events for the app. */
export const factChangedEvents = (node: string, changes: readonly FactChange[]): readonly FactChanged[] =>
  changes.map(({ key, value }) => ({ type: 'factChanged', node, key, value }));

/** This node's own facts. */
export const ownFacts = ({ lives, owner, epoch }: ReplicaContext): OwnerFacts =>
  lives.get(owner) ?? emptyOwnerFacts(epoch);
