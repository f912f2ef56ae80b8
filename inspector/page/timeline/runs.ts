import { partitionPoint } from '../../src/pure/partition-point.ts';
import type { Phases } from '../../src/pure/spacetime/phases.ts';
import { type Stretch, shareOf } from './stretch.ts';

/** A part of a lane in one state, in pixels. */
export interface Run {
  readonly left: number;
  readonly right: number;
  readonly state: number;
}

/**
 * The states of an actor along a lane. Each is at least `least` pixels wide, so that an election of some milliseconds can be seen in an hour.
 * Of many within so many pixels, the first and the last are drawn: the work grows with the width, not with the run.
 */
export function runsOf({ at, state }: Phases, stretch: Stretch, width: number, least: number): readonly Run[] {
  const x = (ms: number): number => Math.max(0, Math.min(width, shareOf(ms, stretch) * width));
  const lastUntil = (ms: number): number => partitionPoint(0, at.length, (place) => (at[place] as number) <= ms) - 1;
  const runs: Run[] = [];
  let right = 0;
  for (let place = Math.max(0, lastUntil(stretch.from)); (at[place] ?? Number.NaN) <= stretch.to && right < width; ) {
    const left = Math.max(right, Math.min(width - least, stretch.to > stretch.from ? x(at[place] as number) : 0));
    right = Math.max(left + least, x(at[place + 1] ?? stretch.to));
    runs.push({ left, right, state: state[place] as number });
    place = Math.max(place + 1, lastUntil(stretch.from + (left / width) * (stretch.to - stretch.from)));
  }
  return runs;
}
