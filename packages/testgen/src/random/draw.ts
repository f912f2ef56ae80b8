import { withPatchedGlobals } from '@synod/protocol/internal';
import fc from 'fast-check';
import type { PropertyWalk } from './walk.ts';

/** The upper bound of a command's random numbers. */
const CHOICES = 2 ** 16;

/** One step of a random run. Two numbers select the stimulus and its value; smaller numbers select simpler ones. */
class Choose implements fc.AsyncCommand<PropertyWalk, undefined> {
  readonly #which: number;
  readonly #value: number;

  constructor(which: number, value: number) {
    this.#which = which;
    this.#value = value;
  }

  check = (walk: Readonly<PropertyWalk>): boolean => walk.isOpen && walk.pick(this.#which, this.#value) !== undefined;

  run = async (walk: PropertyWalk): Promise<void> => {
    const stimulus = walk.pick(this.#which, this.#value);
    withPatchedGlobals(() => {
      if (stimulus) walk.take(stimulus);
      walk.tryIgnoredEvents();
    });
  };

  toString = (): string => `${this.#which}/${this.#value}`;
}

export type WalkCommands = Iterable<fc.AsyncCommand<PropertyWalk, undefined>>;

/** A seeded fast-check generator of random runs, which can be shrunk and reproduced by index. */
export interface WalkGenerator {
  readonly seed: number;
  property(run: (input: unknown, commands: WalkCommands) => Promise<void>): fc.IAsyncProperty<unknown>;
}

export function createWalkGenerator(inputs: readonly unknown[], length: number, seed: number): WalkGenerator {
  const command = fc
    .tuple(fc.nat({ max: CHOICES }), fc.nat({ max: CHOICES }))
    .map(([which, value]): fc.AsyncCommand<PropertyWalk, undefined> => new Choose(which, value));
  const commands = fc.commands([command], { maxCommands: length, size: 'max' });
  return { seed, property: (run) => fc.asyncProperty(fc.constantFrom(...inputs), commands, run) };
}

/** Executes the generated commands as one run. */
export async function runWalkCommands(walk: PropertyWalk, input: unknown, commands: WalkCommands): Promise<void> {
  walk.start(input);
  withPatchedGlobals(() => walk.tryIgnoredEvents());
  if (walk.isOpen) await fc.asyncModelRun(() => ({ model: walk, real: undefined }), commands);
  walk.end();
}
