import { isSynodError } from '@synod/protocol';
import type { Subscription } from 'rxjs';
import type { EntitySnapshot } from '../../snapshot-types.ts';
import type { Entity } from '../../types.ts';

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
