import type { Address } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { Protocol } from '../define/protocol.ts';

// The interface between a host and its membership protocol.
// The runtime may not import machines, so it depends only on these events. Any protocol that has them can replace SWIM.

/** The status of a member, as another member sees it. `left`: it announced that it was leaving. */
export type MemberStatus = 'alive' | 'suspect' | 'dead' | 'left';

/** Small facts that a member publishes about itself: its role, its zone, the URL at which it listens (`url`). */
export type Metadata = Readonly<Record<string, string>>;

/** A member, as another member sees it. */
export interface MemberView {
  readonly node: string;
  readonly status: MemberStatus;
  /** An integer from 0. Only the member itself increments it, to refute a suspicion or to publish new metadata. */
  readonly incarnation: number;
  readonly metadata: Metadata;
}

/**
 * Emitted when the machine learns of a new member, or of a new status or new metadata of a known one. Viewers read the
 * initial members from the context field `members`.
 */
export interface MemberChanged extends EventObject {
  readonly type: 'memberChanged';
  readonly member: MemberView;
  /** The previous status; null for a new member. */
  readonly before: MemberStatus | null;
}

/** Emitted once the node has joined the cluster through a seed, or has started a cluster because it has no seeds. */
export interface MemberJoined extends EventObject {
  readonly type: 'memberJoined';
  readonly through: string | null;
}

/** Emitted once the node has told all reachable members that it is leaving. */
export interface MemberDeparted extends EventObject {
  readonly type: 'memberDeparted';
}

/**
 * Emitted when the machine rejects a message or request, leaving its state unchanged. `code` and `text` are as in
 * `SynodError`.
 */
export interface MembershipRefused extends EventObject {
  readonly type: 'membershipRefused';
  readonly code: string;
  readonly text: string;
}

/** Emitted when a node has answered a `member.call`, has called this node, or has probed it without being known. */
export interface MemberHeard extends EventObject {
  readonly type: 'memberHeard';
  readonly node: string;
  readonly isAnswer: boolean;
}

/** The events that a membership machine emits to its host. */
export type MembershipEvent = MemberChanged | MemberJoined | MemberDeparted | MemberHeard | MembershipRefused;

/** The requests that a host may send to a membership machine. */
export type MembershipRequest =
  /** Leave the cluster gracefully. */
  | { readonly type: 'member.leave' }
  /** Publish new metadata of this node. */
  | { readonly type: 'member.describe'; readonly metadata: Metadata }
  /** Ask nodes to answer, directly or through other members. They need not be members. */
  | { readonly type: 'member.call'; readonly direct: readonly string[]; readonly indirect: readonly string[] }
  /** Suspect members that answer no calls. */
  | { readonly type: 'member.suspect'; readonly nodes: readonly string[] }
  /** Exchange the lists of members with a node. */
  | { readonly type: 'member.exchange'; readonly node: string };

/** Emitted when a fact of a node was added, changed, or removed (`value` is null). */
export interface FactChanged extends EventObject {
  readonly type: 'factChanged';
  /** The owner of the fact. Only the owner can change it. */
  readonly node: string;
  readonly key: string;
  readonly value: string | null;
}

/** The requests that a host may send to a gossip machine. */
export type GossipRequest =
  /** Publishes a fact of this node; null removes it. */
  | { readonly type: 'gossip.put'; readonly key: string; readonly value: string | null }
  /**
   * Replaces the list of gossip peers.
   * With `complete`, the list names all members, and facts of other nodes are deleted and ignored.
   */
  | { readonly type: 'gossip.peers'; readonly peers: readonly Address[]; readonly complete?: boolean }
  /** Deletes the facts of a node that has left permanently. */
  | { readonly type: 'gossip.forget'; readonly node: string };

/** An actor that the runtime runs on each node. */
export interface ServiceRecipe {
  /** The actor's name, the same on all nodes. */
  readonly name: string;
  readonly protocol: Protocol;
  /** Builds the machine's input for a node. The runtime adds the fields of `HostInput`. */
  input(node: {
    readonly node: string;
    readonly cluster: string;
    readonly metadata: Metadata;
    /** Whether the runtime waits further before it announces a death, as it does with `splitBrain`. */
    readonly confirmsDeaths?: boolean;
  }): object;
}

/** The settings with which the runtime calls nodes through a membership machine. Times are in milliseconds. */
export interface MembershipCalls {
  readonly seeds: readonly string[];
  /** The interval at which the machine probes a member and passes on news. */
  readonly periodMs: number;
  /** The shortest time for which the machine suspects a member before it declares it dead. */
  readonly suspicionMs: number;
  /** The interval between calls to seeds and dead members; 0 disables them. */
  readonly reconnectMs: number;
}

/** The option `membership` of `createSystem`: the protocols that maintain the member list and spread facts. */
export interface Membership {
  /** Tracks the members of the cluster. Emits an event when a member changes. */
  readonly member: ServiceRecipe;
  /** Spreads the facts that nodes publish about themselves. Emits an event when a fact changes. */
  readonly gossip: ServiceRecipe;
  /** URLs of the seeds by node, as far as known in advance. */
  readonly seedUrls: Readonly<Record<string, string>>;
  /** Set if `member` handles `member.call`, `member.suspect` and `member.exchange`. */
  readonly calls?: MembershipCalls;
}
