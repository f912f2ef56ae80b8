import { RAFT_OPTIONS } from '@synod/machines/internal/_shared';
import { nodeOf } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { type ReplicaComparer, startComparer } from '@synod/replicated/internal/compare';
import {
  type LeaderState,
  type MemberChange,
  type Members,
  type Replica,
  type ReplicaOptions,
  type Session,
  startReplica,
  startRequestHandler,
} from '@synod/replicated/internal/replica';
import type { Clock } from '@synod/runtime';
import { clockOf } from '@synod/runtime/internal/hosting';
import { checkOptions } from '@synod/statechart/internal';
import { map, type Observable, takeUntil } from 'rxjs';
import type { KvApi, KvOptions } from './api.ts';
import { backupSourceOf, writeBackup } from './backup/write.ts';
import { changesOfCommand } from './changes.ts';
import type { KvComparison } from './compare/comparison.ts';
import { itemsOfStore } from './compare/hash.ts';
import { LocalCopy } from './copy.ts';
import { changesRequest, createAskPeer, leaderFirst } from './questions.ts';
import { type KvQuota, observeQuota } from './quota.ts';
import { requestErrors } from './request-errors.ts';
import { KvRequests } from './requests.ts';
import type { KvRouter } from './router.ts';
import { checkUnsharded, qualifiedName } from './shards/layout.ts';
import { keyCount, leasesOf } from './state.ts';
import type { KvStatus } from './status.ts';
import { type KvCommand, type KvResponse, type KvState, kvStore, storedBytes } from './store.ts';
import { answerPoll } from './watch/poll.ts';

export type { KvOptions, KvWriteOptions } from './api.ts';

/** The options of `createKvNode`. */
export interface KvNodeOptions extends Omit<ReplicaOptions, 'errors'> {
  /** Changes kept for watches that begin at an earlier revision. Default 4,096. */
  readonly maxChanges?: number;
  /**
   * Whether followers watch the leader with a φ detector, which starts an election after about two missed heartbeats.
   * A majority must miss the leader, so one bad link deposes nobody. Default true.
   */
  readonly detector?: boolean;
  /**
   * The least time between two comparisons of the replicas, in milliseconds; the actor `raft.hashes` makes them.
   * Default: there are none.
   */
  readonly compareIntervalMs?: number;
}

type SessionOptions = Pick<KvOptions, 'timeoutMs'> & Pick<Session, 'owner'>;

/**
 * One node of a replicated, linearizable store. Any node serves any request. All methods may throw `KV_NO_LEADER`
 * (nothing was done), `KV_TIMEOUT` (see `definite`), `KV_SESSION_EXPIRED`, `KV_SESSION_INVALID`, `KV_KEY_INVALID`,
 * `KV_REQUEST_INVALID`, `KV_STORAGE_FAILED` and `SYSTEM_STOPPED`.
 */
export interface KvNode extends KvApi {
  readonly node: string;
  /**
   * Opens a session in which a client numbers its own commands, so that each takes effect once even if it is retried
   * on another node.
   */
  openSession(options?: SessionOptions): Promise<number>;
  /**
   * Streams a backup: the whole store at one moment, with every write that was acknowledged before the first chunk
   * was asked for. Until the end, memory holds the old values of keys that are written meanwhile. With `prefix`, it
   * has only the keys with that prefix.
   */
  backup(options?: { readonly prefix?: string }): AsyncGenerator<Uint8Array, void>;
  /** The log index up to which watches have seen changes. */
  readonly revision: number;
  status(): KvStatus;
  /**
   * Resolves when this node's replica of a shard has every acknowledged write.
   * Returns undefined if the node reads the shard from other nodes.
   */
  readonly catchUp?: (shard: number, options?: Pick<KvOptions, 'timeoutMs'>) => Promise<void> | undefined;
  /** Compares the replicas of each shard now. Only a node with `compareIntervalMs` has it. */
  readonly compareReplicas?: (() => Promise<readonly KvComparison[]>) | undefined;
  /** Emits the current leader (null if unknown), then each change. Completes when the node ends. */
  readonly leader$: Observable<LeaderState>;
  /**
   * Adds and removes members of the cluster. Resolves when the added nodes are voters and the removed nodes are no
   * longer members. A node that is added must run, with `join`; it gets all data before it votes. Ask a node that
   * stays: a removed node never learns the result.
   * @throws SynodError `KV_MEMBERS_INVALID`, `KV_NO_LEADER`, `KV_TIMEOUT`: repeat the change to wait for its end.
   */
  changeMembers(change: MemberChange, options?: Pick<KvOptions, 'timeoutMs'>): Promise<void>;
  /**
   * How much of the quota (`raft.maxStateBytes`) is used, as this node knows it; starts with the current value.
   * Completes when the node ends.
   */
  readonly quota$: Observable<KvQuota>;
  /** The members as this node knows them; starts with the current value. Completes when the node ends. */
  readonly members$: Observable<Members>;
  /**
   * Emits if this node's disk is older than its peers remember, for example because it was restored from a copy. The
   * node votes again once it has all data.
   */
  readonly identityRefused$: Observable<void>;
  /** Lets another node take over if this one leads, then ends watches and the Raft actor cleanly. */
  close(): Promise<void>;
}

export const KV_NODE_OPTIONS = `system peers join name raft spawn clock detector timeoutMs attemptTimeoutMs maxChanges
  compareIntervalMs`;
export const WITHIN_KV_NODE = { raft: RAFT_OPTIONS } as const;

