import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { stepOrErrorCode } from '../world/try-step.ts';

/** Extends a run by at most `most` moves, and yields each. A strategy lists its moves lazily, best first; a run ends without one. */
export function* walk<T>(start: T, most: number, movesAfter: (last: T) => Iterable<T>): Generator<T> {
  for (let [last, count] = [start, 0]; count < most; count++) {
    const [move] = movesAfter(last);
    if (!move) return;
    yield move;
    last = move;
  }
}

/** Takes given stimuli, and yields each result. If the machine throws, the last result is the error code. */
export function* follow(
  subject: TestSubject,
  from: SubjectState,
  stimuli: readonly Stimulus[],
): Generator<SubjectStep | string> {
  let world = from;
  for (const stimulus of stimuli) {
    const taken = stepOrErrorCode(() => subject.step(world, stimulus));
    yield taken;
    if (typeof taken === 'string') return;
    world = taken.world;
  }
}
