import { isInStep } from '@synod/statechart/internal';
import type { UnnamedTestCase } from '../play/play.ts';
import type { FailedRace } from '../steps/race.ts';
import { realTime } from '../values/real-time.ts';

/** A step that takes this much longer than its deadline and its own wait counts as hanging. */
const STEP_TIMEOUT_MS = 60_000;

/** Follows the steps of a run, and notices one that hangs. It sets no timer per step. */
export class StepTimer {
  static #latest: StepTimer | undefined;
  /** The last step that has passed; 0 is the start. */
  passed = -1;
  /** Describes the concurrent commands that follow the steps, once they have begun. */
  race: (() => FailedRace) | undefined;
  /** When the current step began. */
  since = realTime.now();
  readonly #test: UnnamedTestCase;
  readonly #leastMs: number;
  #cancel = () => {};
  #isClosed = false;

  constructor(test: UnnamedTestCase, deadlineMs: number, onHang: (limitMs: number) => void) {
    this.#test = test;
    this.#leastMs = STEP_TIMEOUT_MS + deadlineMs;
    const check = () => {
      const leftMs = this.since + this.limitMs - realTime.now();
      if (leftMs > 0) this.#cancel = realTime.after(Math.min(leftMs, this.#leastMs), check);
      else onHang(this.limitMs);
    };
    this.#cancel = realTime.after(this.#leastMs, check);
    StepTimer.#latest = this;
  }

  /**
   * The timer of the latest run, unless the model is computing the next one.
   * No timer fires during an endless loop, so the command reads this from an interrupt.
   */
  static get latest(): StepTimer | undefined {
    const timer = StepTimer.#latest;
    if (!timer) return undefined;
    return timer.#isClosed && isInStep() ? undefined : timer;
  }

  readonly onPassed = (step: number): void => {
    this.passed = step;
    this.since = realTime.now();
  };

  /** How long the current step may take. */
  get limitMs(): number {
    const step = this.#test.steps[this.passed];
    return this.#leastMs + (step && 'wait' in step ? step.wait : 0);
  }

  /** The run up to and including the current step. */
  get played(): UnnamedTestCase {
    return { ...this.#test, steps: this.#test.steps.slice(0, this.passed + 1) };
  }

  close(): void {
    this.#cancel();
    this.#isClosed = true;
  }
}
