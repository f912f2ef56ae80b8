import { greedyCover } from '../targets/greedy-cover.ts';

/** A selection of candidates that covers all targets. */
export interface SetCover {
  /** Indices of the selected candidates, ascending. */
  readonly chosen: readonly number[];
  /** A lower bound on the size of any cover. */
  readonly atLeast: number;
}

/** A set of targets with a weight. Of two covers of equal size, the lighter one wins. */
export interface WeightedSet {
  readonly covers: ReadonlySet<string>;
  readonly weight: number;
}

/** The search returns its best cover so far after this many branches. */
const MAX_BRANCHES = 50_000;

/**
 * Solves minimum set cover by branch and bound, deterministically.
 * If the search is cut off, returns the best cover found and a lower bound.
 */
export function minimumSetCover(candidates: readonly WeightedSet[]): SetCover {
  const sets = candidates.map(({ covers }) => covers);
  const sizeOf = (at: number) => sets[at]?.size ?? 0;
  const weigh = (chosen: readonly number[]) => chosen.reduce((sum, at) => sum + (candidates[at]?.weight ?? 0), 0);
  const largestFirst = [...sets.keys()].sort((a, b) => sizeOf(b) - sizeOf(a));
  const targets = [...new Set(sets.flatMap((set) => [...set]))]
    .sort()
    .map((id) => ({ id, by: largestFirst.filter((at) => sets[at]?.has(id)) }))
    .sort((a, b) => a.by.length - b.by.length);
  let best = greedyCover(sets);
  let left = MAX_BRANCHES;
  const branch = (chosen: number[], open: typeof targets): void => {
    if (left-- <= 0 || chosen.length + lowerBound(open) > best.length) return;
    if (open.length === 0 && (chosen.length < best.length || weigh(chosen) < weigh(best))) best = chosen;
    // The first target has the fewest candidates.
    for (const at of open[0]?.by ?? []) {
      const rest = open.filter(({ id }) => !sets[at]?.has(id));
      branch([...chosen, at], rest);
    }
  };
  branch([], targets);
  return { chosen: best.sort((a, b) => a - b), atLeast: left > 0 ? best.length : lowerBound(targets) };
}

/** Counts targets that share no candidate. `by` has the candidates that cover a target. */
function lowerBound(targets: readonly { readonly by: readonly number[] }[]): number {
  const used = new Set<number>();
  let count = 0;
  for (const { by } of targets) {
    if (by.some((at) => used.has(at))) continue;
    count++;
    for (const at of by) used.add(at);
  }
  return count;
}
