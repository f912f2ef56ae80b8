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
 * Solves minimum set cover by branch and bound, deterministically. If the search is cut off, returns the best cover found and a lower
 * bound.
 */
export function minimumSetCover(candidates: readonly WeightedSet[]): SetCover {
  return new Search(candidates).best();
}

class Search {
  readonly #candidates: readonly WeightedSet[];
  /** The candidates that cover each target. Targets with the fewest candidates come first. */
  readonly #coverers: readonly (readonly [target: string, by: readonly number[]])[];
  #best: readonly number[];
  #bestWeight: number;
  #left = MAX_BRANCHES;

  constructor(candidates: readonly WeightedSet[]) {
    this.#candidates = candidates;
    const targets = [...new Set(candidates.flatMap(({ covers }) => [...covers]))].sort();
    this.#coverers = targets
      .map((target) => [target, this.#covering(target)] as const)
      .sort(([a, by], [b, others]) => by.length - others.length || (a < b ? -1 : 1));
    this.#best = greedyCover(candidates.map(({ covers }) => covers));
    this.#bestWeight = this.#weigh(this.#best);
  }

  best(): SetCover {
    const bound = this.#independent(new Set());
    this.#branch([], new Set());
    const atLeast = this.#left > 0 ? this.#best.length : bound;
    return { chosen: [...this.#best].sort((a, b) => a - b), atLeast };
  }

  #covering(target: string): readonly number[] {
    const found = [...this.#candidates.keys()].filter((at) => this.#candidates[at]?.covers.has(target));
    const gain = (at: number) => this.#candidates[at]?.covers.size ?? 0;
    return found.sort((a, b) => gain(b) - gain(a) || a - b);
  }

  #weigh(chosen: readonly number[]): number {
    return chosen.reduce((sum, at) => sum + (this.#candidates[at]?.weight ?? 0), 0);
  }

  /** Computes a lower bound by counting uncovered targets that share no candidate. */
  #independent(covered: ReadonlySet<string>): number {
    const used = new Set<number>();
    let count = 0;
    for (const [target, by] of this.#coverers) {
      if (covered.has(target) || by.some((at) => used.has(at))) continue;
      count++;
      for (const at of by) used.add(at);
    }
    return count;
  }

  #branch(chosen: readonly number[], covered: ReadonlySet<string>): void {
    if (this.#left-- <= 0) return;
    const open = this.#coverers.find(([target]) => !covered.has(target));
    if (!open) {
      const weight = this.#weigh(chosen);
      if (chosen.length > this.#best.length) return;
      if (chosen.length === this.#best.length && weight >= this.#bestWeight) return;
      [this.#best, this.#bestWeight] = [chosen, weight];
      return;
    }
    if (chosen.length + this.#independent(covered) > this.#best.length) return;
    for (const at of open[1]) {
      const next = new Set([...covered, ...(this.#candidates[at]?.covers ?? [])]);
      this.#branch([...chosen, at], next);
    }
  }
}
