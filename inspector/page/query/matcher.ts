import { countQuantifiers } from './expression.ts';
import type { SearchPattern } from './query.ts';

/** Only this many characters of a text are searched. */
export const MAX_SEARCHED_CHARACTERS = 2_000;

/** Worst-case step budget for one regular expression match: a few tenths of a second. */
const MAX_STEPS = 4e6;

/** A match slower than this counts as slow. A few slow matches are tolerated, since the machine may be busy. */
const SLOW_MS = 50;
const MAX_SLOW = 4;
/** This many fast matches reduce the count of slow matches by one. */
const FAST_PER_SLOW = 1_000;

/** Thrown when a regular expression is repeatedly too slow. */
export class SlowQueryError extends Error {
  readonly code = 'QUERY_TOO_SLOW';
}

export type TextMatcher = (text: string) => boolean;

/** Matches any of the patterns. With `within`, a substring match is enough. */
export function createTextMatcher(patterns: readonly SearchPattern[], within: boolean): TextMatcher {
  const tests = patterns.map((pattern) => testOf(pattern, within));
  const [only] = tests;
  const matches: TextMatcher = tests.length === 1 && only ? only : (text) => tests.some((test) => test(text));
  return (text) => matches(text.length > MAX_SEARCHED_CHARACTERS ? text.slice(0, MAX_SEARCHED_CHARACTERS) : text);
}

function testOf(pattern: SearchPattern, within: boolean): TextMatcher {
  if (pattern.kind === 'expression')
    return timed(new RegExp(pattern.source, 'i'), lengthFor(countQuantifiers(pattern.source)));
  const sought = pattern.text.toLowerCase();
  if (pattern.kind === 'words' && sought.includes('*')) return wild(sought.split('*'), within);
  return within ? (text) => text.toLowerCase().includes(sought) : (text) => text.toLowerCase() === sought;
}

/** Matches a wildcard pattern, given as the pieces between its `*`s. */
function wild(pieces: readonly string[], within: boolean): TextMatcher {
  const head = pieces[0] as string;
  const tail = pieces.at(-1) as string;
  return (text) => {
    const lower = text.toLowerCase();
    if (!within && (!lower.startsWith(head) || !lower.endsWith(tail))) return false;
    let at = within ? 0 : head.length;
    for (const piece of within ? pieces : pieces.slice(1, -1)) {
      const found = lower.indexOf(piece, at);
      if (found < 0) return false;
      at = found + piece.length;
    }
    return within || at + tail.length <= lower.length;
  };
}

/**
 * The text length that fits the step budget.
 * With n characters and r quantifiers, the worst case is n^(r+1) / (r+1)! steps.
 */
function lengthFor(repeats: number): number {
  let ways = MAX_STEPS;
  for (let factor = 2; factor <= repeats + 1; factor++) ways *= factor;
  return Math.min(MAX_SEARCHED_CHARACTERS, Math.floor(ways ** (1 / (repeats + 1))));
}

function timed(expression: RegExp, length: number): TextMatcher {
  let slow = 0;
  return (text) => {
    const begin = performance.now();
    const fits = expression.test(text.slice(0, length));
    if (performance.now() - begin <= SLOW_MS) slow = Math.max(0, slow - 1 / FAST_PER_SLOW);
    else if (++slow > MAX_SLOW) throw new SlowQueryError('The regular expression takes too long. Simplify it.');
    return fits;
  };
}
