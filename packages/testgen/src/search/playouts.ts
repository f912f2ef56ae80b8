import { nextRandom } from '@synod/statechart/internal';
import { minimiseSteps } from '../explore/minimise.ts';
import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { toPureStepInput } from '../world/subject.ts';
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
    for (let { world } = start; stimuli.length < depth && world.status === 'active'; this.worlds++) {
      passed.add(world.key);
      const step = this.#step(world, favours, passed);
      if (!step) break;
      stimuli.push(step.stimulus);
      if (isNew(step.taken))
        return { input, stimuli: minimiseSteps(stimuli, (fewer) => this.#shows(start.world, fewer)) };
      world = step.taken.world;
    }
    return undefined;
  }

  /** Picks a step that adds coverage or leads to a state that this run has not visited. */
  #step(world: SubjectState, favours: Map<string, number>, passed: ReadonlySet<string>) {
    const { subject, stimuliIn, isNew } = this.#options;
    const states = JSON.stringify(world.value);
    const ranked = stimuliIn(world).map((stimulus) => {
      const kind = `${states} ${kindOf(stimulus)}`;
      const favour = favours.get(kind) ?? Math.round(this.#draw());
      favours.set(kind, favour);
      return { stimulus, rank: favour + this.#draw() };
    });
    for (const { stimulus } of ranked.sort((a, b) => b.rank - a.rank)) {
      const taken = stepOrErrorCode(() => subject.step(world, stimulus));
      if (typeof taken === 'string' || classifyStateGrowth(world, taken.world) !== 'little') continue;
      if (isNew(taken) || !passed.has(taken.world.key)) return { stimulus, taken };
    }
    return undefined;
  }

  #shows(start: SubjectState, stimuli: readonly Stimulus[]): boolean {
    let world = start;
    for (const stimulus of stimuli) {
      const taken = stepOrErrorCode(() => this.#options.subject.step(world, stimulus));
      if (typeof taken === 'string') return false;
      if (this.#options.isNew(taken)) return true;
      world = taken.world;
    }
    return false;
  }

  #draw(): number {
    const [value, next] = nextRandom(this.#random);
    this.#random = next;
    return value;
  }
}

function kindOf(stimulus: Stimulus): string {
  const given = toPureStepInput(stimulus);
  return `${given.kind} ${'path' in given ? given.path : ''} ${'event' in given ? given.event.type : ''}`;
}
