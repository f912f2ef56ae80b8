import fc from 'fast-check';
import { minimiseSteps } from '../explore/minimise.ts';
import type { MachineViolation } from '../properties/property.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Stimulus, TestStep } from '../steps/test-case.ts';
import { runWalkCommands, type WalkGenerator } from './draw.ts';
import type { PropertyFailure } from './explored.ts';
import type { FirstViolation } from './runs.ts';
import { XStateShadowRun } from './shadow-run.ts';
import { PropertyWalk, type PropertyWalkOptions } from './walk.ts';

/** The step budget for shrinking. It keeps shrinking to a few seconds, however long the runs are. */
const MAX_STEPS = 10_000;

/** Shrinks a failing run: first with fast-check, then by removing unnecessary steps. */
export async function shrinkViolation(
  first: FirstViolation,
  settings: PropertyWalkOptions,
  draw: WalkGenerator,
  isOver: () => Promise<boolean>,
): Promise<PropertyFailure> {
  const about = optionsForViolation(settings, first.broken);
  let found: { readonly input: unknown; readonly steps: readonly TestStep[] } = first;
  let steps = 0;
  const property = draw.property(async (input, commands) => {
    if (steps > MAX_STEPS || (await isOver())) return;
    const walk = new PropertyWalk(about);
    // Ignore unrelated errors in a shrunk run.
    await runWalkCommands(walk, input, commands).catch(() => {});
    steps += walk.steps.length;
    if (!walk.found) return;
    found = { input, steps: walk.steps };
    throw new Error(first.broken.property);
  });
  await fc.check(property, { numRuns: 1, seed: draw.seed, path: String(first.run) });
  const { input } = found;
  const retake = (stimuli: readonly Stimulus[]): PropertyWalk | undefined => {
    const walk = new PropertyWalk(about);
    try {
      replayStimuli(walk, input, stimuli);
    } catch {
      return undefined;
    }
    return walk.found && walk;
  };
  const stimuli = found.steps.map(stimulusOfStep);
  const shortest = (await isOver()) ? stimuli : minimiseSteps(stimuli, (each) => retake(each) !== undefined);
  const walk = retake(shortest);
  return {
    ...(walk?.found?.broken ?? first.broken),
    ...walk?.explain(),
    input,
    steps: walk?.steps ?? found.steps,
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
