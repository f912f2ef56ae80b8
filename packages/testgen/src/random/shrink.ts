import { unlessThrown } from '@synod/statechart/internal';
import fc from 'fast-check';
import { minimiseSteps } from '../explore/minimise.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { runWalkCommands, type WalkArbitrary } from './draw.ts';
import type { PropertyFailure } from './explored.ts';
import { guessIn } from './guesses.ts';
import { PropertyWalk, type PropertyWalkOptions, type ViolatingRun } from './walk.ts';

/** The step budget for shrinking. It keeps shrinking to a few seconds, however long the runs are. */
const MAX_STEPS = 10_000;

/** The first run that violated a property. */
export interface FirstViolation extends ViolatingRun {
  /** The number of the run. */
  readonly run: number;
  readonly opening: StimulusScript | undefined;
}

/**
 * Takes a run that looks for one violation only, and ignores other errors.
 * `sure` is set if it has the violation without a guess.
 */
export function violationAfter(
  settings: PropertyWalkOptions,
  about: MachineViolation,
  run: (walk: PropertyWalk) => void,
) {
  const properties = settings.properties.filter(({ name, kind }) => name === about.property && kind === about.kind);
  const comparisons = { real: about.kind === 'real', roundTrip: about.kind === 'roundTrip' };
  const walk = new PropertyWalk({ ...settings, ...comparisons, properties, about });
  unlessThrown(() => run(walk));
  return { walk, sure: walk.found && !guessIn(settings, walk.found) ? walk.found : undefined };
}

/**
 * Shrinks a failing run: fast-check simplifies its values, then unnecessary steps are removed.
 * Without `drawn`, the run stays as it is.
 */
export function shrinkViolation(
  first: FirstViolation,
  settings: PropertyWalkOptions,
  drawn?: { readonly arbitrary: WalkArbitrary; readonly seed: number },
): PropertyFailure {
  let best: ViolatingRun = first;
  let bestWalk: PropertyWalk | undefined;
  let spent = 0;
  const fails = (run: (walk: PropertyWalk) => void): boolean => {
    const { walk, sure } = violationAfter(settings, first.broken, run);
    spent += walk.steps.length;
    if (sure) [best, bestWalk] = [sure, walk];
    return sure !== undefined;
  };
  const failsWith = (stimuli: readonly Stimulus[]) => fails((walk) => walk.replay(best.input, stimuli));
  if (drawn) {
    const passes = fc.property(...drawn.arbitrary, (input, commands) => {
      const opening = first.opening ?? { input, stimuli: [] };
      return spent > MAX_STEPS || !fails((walk) => runWalkCommands(walk, opening, commands));
    });
    fc.check(passes, { numRuns: 1, seed: drawn.seed, path: String(first.run) });
    minimiseSteps(best.steps.map(stimulusOfStep), failsWith);
  }
  failsWith(best.steps.map(stimulusOfStep));
  const { broken, input, steps } = best;
  return { ...broken, ...bestWalk?.explain(), input, steps, foundIn: first.steps.length, path: String(first.run) };
}
