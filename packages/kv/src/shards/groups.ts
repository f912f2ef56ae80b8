import { awaitsPeers, isSuspended } from '@synod/machines/internal/raft';
import type { RaftSettings, StateMachine } from '@synod/machines/raft';
import { type Address, address, isSynodError, nodeOf } from '@synod/protocol';
import {
  type BatchSchedulers,
  createBatchSchedulers,
  RaftGroupClient,
  type Replica,
  type ReplicaOptions,
  startReplica,
} from '@synod/replicated/internal/replica';
import type { Clock, Timer } from '@synod/runtime';
import { clockOf } from '@synod/runtime/internal/hosting';
import { distinctUntilChanged, filter, map, merge, type Observable, Subject, share, takeUntil } from 'rxjs';
import type { KvOptions } from '../node.ts';
import { requestErrors } from '../request-errors.ts';
import { directoryMachine, directoryRecovery } from './directory.ts';
import { shardQuotaReached, shardsMismatch } from './errors.ts';
import { checkShardCounts, openLayout, qualifiedName } from './layout.ts';
import { LocalReplicas } from './local-replicas.ts';
import { numbersBelow, preferredLeaders, shardsOfKeys } from './placement.ts';
import { type DirectoryReplica, ShardReconciler } from './reconciler.ts';
import { ShardRouting } from './routing.ts';
import { ShardSessions } from './sessions.ts';
import type { Routes, ShardRoute } from './status.ts';
import type { LocalReplica, ShardedKvNodeOptions, Shards } from './types.ts';

export interface ShardGroupsOptions<State> extends ShardedKvNodeOptions {
  /** The statistics of the state that a leader publishes to other nodes. */
  readonly figuresOf?: (state: State) => Readonly<Record<string, number>>;
}

interface GroupsParts<State, Command, Response> {
  readonly machineOf: (shard: number) => StateMachine<State, Command, Response>;
  readonly options: ShardGroupsOptions<State> & ReplicaOptions;
  readonly directory: DirectoryReplica;
  readonly routing: ShardRouting;
  readonly localReplicas: LocalReplicas<State, Command, Response>;
}

/**
 * Starts this node's part of the directory and of the shards' Raft groups.
 * @throws SynodError `KV_SHARDS_INVALID`, `KV_SHARDS_MISMATCH`, and what `startReplica` throws.
 */
export async function startGroups<State, Command, Response>(
  createMachine: (shard: number) => StateMachine<State, Command, Response>,
  given: ShardGroupsOptions<State>,
): Promise<ShardGroups<State, Command, Response>> {
  const { system, shards, replicas = 3 } = given;
  checkShardCounts(shards, replicas);
  const layout = await openLayout(given, shards);
  const machines = numbersBelow(shards).map((shard) => createMachine(shard));
  const machineOf = (shard: number) => machines[shard] as StateMachine<State, Command, Response>;
  const quota = given.raft?.maxStateBytes ?? null;
  const maxStateBytes = quota === null ? null : Math.ceil(quota / shards);
  const raft: Partial<RaftSettings> = { alignsHeartbeats: true, gathersEntries: true, ...given.raft, maxStateBytes };
  const options = { detector: true, ...given, errors: { ...requestErrors, quotaReached: shardQuotaReached }, raft };
  const directory = await startReplica(directoryMachine, {
    ...options,
    name: qualifiedName(given, 'directory'),
    recovery: directoryRecovery(system.node),
  });
  const [, intervalMs] = directory.context.settings.electionTimeoutMs;
  const routing = await ShardRouting.start({
    system,
    name: qualifiedName(given, 'routes'),
    intervalMs,
    directory,
  });
  const localReplicas = new LocalReplicas({ machineOf, options, directory, routing }, layout);
  if (!awaitsPeers(directory.context)) await localReplicas.recover();
  return new ShardGroups({ machineOf, options, directory, routing, localReplicas });
}

