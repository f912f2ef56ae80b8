import fc from 'fast-check';
import type { StimulusScript } from '../search/near-misses.ts';
import type { PropertyWalk } from './walk.ts';

/** The upper bound of a command's random numbers. */
const CHOICES = 2 ** 16;

export type WalkCommands = Iterable<fc.Command<PropertyWalk, undefined>>;

/** The inputs and commands of random runs. Users keep seeds and paths, so its structure must not change. */
export type WalkArbitrary = readonly [fc.Arbitrary<unknown>, fc.Arbitrary<WalkCommands>];

export function walkArbitrary(inputs: readonly unknown[], length: number): WalkArbitrary {
  // Two numbers select the stimulus and its value. Smaller numbers select simpler ones.
  const command = fc.tuple(fc.nat({ max: CHOICES }), fc.nat({ max: CHOICES })).map(([which, value]) => ({
    check: (walk: Readonly<PropertyWalk>) =>
      walk.isOpen && walk.moves < length && walk.pick(which, value) !== undefined,
    run: (walk: PropertyWalk) => {
      const stimulus = walk.pick(which, value);
      if (stimulus) walk.take(stimulus);
      walk.tryIgnoredEvents();
    },
  }));
  return [fc.constantFrom(...inputs), fc.commands([command], { maxCommands: length, size: 'max' })];
}

/** Executes an opening and the generated commands as one run. */
export function runWalkCommands(walk: PropertyWalk, { input, stimuli }: StimulusScript, commands: WalkCommands): void {
  walk.start(input);
  walk.tryIgnoredEvents();
  for (const stimulus of stimuli) {
    if (!walk.isOffered(stimulus)) continue;
    walk.take(stimulus);
    walk.tryIgnoredEvents();
  }
  fc.modelRun(() => ({ model: walk, real: undefined }), commands);
  walk.end();
}
