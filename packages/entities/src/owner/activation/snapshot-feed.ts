import type { Clock } from '@synod/runtime';
import { LONG_POLL_MS } from '../../requests.ts';
import type { EntityState } from '../../row/state.ts';

/** The most snapshots that are kept between two polls. A slower watcher skips the older ones. */
const MAX_KEPT = 256;

/** The recent states of an entity that somebody watches. */
export class SnapshotFeed {
  readonly #clock: Clock;
  #states: { readonly state: EntityState; readonly at: number }[];
  readonly #polls = new Set<() => void>();
  #polledAt: number;

  constructor(clock: Clock, state: EntityState) {
    this.#clock = clock;
    this.#polledAt = clock.now();
    this.#states = [{ state, at: this.#polledAt }];
  }

  get isWatched(): boolean {
    return this.#clock.now() < this.#polledAt + 2 * LONG_POLL_MS;
  }

  get revision(): number {
    return this.#states.at(-1)?.state.revision ?? 0;
  }

  add(state: EntityState): void {
    const at = this.#clock.now();
    this.#states = [...this.#states.slice(1 - MAX_KEPT).filter((each) => each.at > at - LONG_POLL_MS), { state, at }];
    this.answerAll();
  }

  /** Resolves with the states after a revision as soon as there are any, or else with none. */
  async poll(after: number): Promise<EntityState[]> {
    this.#polledAt = this.#clock.now();
    const newer = () => this.#states.filter(({ state }) => state.revision > after);
    if (newer().length === 0)
      await new Promise<void>((resolve) => {
        const answer = () => {
          timer.cancel();
          this.#polls.delete(answer);
          resolve();
        };
        const timer = this.#clock.setTimer(answer, LONG_POLL_MS);
        this.#polls.add(answer);
      });
    return newer().map(({ state }) => state);
  }

  answerAll(): void {
    for (const answer of this.#polls) answer();
  }
}
