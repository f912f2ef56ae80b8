/** Greedy set cover. Returns the indices of the chosen sets in order of choice. Ties go to the first set. */
export function greedyCover(sets: readonly ReadonlySet<string>[]): number[] {
  const open = new Set(sets.flatMap((set) => [...set]));
  // `gain` counts a set's uncovered items. It never grows, so it is recomputed only if its last value beats the
  // current best.
  const candidates = sets.map((set, index) => ({ set, index, gain: set.size }));
  const chosen: number[] = [];
  while (open.size > 0) {
    let best = { set: new Set() as ReadonlySet<string>, index: -1, gain: 0 };
    for (const candidate of candidates) {
      if (candidate.gain <= best.gain) continue;
      candidate.gain = 0;
      for (const item of candidate.set) if (open.has(item)) candidate.gain++;
      if (candidate.gain > best.gain) best = candidate;
    }
    chosen.push(best.index);
    for (const item of best.set) open.delete(item);
  }
  return chosen;
}
