import { checkNodeOptions } from '@synod/protocol/internal/host';
import { type ReplicaComparer, startComparer } from '@synod/replicated/internal/compare';
import {
  type LeaderState,
  type MemberChange,
  type Members,
  startRequestHandler,
} from '@synod/replicated/internal/replica';
import { checkOptions } from '@synod/statechart/internal';
import { map, merge, type Observable, of, takeUntil } from 'rxjs';
import type { KvOptions } from '../api.ts';
import { writeBackup } from '../backup/write.ts';
import { type ShardState, shardStore, TransactionDriver } from '../commit/index.ts';
import { itemsOfShard } from '../compare/hash.ts';
import { KV_NODE_OPTIONS, WITHIN_KV_NODE } from '../node.ts';
import { createAskPeer, leaderFirst, peerRequest } from '../questions.ts';
import { type KvQuota, quotaStatesFromUsage } from '../quota.ts';
import { KvRequests } from '../requests.ts';
import type { KvRouter } from '../router.ts';
import { keyCount, leasesOf, storedBytes } from '../state.ts';
import type { KvStatus } from '../status.ts';
import { kvStore } from '../store.ts';
import { answerPoll } from '../watch/poll.ts';
import { PinnedStates, pinShards } from './backup.ts';
import { type ConsistentReadDeps, isPrefixUnchanged, readPrefixConsistently } from './consistent-read.ts';
import { type ShardCopyLookup, type StoreGroups, trackLocalCopies } from './copies.ts';
import { startGroups } from './groups.ts';
import { qualifiedName } from './layout.ts';
import { changeShardedMembers, moveShard } from './moves.ts';
import { numbersBelow } from './placement.ts';
import type { Routes, ShardStatus } from './status.ts';
import type { ShardedKvNode, ShardedKvNodeOptions, ShardMove } from './types.ts';

type Timeout = Pick<KvOptions, 'timeoutMs'>;

const figuresOf = ({ kv }: ShardState) => ({
  storedBytes: storedBytes(kv),
  keys: keyCount(kv),
  leases: leasesOf(kv).size,
});

interface Parts extends ConsistentReadDeps {
  readonly copies: ShardCopyLookup;
  readonly pins: PinnedStates;
  readonly comparer: ReplicaComparer<ShardState> | undefined;
  /** Closes all these components. */
  readonly close: () => Promise<void>;
}

const OPTIONS = `${KV_NODE_OPTIONS} shards replicas` as const;

/**
 * Starts a node of a store with several shards, recovered from what the system's storage holds.
 * @throws SynodError `KV_SHARDS_INVALID`, `KV_SHARDS_MISMATCH`, and what `createKvNode` throws.
 */
export async function createShardedKvNode(options: ShardedKvNodeOptions): Promise<ShardedKvNode> {
  checkNodeOptions('createShardedKvNode', options, OPTIONS, { within: WITHIN_KV_NODE });
  const { system } = options;
  const groups = await startGroups(shardStore, { ...options, figuresOf });
  const driver = new TransactionDriver(groups, options);
  const copies = trackLocalCopies(groups, options, (shard, command) => driver.execute(shard, command));
  const pins = new PinnedStates(groups);
  const handler = await startRequestHandler(system, qualifiedName(options, 'desk'), peerRequest, async (asked) => {
    if (asked.type === 'changes') return answerPoll(copies(asked.shard), asked, groups.clock);
    if (asked.type === 'unchanged') return isPrefixUnchanged({ groups, copies }, asked);
    return asked.type === 'pin' ? pins.pin(asked) : pins.part(asked);
  });
  const comparer = await startComparer(options, {
    shards: groups.count,
    members: () => groups.directory.members$.value.voters,
    nodesOf: (shard) => groups.route(shard).nodes,
    local(shard) {
      const replica = groups.local(shard);
      return replica && { replica, machine: shardStore(shard), itemsOf: itemsOfShard };
    },
  });
  let isClosed = false;
  const close = async () => {
    isClosed = true;
    await Promise.all([comparer?.close(), groups.close()]);
    driver.close();
    pins.close();
    await handler.stop();
  };
  void system.closed.then(close);
  const holdersOf = (shard: number) => {
    const { leader, nodes, target } = groups.route(shard);
    return leaderFirst(leader, [...nodes, ...(target ?? [])]);
  };
  const sources = {
    node: system.node,
    clock: groups.clock,
    ask: createAskPeer(options),
    copies,
    holdersOf,
    isClosed: () => isClosed,
  };
  return new ShardedNode(options, { ...sources, groups, driver, comparer, pins, close });
}

function routerOf(parts: Parts): KvRouter {
  const { groups, driver, copies } = parts;
  return {
    shards: groups.count,
    shardOf: groups.shardOf,
    execute(shard, command, options) {
      const isFresh =
        options?.maxStaleMs && kvStore.isRead?.(command) && copies(shard)?.freshness.isFresh(options.maxStaleMs);
      const replica = isFresh && groups.local(shard);
      return replica
        ? Promise.resolve(kvStore.apply(replica.state.kv, command, replica.context.lastApplied)[1])
        : driver.execute(shard, command, options);
    },
    transactAcross: (transaction, options) => driver.transact(transaction, options),
    atOneMoment: (prefix, read, options) => readPrefixConsistently(parts, prefix, read, options),
    sources: parts,
    revision: (shard) => copies(shard)?.feed.revision ?? groups.routing.latest(shard)?.revision ?? 0,
    leader: (shard) => groups.leaderOf(shard).leader,
    remainingMs(lease) {
      const known = numbersBelow(groups.count).flatMap((shard) => copies(shard)?.expiry.remainingMs(lease) ?? []);
      return known.length === 0 ? undefined : Math.min(...known);
    },
  };
}