/** Runs this node's shard replicas, and routes commands to the Raft group of any shard. */
export class ShardGroups<State, Command, Response> implements Shards<State, Command, Response> {
  readonly node: string;
  readonly count: number;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly directory: DirectoryReplica;
  readonly routing: ShardRouting;
  readonly sessions: ShardSessions;
  readonly shardOf: (key: string) => number;
  readonly started$: Observable<LocalReplica<State, Command, Response>>;
  readonly #parts: GroupsParts<State, Command, Response>;
  readonly #clients: readonly RaftGroupClient<State, Command, Response>[];
  readonly #reconcilers = new Map<number, ShardReconciler<State>>();
  /** Emits a shard's number when its local replica sees a new leader. */
  readonly #elected$ = new Subject<number>();
  /** The tasks in progress, so that none is started twice. */
  readonly #busy = new Set<number | string>();
  #timer: Timer | undefined;
  #closing: Promise<void> | undefined;

  constructor(parts: GroupsParts<State, Command, Response>) {
    const { options, directory, routing, localReplicas } = parts;
    const { system, clock = clockOf(system), figuresOf = () => ({}) } = options;
    this.#parts = parts;
    this.node = system.node;
    this.count = options.shards;
    this.clock = clock;
    this.timeoutMs = options.timeoutMs ?? 5_000;
    this.directory = directory;
    this.routing = routing;
    this.shardOf = shardsOfKeys(this.count);
    this.started$ = localReplicas.started$;
    const pace = createBatchSchedulers(clock);
    this.#clients = numbersBelow(this.count).map((shard) => this.#clientOf(shard, pace));
    const openIn = (shard: number, timeoutMs: number) => this.#client(shard).openSession({ timeoutMs });
    this.sessions = new ShardSessions({ directory, openIn });
    this.started$.subscribe(({ shard, replica }) => {
      this.#reconcilers.set(
        shard,
        new ShardReconciler({ ...options, clock, directory, routing, figuresOf }, shard, replica),
      );
      replica.leader$.subscribe({
        next: () => this.#elected$.next(shard),
        complete: () => this.#reconcilers.delete(shard),
      });
    });
    const tables$ = directory.actor.snapshots$.pipe(
      map(() => directory.state.table),
      distinctUntilChanged(),
    );
    merge(tables$, directory.leader$)
      .pipe(takeUntil(system.closed))
      .subscribe(() => this.#reconcileIn(0));
    void system.closed.then(() => this.close());
  }

  local(shard: number): Replica<State, Command, Response> | undefined {
    return this.#parts.localReplicas.get(shard);
  }

  /** Returns the local replica of a shard if it is a voter. A joining or leaving replica may be far behind. */
  voting(shard: number): Replica<State, Command, Response> | undefined {
    const replica = this.local(shard);
    return replica?.members$.value.voters.includes(this.node) ? replica : undefined;
  }

  execute(shard: number, command: Command, options: KvOptions = {}): Promise<Response> {
    const { mismatch } = this;
    if (mismatch) return Promise.reject(mismatch);
    const { session } = options;
    if (!session || this.#parts.machineOf(shard).isRead?.(command))
      return this.#client(shard).execute(command, options);
    const left = this.countdown(options);
    return this.sessions
      .on(shard, session, left)
      .then((own) => this.#client(shard).execute(command, { ...options, timeoutMs: left(), session: own }));
  }

  /**
   * The error of a node whose directory must not serve, or that was started with another number of shards than its
   * store has.
   */
  get mismatch(): Error | undefined {
    const { problem } = this.directory;
    if (problem) return problem;
    const { length } = this.directory.state.table.shards;
    return length === 0 || length === this.count ? undefined : shardsMismatch(this.node, length, this.count);
  }

  /** Returns a function that gives a request's remaining time in milliseconds. */
  countdown({ timeoutMs = this.timeoutMs }: Pick<KvOptions, 'timeoutMs'> = {}): () => number {
    const deadline = this.clock.now() + timeoutMs;
    return () => Math.max(0, Math.ceil(deadline - this.clock.now()));
  }

  routes(): Routes {
    return {
      epoch: this.directory.state.table.epoch,
      shards: numbersBelow(this.count).map((shard) => this.route(shard)),
    };
  }

  route(shard: number): ShardRoute {
    const placement = this.directory.state.table.shards[shard];
    const { leader, term } = this.leaderOf(shard);
    const target = placement?.leaving ? placement.nodes : null;
    const known = this.voting(shard)?.members$.value ?? this.routing.latest(shard);
    // The directory is more reliable than gossip, except in the middle of a move.
    const nodes = (target ? known?.voters : placement?.nodes) ?? [];
    const learners = (known?.learners ?? []).filter((node) => target || nodes.includes(node));
    return { shard, nodes: nodes.filter((node) => !learners.includes(node)), learners, leader, term, target };
  }

  /** Hands over this node's leaderships, then stops its replicas. */
  close(): Promise<void> {
    const { localReplicas, directory, routing } = this.#parts;
    this.#timer?.cancel();
    this.#closing ??= Promise.all([localReplicas.close(), directory.close()]).then(() => {
      for (const client of this.#clients) client.close();
      return routing.close();
    });
    return this.#closing;
  }

  #client(shard: number): RaftGroupClient<State, Command, Response> {
    return this.#clients[shard] as RaftGroupClient<State, Command, Response>;
  }

