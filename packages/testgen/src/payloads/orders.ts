import { leavesOf } from './vary.ts';

type Point = number | string;

/** The most fields that change together. */
const MAX_FIELDS = 6;

/**
 * Yields copies of `bases` whose numbers, or texts, are in each order relative to `constants`. With `areRelated`, they
 * are also in each order relative to each other. Only the fields in `names` change, unless an object has none of them.
 */
export function* ordersOf(
  bases: readonly unknown[],
  constants: readonly unknown[],
  names: ReadonlySet<string>,
  areRelated: boolean,
): Generator<unknown> {
  function* place(value: unknown, [at, ...rest]: readonly number[], points: readonly Point[]): Generator<unknown> {
    if (at === undefined) return yield value;
    const leaf = leavesOf(value, names)[at];
    for (const point of placesAmong(points)) yield* place(leaf?.replace(point), rest, [...points, point]);
  }
  for (const base of bases)
    for (const usual of [0, 'a']) {
      const fits = (value: unknown): value is Point => typeof value === typeof usual;
      const fields = leavesOf(base, names).flatMap(({ value }, at) => (fits(value) ? at : []));
      const points = constants.filter(fits).filter((each) => typeof each === 'string' || Number.isFinite(each));
      for (const group of areRelated ? [fields.slice(0, MAX_FIELDS)] : fields.map((at) => [at]))
        yield* place(base, group, points.length > 0 ? points : [usual]);
    }
}

/** Returns a value above, between and below the points, and then the points. */
function placesAmong(points: readonly Point[]): ReadonlySet<Point> {
  const falling = [...new Set(points)].sort((a, b) => (a < b ? 1 : -1));
  const lowest = falling.at(-1);
  const above = falling.map((each, at) => between(each, falling[at - 1]));
  return new Set([...above, typeof lowest === 'number' ? lowest - 100 : '', ...falling]);
}

/** Prefers whole numbers, and leaves room for further values. */
function between(low: Point, high: Point | undefined): Point {
  if (typeof low === 'string')
    return [...'a50 '].map((end) => low + end).find((each) => high === undefined || each < high) ?? low;
  const middle = high === undefined ? low + 100 : (low + Number(high)) / 2;
  return Math.floor(middle) > low ? Math.floor(middle) : middle;
}
