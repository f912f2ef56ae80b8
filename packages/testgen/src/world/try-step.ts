import { isSynodError } from '@synod/protocol';
import { AssertionError } from '@synod/protocol/internal';
import type { SubjectStep } from '../steps/subject.ts';

/** Takes a step. If the machine throws, returns the error code. */
export function stepOrErrorCode(take: () => SubjectStep): SubjectStep | string {
  try {
    return take();
  } catch (error) {
    if (isSynodError(error)) return error.code;
    if (error instanceof AssertionError) return 'ASSERTION_BROKEN';
    throw error;
  }
}
