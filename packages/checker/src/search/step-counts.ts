import { UNFAIR } from '../world/action.ts';
import type { Expansion } from '../world/expansion.ts';

/** Counts the steps of a search that show how much of a model it has exercised. */
export class StepCounts {
  machineSteps = 0;
  faults = 0;

  add(step: Expansion): void {
    const { kind, fair, outcome, actor } = step;
    if (fair === UNFAIR && kind !== 'request') this.faults++;
    if (outcome && (!outcome.isIdle || outcome.next !== step.before(actor))) this.machineSteps++;
  }
}