/** A node of a sharded store. It reports the leader, members and role of the directory's Raft group. */
class ShardedNode extends KvRequests implements ShardedKvNode {
  readonly node: string;
  readonly leader$: Observable<LeaderState>;
  readonly members$: Observable<Members>;
  readonly quota$: Observable<KvQuota>;
  readonly identityRefused$: Observable<void>;
  readonly shardOf: (key: string) => number;
  readonly compareReplicas: ShardedKvNode['compareReplicas'];
  readonly #parts: Parts;
  readonly #groups: StoreGroups;
  readonly #quotaBytes: number | null;

  constructor({ system, raft }: ShardedKvNodeOptions, parts: Parts) {
    super(routerOf(parts));
    const { groups } = parts;
    const { directory, routing, count } = groups;
    this.node = system.node;
    this.leader$ = directory.leader$;
    this.members$ = directory.members$;
    this.identityRefused$ = directory.identityRefused$;
    this.shardOf = groups.shardOf;
    this.compareReplicas = parts.comparer?.compare;
    this.#parts = parts;
    this.#groups = groups;
    this.#quotaBytes = raft?.maxStateBytes ?? null;
    const each = (this.#quotaBytes ?? Number.POSITIVE_INFINITY) / count;
    const fullest = () => Math.max(...numbersBelow(count).map((shard) => this.#figuresOf(shard).storedBytes / each));
    this.quota$ = quotaStatesFromUsage(merge(of(0), routing.changed$).pipe(map(fullest))).pipe(
      takeUntil(system.closed),
    );
  }

  readonly catchUp = async (shard: number, options?: Timeout) => {
    checkOptions('catchUp', options, 'timeoutMs');
    return this.#groups.voting(shard)?.catchUp(options);
  };

  /** The sum over the shards. It only shows progress: a watch resumes from a `position`. */
  get revision(): number {
    return this.position({ prefix: '' })
      .split('.')
      .reduce((sum, cursor) => sum + Number(cursor), 0);
  }

  async openSession(options: Timeout & { readonly owner?: string } = {}) {
    checkOptions('openSession', options, 'timeoutMs owner');
    const { timeoutMs = this.#groups.timeoutMs, owner } = options;
    if (this.#groups.mismatch) throw this.#groups.mismatch;
    return this.#groups.sessions.open(owner, timeoutMs);
  }

  async *backup(options: { readonly prefix?: string } = {}): AsyncGenerator<Uint8Array, void> {
    checkOptions('backup', options, 'prefix');
    const { prefix = '' } = options;
    yield* writeBackup(await pinShards(this.#parts, prefix), this.#groups.clock);
  }

  async changeMembers(change: MemberChange, options: Timeout = {}): Promise<void> {
    checkOptions('changeMembers', options, 'timeoutMs');
    checkOptions('A change of members', change, 'add remove');
    const { timeoutMs = this.#groups.timeoutMs } = options;
    return changeShardedMembers(this.#groups, change, timeoutMs);
  }

  async moveShard(shard: number, move: ShardMove, options: Timeout = {}): Promise<void> {
    checkOptions('moveShard', options, 'timeoutMs');
    const { timeoutMs = this.#groups.timeoutMs } = options;
    return moveShard(this.#groups, shard, move, timeoutMs);
  }

  routes(): Routes {
    return this.#groups.routes();
  }

  status(): KvStatus {
    const shards = numbersBelow(this.#groups.count).map((shard) => this.#statusOf(shard));
    return {
      ...this.#groups.directory.status(),
      keys: shards.reduce((sum, { shard }) => sum + this.#figuresOf(shard).keys, 0),
      leases: this.#figuresOf(0).leases,
      storedBytes: shards.reduce((sum, { storedBytes }) => sum + storedBytes, 0),
      quotaBytes: this.#quotaBytes,
      shards,
      transactions: this.#parts.driver.status(),
      ...(this.#parts.comparer && { comparisons: this.#parts.comparer.results }),
    };
  }

  close(): Promise<void> {
    return this.#parts.close();
  }

  #statusOf(shard: number): ShardStatus {
    const { groups, driver } = this.#parts;
    const { storedBytes } = this.#figuresOf(shard);
    const replica = groups.local(shard)?.status() ?? null;
    return {
      ...groups.route(shard),
      storedBytes,
      replica,
      ...(replica && { transactions: driver.statusOf(shard) }),
    };
  }

  #figuresOf(shard: number): ReturnType<typeof figuresOf> {
    const own = this.#groups.voting(shard);
    return own
      ? figuresOf(own.state)
      : { storedBytes: 0, keys: 0, leases: 0, ...this.#groups.routing.latest(shard)?.figures };
  }
}
