import { nextTurn } from '#platform';
import type { Clock } from './clock.ts';

/** Turns of actors in a row after which timers and the network get theirs. */
const MAX = 1_000;

/** Gives the actors of a system their turns: at once, but never so many that two actors who answer each other keep all else waiting. */
export class Turns {
  readonly #clock: Clock;
  #taken = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly soon = (turn: () => void): void => {
    if (++this.#taken < MAX) return queueMicrotask(turn);
    this.#taken = 0;
    this.later(turn);
  };

  /** Calls `turn` after pending promises and I/O. */
  readonly later = (turn: () => void): void => {
    let isOver = false;
    const once = () => {
      if (isOver) return;
      isOver = true;
      turn();
    };
    this.#clock.defer(once);
    // A simulated clock may stand still.
    nextTurn(once);
  };
}
