import type { Address, Message } from '@synod/statechart/internal';
import type { Protocol } from '../define/protocol.ts';

// The interface between a host and its snapshot protocol.

/** The requests that a host sends to a snapshot machine. */
export type SnapshotRequest =
  /** Begins a snapshot with the new name `snapshot`. `members` are the snapshot actors of all participating nodes. */
  | { readonly type: 'snapshot.begin'; readonly snapshot: string; readonly members: readonly Address[] }
  /** An application message has arrived from the node of `peer`. */
  | { readonly type: 'snapshot.message'; readonly peer: Address; readonly message: Message }
  /** The snapshot is no longer needed, or has failed. */
  | { readonly type: 'snapshot.end'; readonly snapshot: string };

/** The events that a snapshot machine emits to its host. */
export type SnapshotEvent =
  /** The host must record the node's state now, before it handles or sends another message. */
  | { readonly type: 'recording'; readonly snapshot: string; readonly members: readonly Address[] }
  /** This node's part is complete. `messages` were in its incoming channels, and are listed in order of arrival. */
  | { readonly type: 'recorded'; readonly snapshot: string; readonly messages: readonly ChannelMessage[] };

/** A message that was in flight from `peer`. */
export interface ChannelMessage {
  readonly peer: Address;
  readonly message: Message;
}

/** The option `snapshots` of `createSystem`. */
export interface SnapshotRecipe {
  /**
   * The name of the actor that takes snapshots, the same on all nodes.
   * It receives requests for snapshots, and emits their results.
   */
  readonly name: string;
  readonly protocol: Protocol;
  /** The nodes that take part, for systems without membership. */
  readonly nodes: readonly string[];
}
