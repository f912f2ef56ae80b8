import { SynodError } from '@synod/protocol';
import type { Exercise, ExerciseStep, PlayedCluster, VisitorActions } from '@synod/protocol/internal/verify';
import { describeError } from '@synod/statechart/internal';
import { type Micros, micros } from '../time.ts';

/** Plays the steps of an exercise, and watches for its outcome. */
export class ExercisePlayer {
  readonly #steps: readonly ExerciseStep[];
  /** The number of steps that are done. The outcome counts as the last one. */
  #done = 0;
  #since: Micros = 0;

  constructor({ steps, outcome }: Exercise) {
    this.#steps = [...steps, outcome];
  }

  get progress(): { readonly done: number; readonly isSeen: boolean } {
    return { done: Math.min(this.#done, this.#steps.length - 1), isSeen: this.#done === this.#steps.length };
  }

  /** The earliest time of the next step. */
  get due(): Micros {
    const step = this.#steps[this.#done];
    return step ? this.#since + micros(step.afterMs ?? 0) : Number.POSITIVE_INFINITY;
  }

  /** Takes the next step if it is due. Returns whether it was. */
  step(now: Micros, cluster: PlayedCluster & VisitorActions): boolean {
    const step = this.#steps[this.#done];
    if (!step || now < this.due) return false;
    try {
      if (step.when && !step.when(cluster)) return false;
      step.act?.(cluster);
    } catch (cause) {
      throw new SynodError('EXERCISE_FAILED', `The step "${step.text}" has failed. ${describeError(cause)}`, { cause });
    }
    this.#done++;
    this.#since = now;
    return true;
  }
}
