import { isSynodError } from '@synod/protocol';

/** What to do with an actor whose machine threw, or whose storage failed. */
export type Directive =
  /** Restart it from its durable fields, after a delay. */
  | 'restart'
  /** Stop it and notify its watchers. */
  | 'stop'
  /** Keep its name and its stored state, and refuse its messages until `system.resume`. */
  | 'park'
  /** Stop the whole system. `system.closed` resolves with the error. */
  | 'escalate';

/**
 * Options for the supervision of an actor.
 * Without them, an app's machine refuses an event on which it throws. With them, that is a failure like any other.
 */
export interface Supervision {
  /** What to do after a failure, or a function that decides from the error. Default `restart`. */
  readonly onFailure?: Directive | ((error: unknown) => Directive);
  /** The first delay before a restart, in milliseconds. Default 100. */
  readonly minDelayMs?: number;
  /** The longest delay, in milliseconds. Default 10,000. */
  readonly maxDelayMs?: number;
  /**
   * Maximum number of restarts within `withinMs`. The next failure is escalated.
   * Restarts because of a full or failing disk do not count: another actor could not write either.
   * Without this option, the limit is 10, and an app's machine is parked instead.
   */
  readonly maxRestarts?: number;
  /** The window for `maxRestarts`, in milliseconds. Default 60,000. */
  readonly withinMs?: number;
}

/** The supervisor's decision about one failure. */
export type SupervisorDecision =
  | { readonly directive: 'stop' | 'park' | 'escalate' }
  | { readonly directive: 'restart'; readonly delayMs: number; readonly attempt: number };

/**
 * Decides what happens after failures of one actor. The delay grows exponentially with the restarts in the window.
 * Jitter of up to half the delay prevents actors that failed together from restarting together.
 */
export class Supervisor {
  readonly #options: Required<Supervision>;
  readonly #random: () => number;
  #restarts: { readonly at: number; readonly isForDisk: boolean }[] = [];

  /** Whether the actor has not changed since its last failure. */
  #isStuck = false;
  readonly #parks: boolean;

  /** With `parks`, too many restarts park the actor. Restarts without progress then count even outside the window. */
  constructor(options: Supervision, random: () => number, parks = false) {
    this.#parks = parks;
    this.#random = random;
    this.#options = {
      onFailure: options.onFailure ?? 'restart',
      minDelayMs: options.minDelayMs ?? 100,
      maxDelayMs: options.maxDelayMs ?? 10_000,
      maxRestarts: options.maxRestarts ?? 10,
      withinMs: options.withinMs ?? 60_000,
    };
  }

  /** Call when the actor has changed its state or context. */
  progressed(): void {
    this.#isStuck = false;
  }

  /** `now`: milliseconds on the system's clock. With `halts`, the actor is parked in place of a restart. */
  decide(error: unknown, now: number, halts = false): SupervisorDecision {
    const { onFailure, minDelayMs, maxDelayMs, maxRestarts, withinMs } = this.#options;
    const directive = typeof onFailure === 'function' ? onFailure(error) : onFailure;
    if (directive !== 'restart') return { directive };
    if (halts) return { directive: 'park' };
    this.#restarts = this.#restarts.filter(({ at, isForDisk }) => at > now - withinMs || (this.#isStuck && !isForDisk));
    this.#isStuck = this.#parks;
    const isForDisk = isSynodError(error, 'STORAGE_FULL') || isSynodError(error, 'STORAGE_FAILED');
    const counted = this.#restarts.filter((restart) => !restart.isForDisk).length;
    if (!isForDisk && counted >= maxRestarts) return { directive: this.#parks ? 'park' : 'escalate' };
    this.#restarts.push({ at: now, isForDisk });
    const attempt = this.#restarts.length;
    const delay = Math.min(maxDelayMs, minDelayMs * 2 ** (attempt - 1));
    return { directive: 'restart', attempt, delayMs: delay * (1 - this.#random() / 2) };
  }
}
