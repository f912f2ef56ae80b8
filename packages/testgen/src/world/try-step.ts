import { isSynodError, SynodError } from '@synod/protocol';
import { AssertionError } from '@synod/protocol/internal';
import type { SubjectStep } from '../steps/subject.ts';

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
