import type { StateExpansion } from '../space/expansion.ts';

/** Counts a search's machine steps and fault steps, to show how much of the model it exercised. */
export class StepCounts {
  machineSteps = 0;
  faults = 0;

  add(step: StateExpansion): void {
    const { outcome, actor } = step;
    if (step.isFault || step.losesMessage) this.faults++;
    if (outcome && (!outcome.isIdle || outcome.next !== step.before(actor))) this.machineSteps++;
  }
}
