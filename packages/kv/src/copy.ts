import type { AppliedEntry } from '@synod/machines/internal/raft';
import type { Replica } from '@synod/replicated/internal/replica';
import type { Clock, System, Timer } from '@synod/runtime';
import { clockOf } from '@synod/runtime/internal/hosting';
import { distinctUntilChanged, map } from 'rxjs';
import type { KvChange, KvFilter } from './changes.ts';
import type { KvCommand, KvResponse } from './commands.ts';
import { ExpiryScheduler } from './expiry.ts';
import { FreshnessTracker } from './freshness.ts';
import type { KvState } from './state.ts';
import { ChangeFeed, type FeedReader } from './watch/feed.ts';

/** Milliseconds between two checks of whether a watched copy lags. */
const LAG_CHECK_MS = 1_000;

/** The part of a `LocalCopy` that watches and reads use. */
export type WatchedCopy = Omit<LocalCopy<unknown, unknown, unknown>, 'expiry' | 'close'>;

export interface LocalCopyOptions<State, Command, Response> {
  readonly system: System;
  readonly clock?: Clock;
  /** Changes kept for watches that begin at an earlier revision. Default 4,096. */
  readonly maxChanges?: number;
  /** The store within the replicated state. */
  readonly storeOf: (state: State) => KvState;
  readonly changesOf: (command: Command, response: Response, index: number) => readonly KvChange[];
  /** Applies a command to this store. */
  readonly execute: (command: KvCommand) => Promise<unknown>;
}

/** A node's own copy of a store or shard. It feeds watches, expires keys and leases, and knows its own age. */
export class LocalCopy<State, Command, Response> {
  readonly feed: ChangeFeed;
  readonly expiry: ExpiryScheduler;
  readonly freshness: FreshnessTracker;
  readonly #changesOf: LocalCopyOptions<State, Command, Response>['changesOf'];
  /** The applied state and its revision. It may be ahead of the feed, which waits for the disk. */
  readonly applied: () => { readonly revision: number; readonly state: KvState };
  isClosed = false;
  readonly #clock: Clock;
  #hasLagged = false;
  #lagCheck: Timer | undefined;

  constructor(replica: Replica<State, Command, Response>, options: LocalCopyOptions<State, Command, Response>) {
    const { system, clock = clockOf(system), maxChanges = 4_096, storeOf, execute } = options;
    this.#changesOf = options.changesOf;
    this.#clock = clock;
    this.applied = () => ({ revision: replica.context.lastApplied, state: storeOf(replica.state) });
    this.feed = new ChangeFeed({ maxChanges, maxUnits: 33_554_432 }, replica.context.lastApplied);
    this.freshness = new FreshnessTracker(replica, clock);
    this.expiry = new ExpiryScheduler({ clock, execute, state: () => storeOf(replica.state) });
    this.expiry.noteAll();
    replica.actor.emitted$.subscribe({
      next: (event) => {
        if (event.type === 'applied') for (const entry of event.entries) this.#take(entry);
        if (event.type !== 'snapshotInstalled') return;
        this.feed.skip(event.index);
        this.expiry.noteAll();
      },
      complete: () => this.close(),
    });
    replica.leader$
      .pipe(
        map(({ leader }) => leader === replica.node),
        distinctUntilChanged(),
      )
      .subscribe({ next: (leads) => this.expiry.lead(leads), complete: () => this.close() });
    void system.closed.then(() => this.close());
  }

  /** Whether the feed has all matching changes after a cursor. */
  covers(filter: KvFilter, cursor: string): boolean {
    const { revision, state } = this.applied();
    // A restarted Raft actor begins with an earlier state.
    const entry = 'key' in filter && revision >= this.feed.compacted ? state.get(filter.key) : undefined;
    return this.feed.covers(filter, cursor, entry?.revision);
  }

  /** Adds a reader to the feed. It is interrupted while the copy lags, and once more when the copy has caught up. */
  follow(reader: FeedReader): void {
    this.feed.add(reader);
    this.#hasLagged ||= this.freshness.isLagging();
    if (!this.#lagCheck) this.#checkLag();
  }

  #checkLag(): void {
    this.#lagCheck = this.#clock.setTimer(() => {
      this.#lagCheck = undefined;
      if (!this.feed.hasReaders) return;
      if (this.#hasLagged || this.freshness.isLagging()) this.feed.interrupt();
      else this.#checkLag();
      this.#hasLagged = false;
    }, LAG_CHECK_MS);
  }

  #take({ index, entry, response }: AppliedEntry): void {
    const changes =
      entry.kind === 'command' ? this.#changesOf(entry.command as Command, response as Response, index) : [];
    for (const { key } of changes) this.expiry.note(key);
    const answer = response as KvResponse | null | undefined;
    if (answer?.type === 'granted' || answer?.type === 'revoked') this.expiry.note(answer.id);
    this.feed.push(index, changes);
  }

  /** Ends watches and timers. */
  close(): void {
    this.expiry.lead(false);
    this.isClosed = true;
    this.#lagCheck?.cancel();
    this.feed.interrupt();
  }
}
