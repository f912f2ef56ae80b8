import type { MemberView, Metadata } from '@synod/protocol/internal/host';
import type { Observable } from 'rxjs';
import type { Registry } from './registry.ts';
import type { Topics } from './topics.ts';

/** A change of a member, as this node sees it. */
export interface MemberEvent {
  /**
   * - `joined`: it joined, or rejoined under the same name
   * - `updated`: its metadata changed
   * - `suspected`: it does not answer, but is not yet considered dead
   * - `recovered`: a suspected or unreachable member is alive
   * - `unreachable`: the membership protocol considers it dead, but the split-brain strategy has not decided yet
   * - `died`: it is dead; its actors have ended
   * - `left`: it left the cluster; its actors have ended
   */
  readonly type: 'joined' | 'updated' | 'suspected' | 'recovered' | 'unreachable' | 'died' | 'left';
  readonly member: MemberView;
}

/** An event in the cluster, as this node sees it. */
export type ClusterEvent =
  | MemberEvent
  /**
   * The node could not join, or it rejected an input: seeds do not answer, another node has the same name,
   * or a claim was forged.
   */
  | { readonly type: 'refused'; readonly code: string; readonly text: string }
  /** This node is on the losing side of a partition and must stop. */
  | { readonly type: 'downed'; readonly code: string; readonly text: string };

/** The options of `cluster.join`. */
export interface JoinOptions {
  /** Milliseconds to wait. Default: no limit. */
  readonly timeoutMs?: number;
}

/** The options of `cluster.leave`. */
export interface LeaveOptions {
  /** Milliseconds to wait until the other members know. Default 5,000. */
  readonly timeoutMs?: number;
}

/** The cluster as seen from this node: its members, the registry of actors, and publish/subscribe topics. */
export interface ClusterHandle {
  readonly name: string;
  /**
   * The members, including this node, sorted by name.
   * Suspected members are included, and unreachable ones until the split-brain strategy decides.
   */
  readonly members: readonly MemberView[];
  /** The last 1,000 members that died or left, oldest first. */
  readonly gone: readonly MemberView[];
  readonly events$: Observable<ClusterEvent>;
  /** Finds actors by name in the whole cluster. */
  readonly registry: Registry;
  /** Publishes messages to subscribers in the whole cluster. */
  readonly topics: Topics;
  /**
   * Resolves once the node has joined the cluster. After a timeout, the node keeps trying.
   * @throws SynodError After `timeoutMs`: `SEEDS_UNREACHABLE`, or the reason of the last refusal. `SYSTEM_STOPPED`.
   */
  joined(options?: JoinOptions): Promise<void>;
  /**
   * Replaces this node's metadata. Keeps `url` unless a new one is given.
   * @throws SynodError `METADATA_INVALID`, or `URL_INVALID` if the transport cannot use `url`.
   */
  describe(metadata: Metadata): void;
  /**
   * Leaves the cluster gracefully. The system keeps running alone, without members.
   * Resolves when the others know, or after the timeout. Idempotent.
   */
  leave(options?: LeaveOptions): Promise<void>;
}
