// Risky regular expressions are rejected, because a linear-time engine would be far larger than the query language.

/** Why a regular expression is rejected, or undefined if it is safe. A browser cannot interrupt a runaway match. */
export function regexProblem(source: string): string | undefined {
  try {
    new RegExp(source, 'i');
  } catch (error) {
    return error instanceof Error ? error.message.replace(/^.*: /, '') : String(error);
  }
  if (isExponential(source))
    return 'it repeats a group that contains repetitions or alternatives, which can take forever';
  return countQuantifiers(source) > MAX_REPEATS ? `it has more than ${MAX_REPEATS} repetitions` : undefined;
}

/** Maximum number of quantifiers in a regular expression. */
const MAX_REPEATS = 4;

/** Counts the quantifiers. With r of them, matching n characters can take O(n^(r+1)) time. */
export function countQuantifiers(source: string): number {
  let repeats = 0;
  for (let at = 0; at < source.length; at++) {
    if (source[at] === '\\') at++;
    else if (source[at] === '[') at = endOfCharacterClass(source, at);
    else if (isRepeat(source, at)) repeats++;
  }
  return repeats;
}

/**
 * Whether matching can take exponential time: a repeated group contains a quantifier or alternative,
 * or there is a backreference.
 */
function isExponential(source: string): boolean {
  /** For each open group, whether it contains a quantifier or an alternative. */
  const groups: boolean[] = [false];
  for (let at = 0; at < source.length; at++) {
    const char = source[at] as string;
    if (char === '\\') {
      if (/[1-9k]/.test(source[at + 1] ?? '')) return true;
      at++;
    } else if (char === '[') at = endOfCharacterClass(source, at);
    else if (char === '(') groups.push(false);
    else if (char === '|') groups[groups.length - 1] = true;
    else if (char === ')') {
      const inner = groups.pop() === true;
      const repeats = isRepeat(source, at + 1);
      if (inner && repeats) return true;
      if (inner || repeats) groups[groups.length - 1] = true;
    } else if (isRepeat(source, at)) groups[groups.length - 1] = true;
  }
  return false;
}

/** Whether a repeating quantifier starts at `at`. */
const isRepeat = (source: string, at: number): boolean =>
  /^(?:[*+]|\{\d*,\d*\}|\{\d{2,}\})/.test(source.slice(at, at + 12));

/** The end of the character class that starts at `at`. */
export function endOfCharacterClass(source: string, at: number): number {
  let end = at + 1;
  while (end < source.length && source[end] !== ']') end += source[end] === '\\' ? 2 : 1;
  return end;
}
