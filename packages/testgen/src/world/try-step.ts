import { isSynodError, SynodError } from '@synod/protocol';
import { AssertionError } from '@synod/protocol/internal';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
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

/** Yields the start of a run and then each step. If the machine throws, the last result is the error. */
export function* runOf(
  subject: TestSubject,
  input: unknown,
  stimuli: readonly Stimulus[],
): Generator<SubjectStep | SynodError> {
  let taken = stepOrError(() => subject.start(input));
  yield taken;
  for (const stimulus of stimuli) {
    if (isSynodError(taken)) return;
    const { world } = taken;
    taken = stepOrError(() => subject.step(world, stimulus));
    yield taken;
  }
}
