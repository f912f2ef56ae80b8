/** A part of a name. If space is short, an ellipsis may replace all but its first `kept` characters. */
export interface NamePart {
  readonly text: string;
  readonly kept: number;
}

/** Matches before each word of `user.loadProfile-2`, including its separator. */
const WORD_START = /(?<=[\p{L}\d])(?=[-_.:/@# ])|(?<=\p{Ll})(?=\p{Lu})|(?<=\p{L})(?=\d)/gu;
/** The most characters that are kept before a difference. */
const LEAD = 4;

function firstDifference(name: string, other: string): number {
  let at = 0;
  while (at < name.length && name.codePointAt(at) === other.codePointAt(at)) at++;
  return at;
}

/** Splits a name so that the kept characters include its first difference from each of the other names. */
export function nameParts(name: string, others: readonly string[]): readonly NamePart[] {
  const words = [0, ...Array.from(name.matchAll(WORD_START), ({ index }) => index)];
  // A name that is the start of another keeps its last word.
  const differences = others
    .filter((other) => other !== name)
    .map((other) => firstDifference(name, other))
    .map((at) => (at < name.length ? at : (words.at(-1) ?? 0)));
  let last = { from: 0, to: 2 };
  const ranges = [last];
  for (const at of [...new Set(differences)].sort((a, b) => a - b)) {
    const from = words.findLast((start) => start <= at && at - start <= LEAD) ?? at;
    if (from > last.to) {
      last = { from, to: from + 2 };
      ranges.push(last);
    }
    last.to = Math.max(last.to, at + 1);
  }
  return ranges.map(({ from, to }, at) => ({ text: name.slice(from, ranges[at + 1]?.from), kept: to - from }));
}

/** A longer identifier may wrap between its words. */
const LONG_IDENTIFIER = 20;

/** Splits a text where its names may wrap: after the dots of a path, and between the words of a long identifier. */
export const wrappingParts = (text: string): readonly string[] =>
  text
    .split(/(?<=[./@ ])(?=\p{L})|(?=[[#])/u)
    .flatMap((part) => (part.length > LONG_IDENTIFIER ? part.split(/(?<=_)|(?<=\p{Ll})(?=\p{Lu})/u) : part));
