import { type Address, type Effects, type HostInput, rulesFor } from '@synod/protocol';
import type { Finger } from './ideal.ts';
import type { ChordPeer, Identifier } from './identifiers.ts';
import type { ChordEvent, ChordMessage, Item } from './messages.ts';

/** An item at a node. */
export interface StoredItem extends Item {
  readonly id: Identifier;
  /**
   * The item's transfer count. A node deletes its copy only in favour of one with a higher count, so one copy always
   * remains.
   */
  readonly moves: number;
}

/** One hop of a lookup: the node to query, and the kind of query. */
export interface LookupHop {
  readonly to: Address;
  readonly asks: 'way' | 'owner' | 'place';
}

export interface Lookup {
  /** Identifies the lookup: `join`, `finger`, `merge`, or the number of the app's request. */
  readonly name: string;
  readonly id: Identifier;
  /** The candidates for the next hop. The first is being asked; the others are fallbacks. */
  readonly next: readonly LookupHop[];
  readonly path: readonly Address[];
  readonly silent: readonly Address[];
  readonly request?: { readonly key: string; readonly tag?: unknown };
  readonly put?: Item;
}

export interface ChordSettings {
  /** The length of the successor list, r. Default 4. */
  readonly listLength: number;
  /** The bits of an identifier, m; the same on all nodes. Default 160. */
  readonly bits: number;
  /** Milliseconds between two rounds of stabilize, and between the repairs of two fingers. Default 1,000. */
  readonly stabilizeMs: number;
  /** Milliseconds between two attempts to merge, each of which asks one contact. Default: five times `stabilizeMs`. */
  readonly mergeMs: number;
  /** Milliseconds after which a silent node counts as dead. Default 500. */
  readonly timeoutMs: number;
}

export interface ChordContext extends ChordSettings {
  readonly self: ChordPeer;
  readonly contacts: readonly Address[];
  readonly isMember: boolean;
  /** Clockwise, without the node itself. Empty if it is alone. */
  readonly successors: readonly ChordPeer[];
  /** The node owns the keys in (predecessor, self]. */
  readonly predecessor: ChordPeer;
  readonly fingers: readonly Finger[];
  readonly entries: readonly StoredItem[];
  /** The node whose answer stabilize waits for. */
  readonly asked: Address | null;
  /** The node that becomes the predecessor if the current one is dead. */
  readonly notifier: ChordPeer | null;
  readonly lookups: readonly Lookup[];
  readonly nextFinger: number;
  readonly nextContact: number;
  readonly nextRequest: number;
}

/** The input of a Chord node. */
export interface ChordInput extends HostInput<ChordContext>, Partial<ChordSettings> {
  /** The names of the nodes that start the ring; the same on all of them. Every other node joins. */
  readonly founders: readonly string[];
  /** The members through which the node joins, and rejoins after a partition. Default: the founders. */
  readonly contacts?: readonly string[];
  /** Items that the node holds at its first start. It then transfers them to the nodes that own their keys. */
  readonly items?: readonly Item[];
  /** Identifiers by name of node, in place of hashes: for examples. */
  readonly ids?: Readonly<Record<string, number>>;
}

interface Answer {
  readonly key: string;
  /** The key's identifier on the ring. Absent if the request is rejected immediately. */
  readonly id?: Identifier;
  readonly tag?: unknown;
  /** The hops of the lookup, in order. */
  readonly path: readonly Address[];
  /** The nodes that did not answer in time. */
  readonly silent: readonly Address[];
}

/** The reply to a successful key request. `item` is the owner's current item for the key. */
export interface KeyFound extends Answer {
  readonly type: 'found';
  readonly owner: Address;
  readonly item?: Item;
}

export interface KeyFailed extends Answer {
  readonly type: 'failed';
  readonly code: 'REQUEST_INVALID' | 'NOT_A_MEMBER' | 'OWNER_UNREACHABLE';
  readonly message: string;
}

export type ChordEmitted =
  | KeyFound
  | KeyFailed
  /** The node now owns the identifiers in (after, upTo]. */
  | { readonly type: 'range'; readonly after: Identifier; readonly upTo: Identifier }
  /** `kept`: the number of keys that no successor took. */
  | { readonly type: 'left'; readonly kept: number };

interface Chord {
  context: ChordContext;
  event: ChordEvent;
  input: ChordInput;
  message: ChordMessage;
  emitted: ChordEmitted;
}

export type ChordEffects = Effects<Chord>;

export const { types, guard, act, delay } = rulesFor<Chord>();

/** A node that is alone is its own successor. */
export const successorOf = ({ successors, self }: ChordContext): ChordPeer => successors[0] ?? self;
