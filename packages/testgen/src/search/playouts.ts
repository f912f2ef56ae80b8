import { nextRandom } from '@synod/statechart/internal';
import { minimiseSteps } from '../explore/minimise.ts';
import { keyWithoutPayload } from '../explore/stimuli.ts';
import { follow, walk } from '../explore/walk.ts';
import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { stepOrErrorCode } from '../world/try-step.ts';
import { classifyStateGrowth } from './growth.ts';
import type { StimulusScript } from './near-misses.ts';

export interface PlayoutOptions {
  readonly subject: TestSubject;
  readonly inputs: readonly unknown[];
  /** Maximum steps per run. */
  readonly depth: number;
  stimuliIn(world: SubjectState): readonly Stimulus[];
  isNew(taken: SubjectStep): boolean;
}

type Move = { readonly stimulus?: Stimulus; readonly taken: SubjectStep };

/**
 * Long random runs for targets too deep for breadth-first search, such as the end of a game. Each run favours a random subset of steps in
 * each state; otherwise a RESET would always come first (Groce et al., "Swarm Testing", 2012).
 */
export class RandomPlayouts {
  readonly #options: PlayoutOptions;
  #random = 1;
  /** The number of states that the runs have visited. */
  worlds = 0;

  constructor(options: PlayoutOptions) {
    this.#options = options;
  }

  /** Performs one random run. If it adds coverage, returns it without unnecessary steps. */
  next(): StimulusScript | undefined {
    const { subject, inputs, depth, isNew } = this.#options;
    const input = inputs[Math.floor(this.#draw() * inputs.length)];
    const start = stepOrErrorCode(() => subject.start(input));
    this.worlds++;
    if (typeof start === 'string') return undefined;
    const stimuli: Stimulus[] = [];
    const [favours, passed] = [new Map<string, number>(), new Set<string>()];
    const first: Move = { taken: start };
    for (const { stimulus, taken } of walk(first, depth, (last) => this.#moves(last.taken.world, favours, passed))) {
      stimuli.push(stimulus as Stimulus);
      if (isNew(taken)) return { input, stimuli: minimiseSteps(stimuli, (fewer) => this.#shows(start.world, fewer)) };
      this.worlds++;
    }
    return undefined;
  }

  /** Yields the steps that add coverage or lead to a state that this run has not visited. */
  *#moves(world: SubjectState, favours: Map<string, number>, passed: Set<string>): Generator<Move> {
    const { subject, stimuliIn, isNew } = this.#options;
    if (world.status !== 'active') return;
    passed.add(world.key);
    const states = JSON.stringify(world.value);
    const ranked = stimuliIn(world).map((stimulus) => {
      const kind = `${states} ${keyWithoutPayload(stimulus)}`;
      const favour = favours.get(kind) ?? Math.round(this.#draw());
      favours.set(kind, favour);
      return { stimulus, rank: favour + this.#draw() };
    });
    for (const { stimulus } of ranked.sort((a, b) => b.rank - a.rank)) {
      const taken = stepOrErrorCode(() => subject.step(world, stimulus));
      if (typeof taken === 'string' || classifyStateGrowth(world, taken.world) !== 'little') continue;
      if (isNew(taken) || !passed.has(taken.world.key)) yield { stimulus, taken };
    }
  }

  #shows(start: SubjectState, stimuli: readonly Stimulus[]): boolean {
    for (const taken of follow(this.#options.subject, start, stimuli))
      if (typeof taken !== 'string' && this.#options.isNew(taken)) return true;
    return false;
  }

  #draw(): number {
    const [value, next] = nextRandom(this.#random);
    this.#random = next;
    return value;
  }
}
