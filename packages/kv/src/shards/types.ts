import type { Replica } from '@synod/replicated/internal/replica';
import type { System } from '@synod/runtime';
import type { Observable } from 'rxjs';
import type { KvNode, KvNodeOptions, KvOptions } from '../node.ts';
import type { Routes } from './status.ts';

/** The options of `createShardedKvNode`. */
export interface ShardedKvNodeOptions extends KvNodeOptions {
  /** The number of shards, from 2 to 256. It is fixed when the store is created. */
  readonly shards: number;
  /** The number of replicas of each shard, at most one per node. Read only when the store is created. Default 3. */
  readonly replicas?: number;
}

export interface ShardMove {
  readonly from: string;
  readonly to: string;
}

/** A node of a store with several shards. Any node serves any key. */
export interface ShardedKvNode extends KvNode {
  /** The shard of a key. */
  shardOf(key: string): number;
  routes(): Routes;
  /**
   * Moves the replica of a shard to another node, while writes continue. Resolves when `to` votes and `from` does
   * not.
   * @throws SynodError `KV_MOVE_INVALID`, `KV_NO_LEADER`, `KV_TIMEOUT`: the move continues; repeat the call to wait
   * for its end.
   */
  moveShard(shard: number, move: ShardMove, options?: Pick<KvOptions, 'timeoutMs'>): Promise<void>;
}

/** A replica that runs on this node. It leads if `replica.status().role` is `leader`. */
export interface LocalReplica<State, Command, Response> {
  readonly shard: number;
  readonly replica: Replica<State, Command, Response>;
  /** The node's system, but its `closed` resolves when this replica ends. */
  readonly system: System;
}

/** The Raft groups of all shards, as any node reaches them. */
export interface Shards<State, Command, Response> {
  readonly node: string;
  readonly count: number;
  shardOf(key: string): number;
  /**
   * Like `Replica.execute`, for a local or remote shard. A session from `KvNode.openSession` is valid on every shard.
   */
  execute(shard: number, command: Command, options?: KvOptions): Promise<Response>;
  /** The replica of a shard, if this node holds one. */
  local(shard: number): Replica<State, Command, Response> | undefined;
  /** Emits each running replica of this node, then each new one. When a replica ends, its `leader$` completes. */
  readonly started$: Observable<LocalReplica<State, Command, Response>>;
}
