import { isSynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import { Subscription } from 'rxjs';
import type { EntitySnapshot } from '../../api/snapshot-types.ts';
import { SnapshotCopy } from '../../client/snapshot-copy.ts';
import { cursorOf, progressAfter } from '../../progress/cursor.ts';
import type { ProgressLog } from '../../progress/logs.ts';
import { LONG_POLL_MS } from '../../requests/requests.ts';
import { stateIfReadable } from '../../row/state.ts';
import { rowIdOf } from '../../values/ids.ts';
import { UpdatePace } from './pace.ts';
import type { EntityService } from './service.ts';

const ROUND_MS = 1_000;

/**
 * An owner answers a poll at least every five seconds.
 * After this many milliseconds without, the view counts as outdated.
 */
const OVERDUE_MS = 2 * LONG_POLL_MS;

/** The most rows in a round. The rows of finished entities may be large, and seldom change. */
const ROUND_ROWS = { missing: 256, finished: 16 };

const NO_PROGRESS: readonly ProgressLog[] = [];

/** The latest snapshot and progress of one entity, which all its subscribers on a handler share. */
export class SharedWatch {
  readonly listeners = new Set<(id: string) => void>();
  /** They are called if only the progress has changed. */
  readonly progressListeners = new Set<(id: string) => void>();
  /** The progress of the promises that run in `snapshot`. */
  progress = NO_PROGRESS;
  /** Undefined while the entity is missing, or after a failure. */
  snapshot: EntitySnapshot | undefined;
  /** Why the entity's changes do not arrive at present. */
  failure: unknown;
  /** When a stream last read the entity, by the system's clock. */
  readAt = 0;
  readonly #service: EntityService;
  readonly #id: string;
  #following: Subscription | undefined;
  #revision = 0;
  #changes = 0;

  constructor(service: EntityService, id: string) {
    this.#service = service;
    this.#id = id;
  }

  /** A missing or finished entity cannot be followed, so only `refresh` finds its creation or deletion. */
  get isFollowing(): boolean {
    return this.#following?.closed === false;
  }

  /** Whether the entity is missing or finished, or its last read has failed. */
  get isDormant(): boolean {
    return this.#changes > 0 && !this.isFollowing;
  }

  /** Reads the entity, and follows it from there. It never rejects. */
  async refresh(): Promise<void> {
    const changes = this.#changes;
    try {
      const { snapshot, progress } = await this.#read();
      const revision = snapshot?.revision ?? 0;
      const isOvertaken = changes !== this.#changes && !this.failure && revision <= this.#revision;
      if (isOvertaken || this.listeners.size === 0) return;
      // The entity was deleted, or its store was restored.
      if (revision < this.#revision) this.stop();
      if (this.isFollowing && revision === this.#revision) return;
      this.#set(snapshot, undefined, progress);
      if (snapshot && snapshot.status !== 'done' && !this.isFollowing) void this.#follow();
    } catch (error) {
      if (!this.isFollowing) this.#set(undefined, error);
    }
  }

  stop(): void {
    this.#following?.unsubscribe();
  }

  async #read(): Promise<{ snapshot: EntitySnapshot | undefined; progress?: readonly ProgressLog[] }> {
    const snapshot = await this.#service.entities.get(this.#id).getSnapshot();
    const isKnown = this.isFollowing && snapshot?.revision === this.#revision;
    if (isKnown || !this.#service.options.progress || !snapshot?.waiting?.promises.length) return { snapshot };
    const { last, progress } = await this.#ask(snapshot.revision - 1);
    return { snapshot: last === null ? undefined : (last ?? snapshot), progress };
  }

  /** Polls the owner. `last` is null after a deletion, and undefined without a new step. */
  async #ask(after: number, following?: Subscription) {
    const { calls, owner } = this.#service.parts;
    const known = this.progress;
    const cursor = this.#service.options.progress && { cursor: cursorOf(known) };
    const operation = { type: 'poll', after, isServed: true, ...cursor } as const;
    const answer = await calls.request(this.#id, operation, OVERDUE_MS, following);
    const stored = answer.at(-1);
    const last = stored && (new SnapshotCopy(owner, stored) as EntitySnapshot);
    return { last, progress: progressAfter(known, answer) };
  }

  /** Unlike `snapshots$`, which waits through an outage, this reports each poll that fails. */
  async #follow(): Promise<void> {
    const following = new Subscription();
    const pace = new UpdatePace();
    this.#following = following;
    while (!following.closed) {
      try {
        await this.#poll(following);
        if (!following.closed) await pace.count(this.#service.instance.clock);
      } catch (error) {
        if (following.closed) return;
        if (isSynodError(error, 'SYSTEM_STOPPED')) return this.#restart();
        if (!this.failure) this.#set(undefined, error);
        if (isSynodError(error, 'ENTITY_BUSY')) this.#service.instance.warn(error.code, error.message);
        await new Promise<void>((resolve) => this.#service.instance.clock.setTimer(resolve, ROUND_MS));
      }
    }
  }

  async #poll(following: Subscription): Promise<void> {
    const changes = this.#changes;
    // After a failure, the poll asks for the known revision again, which the owner answers at once.
    const after = this.#revision - (this.failure ? 1 : 0);
    const { last, progress } = await this.#ask(after, following);
    if (following.closed) return;
    // A read has overtaken this answer, so its progress may be older than the known one.
    const isOvertaken = changes !== this.#changes;
    if (last === undefined && !this.failure) return isOvertaken ? undefined : this.#setProgress(progress);
    if (!last || last.revision < after) return this.#restart();
    if (last.revision < this.#revision || (isOvertaken && last.revision === this.#revision)) {
      if (this.snapshot?.status === 'done') this.stop();
      return;
    }
    this.#set(last, undefined, progress);
    if (last.status === 'done') this.stop();
  }

  /** Begins with a new read, after a deletion, a restore of the store, a hot reload or a shutdown. */
  async #restart(): Promise<void> {
    this.stop();
    await this.refresh();
    for (const listener of this.listeners) listener(this.#id);
  }

  #setProgress(progress: readonly ProgressLog[]): void {
    if (progress === this.progress) return;
    this.progress = progress;
    for (const listener of this.progressListeners) listener(this.#id);
  }

  #set(snapshot: EntitySnapshot | undefined, failure?: unknown, progress = NO_PROGRESS): void {
    const isSame = !this.isFollowing && snapshot?.revision === this.snapshot?.revision && failure === this.failure;
    this.snapshot = snapshot;
    this.failure = failure;
    this.#revision = snapshot?.revision ?? this.#revision;
    this.#changes++;
    this.#setProgress(progress);
    if (!isSame) for (const listener of this.listeners) listener(this.#id);
  }
}

/** The watches of a handler. It polls the rows of missing and finished entities, whose changes no owner reports. */
export class SharedWatches {
  readonly #service: EntityService;
  /** The watches that have waited longest for a poll come first. */
  readonly #watches = new Map<string, SharedWatch>();
  readonly #reading = new Set<SharedWatch>();
  #timer: Timer | undefined;

  constructor(service: EntityService) {
    this.#service = service;
  }

  get size(): number {
    return this.#watches.size;
  }

  has(id: string): boolean {
    return this.#watches.has(id);
  }

  watchOf(id: string): SharedWatch {
    const watch = this.#watches.get(id) ?? new SharedWatch(this.#service, id);
    this.#watches.set(id, watch);
    this.#timer ??= this.#service.instance.clock.setTimer(() => this.#poll(), ROUND_MS);
    return watch;
  }

  /** Lets the streams that wait for an entity follow it at once. */
  noteWrite(id: string): void {
    const watch = this.#watches.get(id);
    if (watch && !watch.isFollowing) void watch.refresh();
  }

  stopIfUnused(id: string, watch: SharedWatch): void {
    if (watch.listeners.size > 0) return;
    watch.stop();
    this.#watches.delete(id);
    if (this.#watches.size === 0) this.#timer = void this.#timer?.cancel();
  }

  #poll(): void {
    const room = { ...ROUND_ROWS };
    const due = new Map<string, SharedWatch>();
    for (const [id, watch] of this.#watches)
      if (watch.isDormant && !this.#reading.has(watch) && room[watch.snapshot ? 'finished' : 'missing']-- > 0)
        due.set(id, watch);
    for (const [id, watch] of due) {
      this.#watches.delete(id);
      this.#watches.set(id, watch);
      void this.#read(id, watch);
    }
    this.#timer = this.#service.instance.clock.setTimer(() => this.#poll(), ROUND_MS);
  }

  /** The table joins the loads of a round. The owner is asked only after a change. */
  async #read(id: string, watch: SharedWatch): Promise<void> {
    this.#reading.add(watch);
    try {
      const state = stateIfReadable(await this.#service.instance.table.load(rowIdOf(id)));
      if (watch.failure || (state?.actor ? state.revision : undefined) !== watch.snapshot?.revision)
        await watch.refresh();
    } catch {
      // The read at the next heartbeat reports a lasting outage.
    }
    this.#reading.delete(watch);
  }
}
