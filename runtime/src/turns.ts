import { nextTurn } from '#platform';
import { type Clock, systemClock } from './clock.ts';

/** Maximum number of consecutive actor turns before timers and I/O get to run. */
const MAX = 1_000;

/** In Node, `then` costs less than `queueMicrotask`, which creates an async resource. */
const RESOLVED = Promise.resolve();

/** Schedules actors in microtasks, but yields to the event loop regularly, so that two busy actors cannot starve it. */
export class TurnScheduler {
  readonly #clock: Clock;
  #taken = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly soon = (turn: () => void): void => {
    if (++this.#taken < MAX) return void RESOLVED.then(turn);
    this.#taken = 0;
    this.later(turn);
  };

  /** Calls `turn` after pending promises and I/O. */
  readonly later = (turn: () => void): void => {
    if (this.#clock === systemClock) return void nextTurn(turn);
    let isOver = false;
    const once = () => {
      if (isOver) return;
      isOver = true;
      turn();
    };
    this.#clock.defer(once);
    // Also schedule on the real event loop, because a virtual clock may never advance.
    nextTurn(once);
  };
}