  #clientOf(shard: number, pace: BatchSchedulers): RaftGroupClient<State, Command, Response> {
    const { machineOf, options, routing } = this.#parts;
    const name = qualifiedName(options, shard);
    const known = (): Address | null => {
      const { leader } = this.leaderOf(shard);
      // With a different shard count, this node would write keys to the wrong shards.
      return leader === null || this.directory.state.table.shards.length !== this.count ? null : address(name, leader);
    };
    const elected$ = merge(this.#elected$, routing.changed$).pipe(
      filter((changed) => changed === shard),
      map(known),
      distinctUntilChanged(),
      filter((leader) => leader !== null),
      share({ resetOnRefCountZero: false }),
    );
    const copy = () => this.voting(shard)?.context;
    return new RaftGroupClient(machineOf(shard), options, {
      self: address(name, this.node),
      known,
      elected$,
      copy,
      pace,
    });
  }

  /** The leader according to the local replica, unless gossip reports a later term. */
  leaderOf(shard: number): Pick<ShardRoute, 'leader' | 'term'> {
    const own = this.local(shard)?.context;
    const reported = this.routing.latest(shard);
    if (own && own.currentTerm >= (reported?.term ?? 0))
      return { leader: own.leader && nodeOf(own.leader), term: own.currentTerm };
    return reported ?? { leader: null, term: 0 };
  }

  #reconcileIn(ms: number): void {
    this.#timer?.cancel();
    if (!this.#closing) this.#timer = this.clock.setTimer(() => this.#reconcile(), ms);
  }

  /** Starts the work that is due. Passes keep no state, so failed work is retried on the next pass. */
  #reconcile(): void {
    const { directory, localReplicas, options } = this.#parts;
    this.#reconcileIn(directory.context.settings.heartbeatIntervalMs);
    // The directory's group stands for the store. If it yields or waits, the shards must not serve either.
    if (directory.context.rival || isSuspended(directory.context) || awaitsPeers(directory.context))
      return this.#once('follow', () => localReplicas.suspend());
    const { shards } = directory.state.table;
    if (shards.length === 0 && directory.context.leader === directory.context.self) {
      const { replicas = 3 } = options;
      const nodes = directory.members$.value.voters;
      this.#once('found', () => directory.execute({ type: 'found', shards: this.count, replicas, nodes }));
    }
    if (shards.length !== this.count) return;
    this.#once('follow', () => localReplicas.follow());
    const leaders = preferredLeaders(shards.map(({ nodes }) => nodes));
    for (const [shard, reconciler] of this.#reconcilers)
      this.#once(shard, () => reconciler.reconcile(leaders[shard] as string));
  }

  #once(what: number | string, work: () => Promise<unknown>): void {
    if (this.#busy.has(what)) return;
    this.#busy.add(what);
    work()
      .catch((error: unknown) => {
        const isPassing = isSynodError(error) && /^(KV|ASK|ACTOR|SYSTEM)_/.test(error.code);
        if (!isPassing && !this.#closing) this.#parts.options.system.failed('Placing the shards', error);
      })
      .finally(() => this.#busy.delete(what));
  }
}
