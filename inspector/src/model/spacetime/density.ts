import type { IndexList } from '../store/indexes.ts';
import type { AxisScale } from './scale.ts';

/**
 * Counts the records in `bins` intervals of `size` units, starting at `from`.
 * Uses one search per bin instead of visiting every record.
 */
export function eventDensityOf(
  list: IndexList,
  scale: AxisScale,
  from: number,
  size: number,
  bins: number,
): Uint32Array {
  const counts = new Uint32Array(bins);
  const { key } = scale;
  const first = scale.keyOf(from);
  let place = list.split((index) => key(index) < first);
  for (let bin = 0; bin < bins && place < list.length; bin++) {
    const bound = scale.keyOf(from + (bin + 1) * size);
    const next = list.split((index) => key(index) < bound, place);
    counts[bin] = next - place;
    place = next;
  }
  return counts;
}
