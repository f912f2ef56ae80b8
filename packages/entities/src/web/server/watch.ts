import { isSynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import type { Subscription } from 'rxjs';
import { rowIdOf } from '../../ids.ts';
import { stateIfReadable } from '../../row/state.ts';
import type { EntitySnapshot } from '../../snapshot-types.ts';
import type { Entity } from '../../types.ts';
import type { EntityService } from './service.ts';

const ROUND_MS = 1_000;

/** The most rows in a round. The rows of finished entities may be large, and seldom change. */
const ROUND_ROWS = { missing: 256, finished: 16 };

/** The latest snapshot of one entity, which all its subscribers on a handler share. */
export class SharedWatch {
  readonly listeners = new Set<(id: string) => void>();
  /** Undefined while the entity is missing, or after a failure. */
  snapshot: EntitySnapshot | undefined;
  failure: unknown;
  /** When a stream last read the entity, by the system's clock. */
  readAt = 0;
  readonly #entity: Entity;
  #upstream: Subscription | undefined;
  #revision = 0;
  #changes = 0;

  constructor(entity: Entity) {
    this.#entity = entity;
  }

  /** A missing or finished entity cannot be followed, so only `refresh` finds its creation or deletion. */
  get isFollowing(): boolean {
    return this.#upstream?.closed === false;
  }

  /** Whether the entity is known to be missing or finished. */
  get isDormant(): boolean {
    return this.#changes > 0 && !this.isFollowing && !this.failure;
  }

  /** Reads the entity, and follows it from there. It never rejects. */
  async refresh(): Promise<void> {
    const changes = this.#changes;
    try {
      const snapshot = await this.#entity.getSnapshot();
      const revision = snapshot?.revision ?? 0;
      const isOvertaken = changes !== this.#changes && revision <= this.#revision;
      if (isOvertaken || this.listeners.size === 0) return;
      // The entity was deleted, or its store was restored.
      if (revision < this.#revision) this.stop();
      if (this.isFollowing && revision === this.#revision) return;
      this.#set(snapshot);
      if (snapshot && snapshot.status !== 'done' && !this.isFollowing) this.#follow();
    } catch (error) {
      if (!this.isFollowing) this.#set(undefined, error);
    }
  }

  stop(): void {
    this.#upstream?.unsubscribe();
  }

  #follow(): void {
    this.#upstream = this.#entity.snapshots$.subscribe({
      next: (snapshot) => snapshot.revision >= this.#revision && this.#set(snapshot),
      error: (error: unknown) => this.#set(undefined, isSynodError(error, 'ENTITY_NOT_FOUND') ? undefined : error),
      complete: () => {
        if (this.snapshot?.status === 'done') return;
        this.#set(undefined);
        void this.refresh();
      },
    });
  }

  #set(snapshot: EntitySnapshot | undefined, failure?: unknown): void {
    const isSame = !this.isFollowing && snapshot?.revision === this.snapshot?.revision && failure === this.failure;
    this.snapshot = snapshot;
    this.failure = failure;
    this.#revision = snapshot?.revision ?? this.#revision;
    this.#changes++;
    if (!isSame) for (const listener of this.listeners) listener(this.#entity.id);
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

  watchOf(id: string): SharedWatch {
    const watch = this.#watches.get(id) ?? new SharedWatch(this.#service.entities.get(id));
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
    const [room, due] = [{ ...ROUND_ROWS }, new Map<string, SharedWatch>()];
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
      if ((state?.actor ? state.revision : undefined) !== watch.snapshot?.revision) await watch.refresh();
    } catch {
      // The read at the next heartbeat reports a lasting outage.
    }
    this.#reading.delete(watch);
  }
}
