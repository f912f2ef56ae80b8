import { type EntityResult, LONG_POLL_MS, type StoredSnapshot } from '../../requests/requests.ts';
import { ABSENT_ENTITY, type EntityState } from '../../row/state.ts';
import { viewedSnapshotOf } from '../../row/view.ts';
import { withUnsent } from '../../row/waiting.ts';
import { idOfRow } from '../../values/ids.ts';
import type { RowView } from '../context.ts';
import { pause } from './pause.ts';

/** The most snapshots that are kept between two polls. A slower watcher skips the older ones. */
const MAX_KEPT = 256;

/** Makes a watcher pause. It would otherwise load an entity that keeps failing in an endless loop. */
const UNLOADED: EntityResult = { retry: 'it has left memory.', definite: true };

/** Shows readers and watchers the states of an entity that are stored, and can no longer be undone. */
export class Watchers {
  readonly #row: RowView;
  #latest = ABSENT_ENTITY;
  /** The recent states, while somebody watches. */
  #recent: { readonly state: EntityState; readonly at: number }[] | undefined;
  #polls: Set<() => void> | undefined;
  #polledAt = 0;
  #isClosed = false;

  constructor(row: RowView) {
    this.#row = row;
  }

  get isWatched(): boolean {
    return !!this.#recent && this.#row.host.context.clock.now() < this.#polledAt + 2 * LONG_POLL_MS;
  }

  add(state: EntityState): void {
    this.#latest = state;
    if (!this.isWatched) this.#recent = undefined;
    if (!this.#recent) return;
    const at = this.#row.host.context.clock.now();
    this.#recent = [...this.#recent.slice(1 - MAX_KEPT).filter((each) => each.at > at - LONG_POLL_MS), { state, at }];
    for (const answer of this.#polls ?? []) answer();
  }

  /** Call it when the latest state has been stored again, under a new revision. */
  undone(revision: number): void {
    this.#latest = { ...this.#latest, revision };
  }

  read(isWatch: boolean): StoredSnapshot | null {
    if (isWatch && this.#latest.actor) this.#watch();
    return this.#snapshotOf(this.#latest);
  }

  /** Resolves with the snapshots after a revision as soon as there are any, or else with none. */
  async poll(after: number, read: () => Promise<EntityResult>): Promise<EntityResult> {
    // A watcher that comes from another owner, or that is ahead of this copy, begins with a read.
    if (!this.isWatched || after > this.#latest.revision) {
      const result = await read();
      // If the watcher is still ahead, the store has gone back in time.
      if (!('snapshots' in result) || !result.snapshots[0] || result.snapshots[0].revision < after) return result;
      if (this.#isClosed) return UNLOADED;
    }
    this.#watch();
    const newer = () => this.#recent?.flatMap(({ state }) => (state.revision > after ? state : [])) ?? [];
    // The recent states omit undone steps, but a client may have read one from the store.
    const hasSeenUndone = (this.#recent?.at(-1)?.state.revision ?? 0) < after && after < this.#latest.revision;
    this.#polls ??= new Set();
    if (!hasSeenUndone && newer().length === 0) await pause(this.#row.host.context.clock, LONG_POLL_MS, this.#polls);
    const states = hasSeenUndone ? [this.#latest] : newer();
    if (states.length === 0 && this.#isClosed) return UNLOADED;
    return { snapshots: states.map((state) => ((state.deletedAt ?? 0) > after ? null : this.#snapshotOf(state))) };
  }

  close(): void {
    this.#isClosed = true;
    for (const answer of this.#polls ?? []) answer();
  }

  #watch(): void {
    const at = this.#row.host.context.clock.now();
    if (!this.isWatched) this.#recent = [{ state: this.#latest, at }];
    this.#polledAt = at;
  }

  #snapshotOf(state: EntityState): StoredSnapshot | null {
    const { host, id, outbox, state: newest } = this.#row;
    // The failure of a promise is stored without a new revision.
    const shown = newest.revision === state.revision ? { ...state, failures: newest.failures } : state;
    return withUnsent(viewedSnapshotOf(host.context, idOfRow(id), shown), outbox);
  }
}
