import { Observable, type Subscriber } from 'rxjs';
import type { Clock, Timer } from '../clock.ts';

/** Why messages between this node and another one may have been lost. */
export type Interruption = 'session-ended' | 'node-restarted' | 'node-unreachable';

/** A listener is told no sooner after its start, so that one which sends again and listens again cannot spin. */
const MIN_AGE_MS = 1_000;

interface Listener {
  readonly subscriber: Subscriber<Interruption>;
  readonly since: number;
  timer?: Timer;
}

/** Tells the watches that a session has ended with a possible loss. */
export class Interruptions {
  readonly #clock: Clock;
  readonly #listeners = new Map<string, Set<Listener>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Emits the next interruption between this node and `node`, then completes. */
  next(node: string): Observable<Interruption> {
    return new Observable((subscriber) => {
      const listener: Listener = { subscriber, since: this.#clock.now() };
      const listeners = this.#listeners.get(node) ?? new Set();
      this.#listeners.set(node, listeners.add(listener));
      return () => {
        listener.timer?.cancel();
        listeners.delete(listener);
        if (listeners.size === 0) this.#listeners.delete(node);
      };
    });
  }

  /** Tells the listeners that began before the time `before`. They run later, outside the session's step. */
  announce(node: string, reason: Interruption, before = Number.POSITIVE_INFINITY): void {
    for (const listener of this.#listeners.get(node) ?? []) {
      const { subscriber, since } = listener;
      if (since >= before) continue;
      const tell = () => {
        subscriber.next(reason);
        subscriber.complete();
      };
      listener.timer ??= this.#clock.setTimer(tell, Math.max(0, since + MIN_AGE_MS - this.#clock.now()));
    }
  }

  close(): void {
    for (const listeners of this.#listeners.values()) for (const { subscriber } of listeners) subscriber.complete();
  }
}
