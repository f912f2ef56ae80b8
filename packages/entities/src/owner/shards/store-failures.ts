import { isSynodError, type SynodError } from '@synod/protocol';
import type { Clock, Timer } from '@synod/runtime';
import type { EntityResult } from '../../requests/requests.ts';
import { type SpaceRules, spaceRulesAfter } from '../../table/full-disk.ts';
import type { RowLocation } from '../context.ts';

/**
 * The longest pause after a failure, and how long an entity may keep failing before its callers get the error.
 * In milliseconds.
 */
const MAX_PAUSE_MS = 1_000;
const GIVE_UP_MS = 5_000;

interface Failure {
  readonly location: RowLocation;
  /** Unset unless the store was the cause. */
  readonly error: SynodError | undefined;
  readonly since: number;
  readonly retryAt: number;
  needsWake: boolean;
}

/**
 * The entities that have left memory after a failure. It loads each again, because it may have unfinished work. It
 * also delays their requests, because each load starts the entity's promises again.
 */
export class StoreFailures {
  readonly #clock: Clock;
  readonly #wake: (location: RowLocation) => boolean;
  /** By row id. */
  readonly #failures = new Map<string, Failure>();
  #timer: Timer | undefined;

  /** `wake` returns false if there is no space for the entity. */
  constructor(clock: Clock, wake: (location: RowLocation) => boolean) {
    this.#clock = clock;
    this.#wake = wake;
  }

  add(location: RowLocation, cause: unknown): void {
    const now = this.#clock.now();
    const since = this.#failures.get(location.id)?.since ?? now;
    const retryAt = now + Math.min(MAX_PAUSE_MS, 2 * (now - since));
    const error = isSynodError(cause, 'ENTITY_STORE_UNAVAILABLE') ? cause : undefined;
    this.#failures.set(location.id, { location, error, since, retryAt, needsWake: true });
    this.#timer ??= this.#clock.setTimer(() => this.#retry(), MAX_PAUSE_MS);
  }

  has(id: string): boolean {
    return this.#failures.has(id);
  }

  spaceRulesOf(id: string): SpaceRules {
    return spaceRulesAfter(this.#failures.get(id)?.error);
  }

  /** The result for a request that arrives during a pause. */
  resultFor(id: string): EntityResult | undefined {
    const failure = this.#failures.get(id);
    if (!failure?.error || this.#clock.now() >= failure.retryAt) return undefined;
    const { error, since } = failure;
    return this.#clock.now() - since >= GIVE_UP_MS ? { error } : { retry: error.message, definite: true };
  }

  close(): void {
    this.#timer?.cancel();
  }

  #retry(): void {
    for (const [id, failure] of [...this.#failures]) {
      if (failure.needsWake) failure.needsWake = !this.#wake(failure.location);
      else if (failure.retryAt + MAX_PAUSE_MS < this.#clock.now()) this.#failures.delete(id);
    }
    this.#timer = this.#failures.size > 0 ? this.#clock.setTimer(() => this.#retry(), MAX_PAUSE_MS) : undefined;
  }
}
