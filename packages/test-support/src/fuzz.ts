import fc from 'fast-check';
import { fewRuns, SEED } from './few.ts';

/** Options for fuzzing a parser. `npm run fuzz` does FUZZ times as many runs. */
export const fuzzRuns = (runs: number): { readonly numRuns: number; readonly seed: number } => ({
  numRuns: fewRuns(runs).numRuns * Number(process.env.FUZZ ?? 1),
  seed: SEED,
});

const place = fc.noBias(fc.nat());
const some = <T>(each: fc.Arbitrary<T>) => fc.array(each, { minLength: 1, maxLength: 3 });

/** Generates copies of `items` in which random ranges are replaced by one of `pieces`, or the end is cut off. */
export const randomlySpliced = <T>(
  items: readonly T[],
  pieces: fc.Arbitrary<readonly T[]>,
): fc.Arbitrary<readonly T[]> =>
  some(fc.tuple(place, fc.constantFrom(0, 1, 1, 2, 8, items.length), pieces)).map((edits) =>
    edits.reduce((list, [at, count, piece]) => list.toSpliced(at % (list.length + 1), count, ...piece), items),
  );

const SYNTAX = [
  ...'{}[]()"\\,:;#\n\t -.0\0\ud800',
  '',
  '#_',
  '//',
  '1e999',
  'null',
  'nil',
  '__proto__',
  '['.repeat(20_000),
];

/** Generates copies of `text` with random syntax damage. */
export const damagedText = (text: string): fc.Arbitrary<string> =>
  randomlySpliced(text.match(/\w+|\W/g) ?? [], fc.tuple(fc.constantFrom(...SYNTAX))).map((parts) => parts.join(''));

const ODD: readonly unknown[] = [
  undefined,
  null,
  true,
  -1,
  0,
  0.5,
  2 ** 53,
  '',
  'constructor',
  '__proto__',
  [],
  [null],
  {},
  { toString: 1 },
];

/** Generates copies of `value` in which a few random parts are removed or replaced. */
export const damagedValue = <T>(value: T): fc.Arbitrary<T> =>
  some(fc.tuple(fc.noBias(fc.array(place, { minLength: 1, maxLength: 8 })), fc.constantFrom(...ODD))).map((edits) =>
    edits.reduce((whole, [path, odd]) => replaced(whole, path, odd) as T, value),
  );

function replaced(value: unknown, [choice, ...rest]: readonly number[], by: unknown): unknown {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  const entry = choice === undefined ? undefined : entries[choice % entries.length];
  if (!entry) return by;
  return Object.assign(Array.isArray(value) ? [] : {}, value, { [entry[0]]: replaced(entry[1], rest, by) });
}
