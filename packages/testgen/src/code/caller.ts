import { fieldTerm } from './term.ts';

/** The analysis treats the possible callers as a list in this context field, because a payload cannot choose them. */
export const CALLERS_FIELD = '#callers';

export const CALLER_TERM = fieldTerm('context', [CALLERS_FIELD, '*']);