/**
 * Starts a node of the store: its Raft actor on `system`, recovered from what the system's storage holds.
 * @throws SynodError what `system.spawn` throws; `PEERS_INVALID`, `KV_SHARDS_MISMATCH`.
 */
export async function createKvNode(options: KvNodeOptions): Promise<KvNode> {
  checkNodeOptions('createKvNode', options, KV_NODE_OPTIONS, { within: WITHIN_KV_NODE });
  await checkUnsharded(options);
  const replica = await startReplica(kvStore, { detector: true, ...options, errors: requestErrors });
  const { system, clock = clockOf(system) } = options;
  const copy = new LocalCopy(replica, {
    ...options,
    storeOf: (state) => state,
    changesOf: changesOfCommand,
    execute: (command) => replica.execute(command),
  });
  const handler = await startRequestHandler(system, qualifiedName(options, 'desk'), changesRequest, (asked) =>
    answerPoll(copy, asked, clock),
  );
  const voters = () => replica.members$.value.voters;
  const comparer = await startComparer(options, {
    shards: 1,
    members: voters,
    nodesOf: voters,
    local: (shard) => (shard === 0 ? { replica, machine: kvStore, itemsOf: itemsOfStore } : undefined),
  });
  return new ReplicatedKvNode(options, { replica, copy, comparer, handler });
}

type StoreReplica = Replica<KvState, KvCommand, KvResponse>;
type StoreCopy = LocalCopy<KvState, KvCommand, KvResponse>;

interface NodeParts {
  readonly replica: StoreReplica;
  readonly copy: StoreCopy;
  readonly comparer: ReplicaComparer<KvState> | undefined;
  readonly handler: { stop(): Promise<void> };
}

function routerOf(options: KvNodeOptions, { replica, copy }: NodeParts): KvRouter {
  const { system, clock = clockOf(system) } = options;
  const leader = () => replica.context.leader && nodeOf(replica.context.leader);
  return {
    shards: 1,
    shardOf: () => 0,
    execute(_, command, options) {
      if (!options?.maxStaleMs || !kvStore.isRead?.(command) || !copy.freshness.isFresh(options.maxStaleMs))
        return replica.execute(command, options);
      return Promise.resolve(kvStore.apply(replica.state, command, replica.context.lastApplied)[1]);
    },
    sources: {
      node: system.node,
      clock,
      ask: createAskPeer(options),
      copies: () => copy,
      holdersOf: () => leaderFirst(leader(), replica.members$.value.voters),
      isClosed: () => copy.isClosed,
    },
    revision: () => copy.feed.revision,
    leader,
    remainingMs: (lease) => copy.expiry.remainingMs(lease),
  };
}

class ReplicatedKvNode extends KvRequests implements KvNode {
  readonly node: string;
  readonly leader$: Observable<LeaderState>;
  readonly members$: Observable<Members>;
  readonly quota$: Observable<KvQuota>;
  readonly identityRefused$: Observable<void>;
  readonly compareReplicas: KvNode['compareReplicas'];
  readonly #replica: StoreReplica;
  readonly #comparer: ReplicaComparer<KvState> | undefined;
  readonly #copy: StoreCopy;
  readonly #clock: Clock;
  readonly #handler: NodeParts['handler'];

  constructor(options: KvNodeOptions, parts: NodeParts) {
    super(routerOf(options, parts));
    const { system, clock = clockOf(system) } = options;
    const { replica, copy, comparer } = parts;
    const { actor, leader$, members$, identityRefused$ } = replica;
    this.#handler = parts.handler;
    this.node = system.node;
    this.leader$ = leader$;
    this.members$ = members$;
    this.identityRefused$ = identityRefused$;
    this.#clock = clock;
    this.#replica = replica;
    this.#copy = copy;
    this.#comparer = comparer;
    this.compareReplicas = comparer?.compare;
    this.quota$ = observeQuota(actor.snapshots$.pipe(map(({ context }) => context))).pipe(takeUntil(system.closed));
  }

  readonly catchUp = async (_: number, options?: Pick<KvOptions, 'timeoutMs'>) => {
    checkOptions('catchUp', options, 'timeoutMs');
    return this.#replica.catchUp(options);
  };

  get revision(): number {
    return this.#copy.feed.revision;
  }

  async openSession(options?: SessionOptions): Promise<number> {
    checkOptions('openSession', options, 'timeoutMs owner');
    return this.#replica.openSession(options);
  }

  /** The present store, with every write that was acknowledged before the call. */
  async *backup(options: { readonly prefix?: string } = {}): AsyncGenerator<Uint8Array, void> {
    checkOptions('backup', options, 'prefix');
    const { prefix = '' } = options;
    await this.#replica.catchUp();
    yield* writeBackup([backupSourceOf(this.#copy.applied(), prefix)], this.#clock);
  }

  async changeMembers(change: MemberChange, options?: Pick<KvOptions, 'timeoutMs'>): Promise<void> {
    checkOptions('changeMembers', options, 'timeoutMs');
    return this.#replica.changeMembers(change, options);
  }

  status(): KvStatus {
    const { context, state } = this.#replica;
    return {
      ...this.#replica.status(),
      keys: keyCount(state),
      leases: leasesOf(state).size,
      storedBytes: storedBytes(state),
      quotaBytes: context.settings.maxStateBytes,
      ...(this.#comparer && { comparisons: this.#comparer.results }),
    };
  }

  async close(): Promise<void> {
    await Promise.all([this.#comparer?.close(), this.#replica.close()]);
    this.#copy.close();
    await this.#handler.stop();
  }
}
