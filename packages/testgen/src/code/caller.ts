import { callerOf, unlessThrown, withCaller } from '@synod/statechart/internal';
import { fieldTerm } from './term.ts';

/** The analysis treats the possible callers as a list in this context field, because a payload cannot choose them. */
export const CALLERS_FIELD = '#callers';

export const CALLER_TERM = fieldTerm('context', [CALLERS_FIELD, '*']);

/** Recognises `callerOf`, also that of another copy of Synod. An app may have its own function of that name. */
export function isCallerOf(value: unknown): boolean {
  if (value === callerOf) return true;
  if (typeof value !== 'function' || !value.name.startsWith('callerOf')) return false;
  return unlessThrown(() => value(withCaller({ type: '' }, CALLER_TERM))) === CALLER_TERM;
}
