import { isSynodError, SynodError } from '@synod/protocol';
import { AssertionError } from '@synod/statechart/internal';
import type { SubjectState, SubjectStep, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';

/** Takes a step. If the machine throws, returns the error. */
export function stepOrError(take: () => SubjectStep): SubjectStep | SynodError {
  try {
    return take();
  } catch (cause) {
    if (isSynodError(cause)) return cause;
    if (!(cause instanceof AssertionError)) throw cause;
    return new SynodError('ASSERTION_BROKEN', `An assertion of the machine failed: ${cause.message}.`, { cause });
  }
}

export function stepOrErrorCode(take: () => SubjectStep): SubjectStep | string {
  const taken = stepOrError(take);
  return isSynodError(taken) ? taken.code : taken;
}

/** Takes stimuli, and yields each result. If the machine throws, the last result is the error. */
export function* follow(subject: TestSubject, from: SubjectState, stimuli: readonly Stimulus[]) {
  let world = from;
  for (const stimulus of stimuli) {
    const taken = stepOrError(() => subject.step(world, stimulus));
    yield taken;
    if (isSynodError(taken)) return;
    world = taken.world;
  }
}

/** Like `follow`, and begins with the start. */
export function* runOf(subject: TestSubject, input: unknown, stimuli: readonly Stimulus[]) {
  const start = stepOrError(() => subject.start(input));
  yield start;
  if (!isSynodError(start)) yield* follow(subject, start.world, stimuli);
}
