import fc from 'fast-check';
import { minimiseSteps } from '../explore/minimise.ts';
import type { MachineViolation } from '../properties/property.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { unlessThrown } from '../values/unless-thrown.ts';
import { runWalkCommands, type WalkArbitrary } from './draw.ts';
import type { PropertyFailure } from './explored.ts';
import type { FirstViolation } from './runs.ts';
import { XStateShadowRun } from './shadow-run.ts';
import { PropertyWalk, type PropertyWalkOptions } from './walk.ts';

/** The step budget for shrinking. It keeps shrinking to a few seconds, however long the runs are. */
const MAX_STEPS = 10_000;

/** Shrinks a failing run: fast-check simplifies its values, then unnecessary steps are removed. Without `drawn`, the run stays as it is. */
export function shrinkViolation(
  first: FirstViolation,
  settings: PropertyWalkOptions,
  drawn?: { readonly arbitrary: WalkArbitrary; readonly seed: number },
): PropertyFailure {
  const about = optionsForViolation(settings, first.broken);
  let { input, steps } = first;
  let walk: PropertyWalk | undefined;
  let spent = 0;
  const fails = <T>(run: (walk: PropertyWalk, input: unknown, moves: T) => void, given: unknown, moves: T) => {
    const tried = new PropertyWalk(about);
    // Ignore unrelated errors in a shrunk run.
    unlessThrown(() => run(tried, given, moves));
    spent += tried.steps.length;
    if (tried.found) [walk, input, steps] = [tried, given, tried.steps];
    return tried === walk;
  };
  if (drawn) {
    const passes = fc.property(...drawn.arbitrary, (given, commands) => {
      const opening = first.opening ?? { input: given, stimuli: [] };
      return spent > MAX_STEPS || !fails((tried) => runWalkCommands(tried, opening, commands), opening.input, commands);
    });
    fc.check(passes, { numRuns: 1, seed: drawn.seed, path: String(first.run) });
    minimiseSteps(steps.map(stimulusOfStep), (fewer) => fails(replayStimuli, input, fewer));
  }
  fails(replayStimuli, input, steps.map(stimulusOfStep));
  return {
    ...(walk?.found?.broken ?? first.broken),
    ...walk?.explain(),
    input,
    steps,
    foundIn: first.steps.length,
    path: String(first.run),
  };
}

/** Returns options for runs that look for one violation only. */
export function optionsForViolation(settings: PropertyWalkOptions, about: MachineViolation): PropertyWalkOptions {
  const options = { real: about.kind === 'real', roundTrip: about.kind === 'roundTrip' };
  return {
    ...settings,
    properties: settings.properties.filter(({ name, kind }) => name === about.property && kind === about.kind),
    about,
    ...((options.real || options.roundTrip) && {
      shadow: () => new XStateShadowRun(settings.subject, { ...options, tried: new Set(), lost: new Set() }),
    }),
  };
}

/** Replays stimuli, stopping at the first one that is not possible. */
export function replayStimuli(walk: PropertyWalk, input: unknown, stimuli: readonly Stimulus[]): void {
  walk.start(input);
  for (const stimulus of stimuli) {
    if (!walk.isOpen || !walk.canTake(stimulus)) break;
    walk.take(stimulus);
  }
  walk.end();
}
