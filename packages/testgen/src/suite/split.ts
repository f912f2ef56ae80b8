import { canonical } from '@synod/protocol/internal';
import type { SearchStep } from '../search/run.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';

/** The smallest time step, in milliseconds. */
const INSTANT = 1;

/** Splits the suite's first wait for each delayed transition in two, to check that the transition does not fire a millisecond early. */
export class WaitSplitter {
  readonly #subject: TestSubject;
  readonly #done = new Set<string>();

  constructor(subject: TestSubject) {
    this.#subject = subject;
  }

  split(start: SubjectState, steps: readonly SearchStep[]): readonly SearchStep[] {
    return steps.flatMap((step, at) => this.#one(at === 0 ? start : (steps[at - 1] as SearchStep).taken.world, step));
  }

  #one(before: SubjectState, step: SearchStep): readonly SearchStep[] {
    const { stimulus, taken } = step;
    if (!('wait' in stimulus) || stimulus.late || stimulus.wait <= INSTANT) return [step];
    const fresh = taken.transitions.filter(({ actor, transition }) => !this.#done.has(`${actor}|${transition}`));
    if (fresh.length === 0) return [step];
    const almost = { ...stimulus, wait: stimulus.wait - INSTANT };
    const early = this.#subject.step(before, almost);
    const rest = { ...stimulus, wait: INSTANT };
    const late = this.#subject.step(early.world, rest);
    const same = late.world.key === taken.world.key && canonical(late.transitions) === canonical(taken.transitions);
    if (!same || early.transitions.length > 0) return [step];
    for (const { actor, transition } of fresh) this.#done.add(`${actor}|${transition}`);
    return [
      { stimulus: almost, taken: early, covers: [] },
      { stimulus: rest, taken: late, covers: step.covers },
    ];
  }
}
