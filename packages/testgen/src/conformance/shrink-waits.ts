import { stimulusOfStep } from '../steps/step.ts';
import type { ModelGraph, ModelPath } from './graph.ts';
import type { SystemMismatch } from './system.ts';

/** Maximum runs of the real system for all waits together. */
const MAX_TRIES = 100;

/** Shortens each wait of a failing run by bisection, the last one first. */
export async function shrinkWaits(
  graph: ModelGraph,
  found: SystemMismatch,
  attempt: (path: ModelPath) => Promise<SystemMismatch | undefined>,
): Promise<SystemMismatch> {
  const start = graph.start(found.test.input);
  let [best, tries] = [found, 0];
  for (let at = found.test.steps.length - 1; start && at >= 0; at--) {
    const stimuli = best.test.steps.map(stimulusOfStep);
    const stimulus = stimuli[at];
    if (!stimulus || !('wait' in stimulus)) continue;
    let [passes, fails] = [0, stimulus.wait];
    // Most waits end at a limit, or may have any length.
    const guesses = [fails - 1, 1];
    while (fails - passes > 1 && tries++ < MAX_TRIES) {
      const wait = guesses.shift() ?? Math.floor((passes + fails) / 2);
      const mismatch = await attempt(graph.follow(start, stimuli.with(at, { ...stimulus, wait })));
      if (mismatch) [best, fails] = [mismatch, wait];
      else passes = wait;
    }
  }
  return best;
}
