import type { ProgressBuffer } from '../../progress/buffer.ts';
import type { ProgressCursor } from '../../progress/cursor.ts';
import { changesSince, type ProgressChange } from '../../progress/logs.ts';
import { LONG_POLL_MS } from '../../requests/requests.ts';
import type { EntityState } from '../../row/state.ts';
import type { RowView } from '../context.ts';
import { pause } from './pause.ts';

/** A step that has ended a promise, with the progress just before it. */
interface Ending {
  readonly state: EntityState;
  readonly buffers: readonly ProgressBuffer[];
}

/** The state that an entity keeps for the watchers of its progress. */
export class ProgressPolls {
  /** Each answers a waiting poll. */
  readonly waiting = new Set<() => void>();
  readonly #row: RowView;
  readonly #endings = new Set<Ending>();
  readonly #expiries = new Set<() => void>();
  #keepsEndingsUntil = Number.NEGATIVE_INFINITY;

  constructor(row: RowView) {
    this.#row = row;
  }

  /** A subscriber in code gets no view with the result, so it needs a promise's last reports. */
  keepEndings(): void {
    this.#keepsEndingsUntil = this.#row.host.context.clock.now() + 2 * LONG_POLL_MS;
  }

  addEnding(ending: Ending): void {
    const { progress, context } = this.#row.host;
    if (context.clock.now() > this.#keepsEndingsUntil) return;
    const release = progress.retain(this.#row.id, ending.buffers);
    this.#endings.add(ending);
    void pause(context.clock, LONG_POLL_MS, this.#expiries).then(() => {
      this.#endings.delete(ending);
      release();
    });
  }

  /** Returns the changes for a watcher. With `state`, they lead only up to that step, which has ended a promise. */
  read(after: number, cursor: ProgressCursor): { changes: ProgressChange[]; state: EntityState | undefined } {
    const ending = cursor.wantsEndings ? [...this.#endings].find(({ state }) => state.revision > after) : undefined;
    const logs = (ending?.buffers ?? this.#row.host.progress.buffersOf(this.#row.id)).map(({ log }) => log);
    return { changes: changesSince(cursor.known, logs), state: ending?.state };
  }

  wake(): void {
    for (const answer of this.waiting) answer();
  }

  close(): void {
    this.wake();
    for (const expire of this.#expiries) expire();
  }
}
