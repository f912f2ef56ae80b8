import type { App } from '../app/model/app.ts';
import { Budget } from '../world/work.ts';

/** The units of work for each stage, and for all stages of all searches of one check. */
export const DEFAULT_WORK = {
  complete: 30_000,
  /** Each search for values that follows a complete search. */
  completeValues: 100_000,
  chart: 180_000,
  values: 40_000,
  model: 120_000,
  random: 60_000,
  all: 320_000,
};
/** A stage gets this part of its work, even if the check has used up all of its own. */
const LEAST_SHARE = 1 / 4;

/** The state that the searches of one check share. The check searches again whenever it leaves out a guess. */
export class CheckProgress {
  spent = 0;
  /** Whether a search was not complete. The verdict can then no longer be `holds`. */
  isPartial = false;
  readonly #limits: typeof DEFAULT_WORK;

  constructor(limits = DEFAULT_WORK) {
    this.#limits = limits;
  }

  /** Runs a stage with its share of the work that is left. */
  async withWork<T>(app: App, name: keyof typeof DEFAULT_WORK, stage: () => Promise<T>): Promise<T> {
    const left = this.isPartial && name === 'complete' ? 0 : this.#limits.all - this.spent;
    const work = Math.max(LEAST_SHARE * this.#limits[name], Math.min(this.#limits[name], left));
    const budget = new Budget({ work, countsOverhead: true });
    const restore = app.useBudget(budget);
    const result = await stage();
    restore();
    this.spent += budget.spent;
    return result;
  }
}
