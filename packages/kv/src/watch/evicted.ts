import type { KvFilter } from '../changes.ts';

/** Maximum size of each map: the two generations of whole keys, and the shortened keys (stems). */
const MAX_KEYS = 4_096;

type Revisions = Map<string, number>;

/**
 * Summarises the changes that have left a feed's history, in bounded memory.
 * It can prove that a watch with an old cursor has missed nothing.
 * Recent keys are kept whole. Older ones are cut to a common length (their stem), so similar keys share one entry.
 */
export class EvictedKeys {
  #recent: Revisions = new Map();
  #previous: Revisions = new Map();
  #stems: Revisions = new Map();
  #stemLength = Number.POSITIVE_INFINITY;

  add(key: string, revision: number): void {
    if (this.#recent.set(key, revision).size < MAX_KEYS) return;
    this.#addStems(this.#previous);
    [this.#previous, this.#recent] = [this.#recent, new Map()];
    if (this.#stems.size > MAX_KEYS) this.#shortenStems();
  }

  /** False only if no evicted change after `revision` matches the filter. */
  mayMatch(filter: KvFilter, revision: number): boolean {
    const has = (revisions: Revisions, length?: number) => {
      if ('key' in filter) return (revisions.get(filter.key.slice(0, length)) ?? 0) > revision;
      const prefix = filter.prefix.slice(0, length);
      for (const [key, last] of revisions) if (last > revision && key.startsWith(prefix)) return true;
      return false;
    };
    return has(this.#recent) || has(this.#previous) || has(this.#stems, this.#stemLength);
  }

  #addStems(revisions: Revisions): void {
    for (const [key, revision] of revisions) {
      const stem = key.slice(0, this.#stemLength);
      this.#stems.set(stem, Math.max(revision, this.#stems.get(stem) ?? 0));
    }
  }

  /**
   * Shortens the stems to the greatest length that leaves at most `MAX_KEYS`. Two adjacent stems stay distinct if
   * their common prefix is shorter than that length.
   */
  #shortenStems(): void {
    const longer = this.#stems;
    const sorted = [...longer.keys()].sort();
    const shared = sorted.slice(1).map((stem, at) => commonLength(sorted[at] as string, stem));
    this.#stemLength = shared.sort((a, b) => a - b)[MAX_KEYS - 1] as number;
    this.#stems = new Map();
    this.#addStems(longer);
  }
}

function commonLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
