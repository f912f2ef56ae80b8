import type { TreeActor } from '../tree/actor.ts';
import type { StepTransaction } from './transaction.ts';

/**
 * Remembers how far each schedule has come, by its actor and the name of its delay. All times of a schedule up to its
 * position are dealt with. A later time that has passed when the schedule starts again was missed.
 */
export class SchedulePositions {
  readonly #byActor = new WeakMap<TreeActor, ReadonlyMap<string, number>>();

  of(actor: TreeActor): ReadonlyMap<string, number> | undefined {
    return this.#byActor.get(actor);
  }

  /** A position never moves back, so that no time comes twice if the clock is set back. */
  advance(actor: TreeActor, name: string, time: number, step?: StepTransaction): void {
    const before = this.#byActor.get(actor) ?? new Map<string, number>();
    this.#byActor.set(actor, new Map(before).set(name, Math.max(time, before.get(name) ?? time)));
    step?.onUndo(() => this.#byActor.set(actor, before));
  }
}
