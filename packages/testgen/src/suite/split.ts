import { canonical } from '@synod/protocol/internal';
import type { SearchStep } from '../search/run.ts';
import type { SubjectState, TestSubject } from '../steps/subject.ts';

/** The smallest time step, in milliseconds. */
const INSTANT = 1;

/** Splits the suite's first wait for each delayed transition in two, to check that the transition does not fire a millisecond early. */
export function waitSplitter(subject: TestSubject) {
  const done = new Set<string>();
  return (before: SubjectState, step: SearchStep): readonly SearchStep[] => {
    const { stimulus, taken } = step;
    if (!('wait' in stimulus) || stimulus.late || stimulus.wait <= INSTANT) return [step];
    const fresh = taken.transitions.filter(({ actor, transition }) => !done.has(`${actor}|${transition}`));
    if (fresh.length === 0) return [step];
    const almost = { ...stimulus, wait: stimulus.wait - INSTANT };
    const early = subject.step(before, almost);
    const rest = { ...stimulus, wait: INSTANT };
    const late = subject.step(early.world, rest);
    const same = late.world.key === taken.world.key && canonical(late.transitions) === canonical(taken.transitions);
    if (!same || early.transitions.length > 0) return [step];
    for (const { actor, transition } of fresh) done.add(`${actor}|${transition}`);
    return [
      { stimulus: almost, taken: early, covers: [] },
      { stimulus: rest, taken: late, covers: step.covers },
    ];
  };
}
