// Shard leases do not use `coordinate`, because a fencing token must be in the store that checks it.

import {
  emptyOwnershipTable,
  haveSameTokens,
  type OwnershipTable,
  type OwnershipUpdate,
  type VersionDemand,
} from '@synod/machines/internal/shard-ownership';
import { instance } from '@synod/machines/shard-ownership';
import type { Actor, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { BehaviorSubject, filter, firstValueFrom, takeUntil } from 'rxjs';
import type { EmittedFrom } from 'xstate';
import type { EntitySettings } from '../settings/settings.ts';
import { watchEventLoop } from './event-loop.ts';
import type { HostHealth } from './health.ts';
import { newestStayingVersion } from './members.ts';

/** A lone instance needs this many updates to join, take part, and claim its shards. */
const START_UPDATES = 3;

/** The event loop is checked this often per lease. */
const LOOP_CHECKS = 10;

/** Shards that the protocol wants drained. It allows a drain to take any time. */
export interface MovePlan {
  /** `urgent`: requests or entities wait for the move. `none`: the shard would now come back to this instance. */
  needOf(shard: number): 'urgent' | 'balance' | 'none';
  handOver(shards: readonly number[]): void;
}

/** The part of an instance that runs the entities of its shards. */
export interface ShardServer {
  /** Starts to serve a shard under a fencing token. */
  acquire(shard: number, token: number): void;
  /**
   * Stops taking requests for these shards, and resolves when their steps are stored and their entities stopped.
   * It never rejects.
   */
  drain(shards: readonly number[]): Promise<void>;
  /** Chooses the time of each shard's drain. `check` says that a move may have become urgent. */
  readonly moves?: { add(shards: readonly number[], plan: MovePlan): void; check(): void };
  /** Stops the entities of these shards at once. */
  lose(shards: readonly number[]): void;
  /** Checks what it has cached, because the store may have lost writes. */
  revalidate?(): void;
}

export interface OwnershipOptions
  extends Pick<EntitySettings, 'system' | 'name' | 'shards' | 'url' | 'version' | 'leaseMs'> {
  readonly id: string;
  readonly chart?: string;
  readonly server: ShardServer;
  /** Without it, the instance always takes its share. */
  readonly health?: HostHealth;
  /** Calls the store. It settles within a few seconds. */
  readonly update: (update: OwnershipUpdate) => Promise<OwnershipTable>;
}

/** This instance's part in the ownership protocol. */
export interface Ownership {
  /** The latest ownership table. It emits after `ShardServer` has been told which shards it gains or loses. */
  readonly table$: BehaviorSubject<OwnershipTable>;
  /** The error of the store, if this instance has no lease because of it, or if no instance serves because of it. */
  readonly failure: unknown;
  /** Schedules a read of the table, after a request found a wrong or missing owner. Many calls share one read. */
  refresh(): void;
  /** Moves a shard to a member with a version, if one runs. Another member's shard is taken without a hand-over. */
  demand(demand: VersionDemand): void;
  /** Hands all shards over, and resolves when done or the lease has ended. The table is still read afterwards. */
  handOver(): Promise<void>;
  /** Removes this instance from the table if the store answers, and stops. */
  close(): Promise<void>;
}

type OwnerMachine = typeof instance.machine;

/** The id comes from the options, so nothing needs a disk. */
const diskless = { ...instance, durable: [] };

/** Connects the actor to the store and the `ShardServer`. */
class OwnerDriver implements Ownership {
  readonly table$: BehaviorSubject<OwnershipTable>;
  readonly #actor: Actor<OwnerMachine>;
  readonly #options: OwnershipOptions;
  readonly #updates = new Set<Promise<void>>();
  /** The demands of this turn of the event loop, by shard. */
  readonly #demands = new Map<number, VersionDemand>();
  readonly #loopWatch: Timer | undefined;
  #error: unknown;
  #hasLoggedLapse = false;
  #isRefreshing = false;
  #isStopped = false;
  #closing: Promise<void> | undefined;

  constructor(actor: Actor<OwnerMachine>, options: OwnershipOptions) {
    this.#actor = actor;
    this.#options = options;
    this.table$ = new BehaviorSubject(emptyOwnershipTable(options.shards));
    actor.emitted$.subscribe((event) => this.#execute(event));
    actor.subscribe({ complete: () => this.#stopped() });
    options.health?.current$.subscribe((health) => void this.#dispatch({ type: 'owner.health', ...health }));
    // The streams of a killed system do not complete.
    void options.system.closed.then(() => this.#stopped());
    const { clock } = internalsOf(options.system).host;
    if (!this.#isEndless)
      this.#loopWatch = watchEventLoop(clock, options.leaseMs / LOOP_CHECKS, (ms) => this.#blocked(ms));
  }

  get #isEndless(): boolean {
    return this.#options.leaseMs >= Number.MAX_SAFE_INTEGER;
  }

  get failure(): unknown {
    if (this.#error && !this.#actor.getSnapshot().matches({ open: { lease: 'held' } })) return this.#error;
    const error = this.#options.health?.storeError;
    return error && newestStayingVersion(this.table$.value) === 0 ? error : undefined;
  }

  async start(): Promise<void> {
    await this.#actor.dispatch({ type: 'owner.refresh' });
    for (let count = 0; count < START_UPDATES && !this.#error; count++) await Promise.all(this.#updates);
  }

  refresh(): void {
    if (this.#isRefreshing) return;
    this.#isRefreshing = true;
    void this.#dispatch({ type: 'owner.refresh' });
  }

  demand(demand: VersionDemand): void {
    const isOpen = ({ shard, version }: VersionDemand) => shard === demand.shard && version >= demand.version;
    if (this.#actor.getSnapshot().context.demands.some(isOpen)) return;
    if (demand.version > newestStayingVersion(this.table$.value)) return;
    if (this.#demands.size === 0)
      internalsOf(this.#options.system).host.later(() => {
        const demands = [...this.#demands.values()];
        void this.#dispatch({ type: 'owner.demand', demands }).then(() => this.#options.server.moves?.check());
        this.#demands.clear();
      });
    this.#demands.set(demand.shard, demand);
  }

  async handOver(): Promise<void> {
    await this.#dispatch({ type: 'owner.leave' });
    this.#options.server.moves?.check();
    const ended$ = this.#actor.snapshots$.pipe(
      takeUntil(this.#options.system.closed),
      filter(
        (snapshot) =>
          !snapshot.matches({ open: { lease: { held: 'leaving' } } }) ||
          // An endless lease would wait for a broken store forever.
          (this.#isEndless && snapshot.matches({ open: { update: 'failed' } })),
      ),
    );
    await firstValueFrom(ended$, { defaultValue: undefined });
  }

  close(): Promise<void> {
    this.#closing ??= this.#dispatch({ type: 'owner.close' })
      .then(() => Promise.all(this.#updates))
      .then(() => this.#actor.stop());
    return this.#closing;
  }

  /** Never rejects: a dispatch fails only if the actor has ended, which `#stopped` handles. */
  async #dispatch(event: Parameters<Actor<OwnerMachine>['dispatch']>[0]): Promise<void> {
    if (!this.#isStopped) await this.#actor.dispatch(event).catch(() => {});
  }

  #execute(event: EmittedFrom<OwnerMachine>): void {
    const { server, system, name } = this.#options;
    if (event.type === 'Update') {
      this.#isRefreshing = false;
      const { member, evict, assign } = event;
      const call = this.#update({ member, evict, assign }).finally(() => this.#updates.delete(call));
      this.#updates.add(call);
    } else if (event.type === 'Acquire') {
      for (const { shard, token } of event.grants) server.acquire(shard, token);
    } else if (event.type === 'Drain') {
      this.#move(event.grants);
    } else if (event.type === 'Lose') {
      server.lose(event.grants.map(({ shard }) => shard));
    } else if (event.type === 'owner.rewound') {
      const text = `The store of the entities "${name}" has gone back in time, and may have lost acknowledged steps; repeat recent requests with their keys.`;
      internalsOf(system).host.warn('ENTITY_STORE_REWOUND', text);
      server.revalidate?.();
    }
  }

  #blocked(ms: number): void {
    const { system, name, leaseMs } = this.#options;
    const { host } = internalsOf(system);
    const snapshot = this.#actor.getSnapshot();
    void this.#dispatch({ type: 'owner.blocked', ms });
    if (!snapshot.matches({ open: { lease: 'held' } }) || host.clock.now() < snapshot.context.answeredAt + leaseMs)
      return;
    const text = `The event loop was blocked, or the process paused, for at least ${ms} ms. So this host has not renewed its lease for the entities "${name}" within their leaseMs of ${leaseMs}, and another host may repeat its promises.`;
    host.warn('ENTITY_HOST_BLOCKED', text);
  }

  #move(all: readonly { readonly shard: number; readonly token: number }[]): void {
    const { server } = this.#options;
    const handOver = (shards: readonly number[]) => {
      const due = new Set(shards);
      const grants = all.filter(({ shard }) => due.has(shard));
      void server.drain(shards).then(() => this.#dispatch({ type: 'Drained', grants }));
    };
    const shards = all.map(({ shard }) => shard);
    if (server.moves) server.moves.add(shards, { handOver, needOf: (shard) => this.#needOf(shard) });
    else handOver(shards);
  }

  #needOf(shard: number): ReturnType<MovePlan['needOf']> {
    const { member, members, shards, wanted, demands } = this.#actor.getSnapshot().context;
    if (member.isLeaving || members.some(({ id, isLeaving }) => id === member.id && isLeaving)) return 'urgent';
    if (wanted[shard] === member.id) return 'none';
    // A newer version may have stored entities that this one cannot run.
    const next = members.find(({ id }) => id === wanted[shard]);
    const isOutdated = Math.min(shards[shard]?.version ?? 0, next?.version ?? 0) > member.version;
    return isOutdated || demands.some((demand) => demand.shard === shard) ? 'urgent' : 'balance';
  }

  async #update(update: OwnershipUpdate): Promise<void> {
    const { id, heartbeat } = update.member;
    // Wait for earlier updates: one that arrived after the removal would add this member again.
    if (this.#closing) await Promise.all(this.#updates);
    try {
      const { members, shards } = await this.#options.update(update);
      if (this.#error) this.#options.server.revalidate?.();
      this.#error = undefined;
      this.#hasLoggedLapse = false;
      if (!this.#closing && heartbeat === this.#actor.getSnapshot().context.member.heartbeat)
        this.#options.health?.follow(members);
      // Unchanged shards are omitted to keep the trace small.
      const isSame = haveSameTokens(shards, this.#actor.getSnapshot().context.shards);
      await this.#dispatch({ type: 'Table', id, heartbeat, members, ...(!isSame && { shards }) });
      this.#publish();
    } catch (error) {
      this.#error = error;
      await this.#dispatch({ type: 'update.failed', heartbeat });
      if (this.#hasLoggedLapse || !this.#actor.getSnapshot().matches({ open: { lease: 'lapsed' } })) return;
      this.#hasLoggedLapse = true;
      const { system, name } = this.#options;
      const text = `This instance serves no shards of the entities "${name}". It cannot renew its lease: ${describeError(error)}`;
      internalsOf(system).host.warn('ENTITY_STORE_UNAVAILABLE', text);
    }
  }

  #publish(): void {
    const snapshot = this.#actor.getSnapshot();
    const { members, shards, member, wantsToLeave } = snapshot.context;
    if (!wantsToLeave && !snapshot.matches({ open: { standing: 'cutOff' } }))
      this.#options.health?.report(member.isLeaving);
    if (members.length > 0 && members !== this.table$.value.members) this.table$.next({ members, shards });
  }

  #stopped(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#loopWatch?.cancel();
    const running = this.#actor.getSnapshot().context.held.filter(({ phase }) => phase !== 'stopped');
    if (running.length > 0) this.#options.server.lose(running.map(({ shard }) => shard));
  }
}

/** Starts the actor `NAME.owner`. Resolves once it has claimed the free shards, or an update has failed. */
export async function startOwnership(options: OwnershipOptions): Promise<Ownership> {
  const { system, name, id, url, version, chart, leaseMs, health } = options;
  const actor = await system.spawn(`${name}.owner`, diskless, {
    input: { id, url, version, ...(chart && { chart }), leaseMs, needsContact: health !== undefined },
    // After a restart under the same id, the actor would use its tokens a second time.
    supervision: { onFailure: 'escalate' },
  });
  const driver = new OwnerDriver(actor, options);
  await driver.start();
  return driver;
}
