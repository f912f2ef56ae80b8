import { RandomStream } from '@synod/protocol/internal/values';
import { isSynodError } from '@synod/statechart/internal';
import { minimiseSteps } from '../explore/minimise.ts';
import { keyWithoutPayload, possibleInputs } from '../explore/stimuli.ts';
import { walk } from '../explore/walk.ts';
import type { SubjectState, SubjectStep } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { follow, stepOrErrorCode } from '../world/try-step.ts';
import { classifyStateGrowth } from './growth.ts';
import type { StimulusScript } from './near-misses.ts';
import { isNewStep, type SharedSearch } from './run.ts';

type Move = { readonly stimulus?: Stimulus; readonly taken: SubjectStep };

/**
 * Long random runs for targets too deep for breadth-first search, such as the end of a game. Each run favours a random
 * subset of steps in each state; otherwise a RESET would always come first (Groce et al., "Swarm Testing", 2012).
 */
export class RandomPlayouts {
  readonly #search: SharedSearch;
  readonly #stimuliIn: (world: SubjectState) => readonly Stimulus[];
  readonly #inputs: readonly unknown[];
  readonly #random = new RandomStream(1);
  /** The number of states that the runs have visited. */
  worlds = 0;

  constructor(search: SharedSearch, stimuliIn: (world: SubjectState) => readonly Stimulus[]) {
    this.#search = search;
    this.#stimuliIn = stimuliIn;
    this.#inputs = possibleInputs(search.subject, search.payloads);
  }

  /** Performs one random run. If it adds coverage, returns it without unnecessary steps. */
  next(): StimulusScript | undefined {
    const { subject, bounds } = this.#search;
    const input = this.#random.pick(this.#inputs);
    const start = stepOrErrorCode(() => subject.start(input));
    this.worlds++;
    if (typeof start === 'string') return undefined;
    const stimuli: Stimulus[] = [];
    const favours = new Map<string, number>();
    const passed = new Set<string>();
    const first: Move = { taken: start };
    for (const { stimulus, taken } of walk(first, bounds.depth, (last) =>
      this.#moves(last.taken.world, favours, passed),
    )) {
      stimuli.push(stimulus as Stimulus);
      if (isNewStep(this.#search, taken))
        return { input, stimuli: minimiseSteps(stimuli, (fewer) => this.#shows(start.world, fewer)) };
      this.worlds++;
    }
    return undefined;
  }

  /** Yields the steps that add coverage or lead to a state that this run has not visited. */
  *#moves(world: SubjectState, favours: Map<string, number>, passed: Set<string>): Generator<Move> {
    if (world.status !== 'active') return;
    passed.add(world.key);
    const states = JSON.stringify(world.value);
    const ranked = this.#stimuliIn(world).map((stimulus) => {
      const kind = `${states} ${keyWithoutPayload(stimulus)}`;
      const favour = favours.get(kind) ?? Math.round(this.#random.next());
      favours.set(kind, favour);
      return { stimulus, rank: favour + this.#random.next() };
    });
    for (const { stimulus } of ranked.sort((a, b) => b.rank - a.rank)) {
      const taken = stepOrErrorCode(() => this.#search.subject.step(world, stimulus));
      if (typeof taken === 'string' || classifyStateGrowth(world, taken.world) !== 'little') continue;
      if (isNewStep(this.#search, taken) || !passed.has(taken.world.key)) yield { stimulus, taken };
    }
  }

  #shows(start: SubjectState, stimuli: readonly Stimulus[]): boolean {
    for (const taken of follow(this.#search.subject, start, stimuli))
      if (!isSynodError(taken) && isNewStep(this.#search, taken)) return true;
    return false;
  }
}
