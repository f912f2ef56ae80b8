import type { VectorClock } from '@synod/clocks';

/** The time between two searches for entries to drop, in milliseconds. */
const SWEEP_MS = 2_000;

/** How long an entry stays after its last change, in milliseconds. */
const QUIET_MS = 600_000;

/** A clock with more entries of nodes that are no members is crowded. */
const MAX_OTHERS = 32;

/**
 * Drops the entries of nodes that are gone from a vector clock, which every envelope carries.
 * In a cluster, the entry of a node that is no member goes when it is quiet or the clock is crowded.
 * Without a cluster, nothing shows that a node is gone, so both must hold.
 */
export class ClockPruner {
  /** Set on a node of a cluster. */
  isMember: ((node: string) => boolean) | undefined;
  readonly #self: string;
  /** The entries of nodes that are no members, each with the time of its last change. */
  #others = new Map<string, { readonly count: number; readonly since: number }>();
  #sweptAt = Number.NEGATIVE_INFINITY;

  constructor(self: string) {
    this.#self = self;
  }

  /** Returns the clock without the entries that are due, or undefined if none is. */
  prune(clock: VectorClock, now: number): VectorClock | undefined {
    if (now - this.#sweptAt < SWEEP_MS) return undefined;
    this.#sweptAt = now;
    const others = Object.entries(clock).filter(([node]) => node !== this.#self && !this.isMember?.(node));
    const isCrowded = others.length > MAX_OTHERS;
    const before = this.#others;
    const due = new Set<string>();
    this.#others = new Map();
    for (const [node, count] of others) {
      const known = before.get(node);
      const since = known?.count === count ? known.since : now;
      const isQuiet = now - since >= QUIET_MS;
      if (this.isMember ? isQuiet || (isCrowded && since < now) : isQuiet && isCrowded) due.add(node);
      else this.#others.set(node, { count, since });
    }
    return due.size === 0 ? undefined : only(clock, (node) => !due.has(node));
  }

  /** Returns the part of a received stamp that a pruned clock merges. The rest would bring dropped entries back. */
  admit(clock: VectorClock, stamp: VectorClock, sender: string): VectorClock {
    const isAdmitted = (node: string) => node in clock || node === sender || this.isMember?.(node) === true;
    for (const node in stamp) if (!isAdmitted(node)) return only(stamp, isAdmitted);
    return stamp;
  }
}

const only = (clock: VectorClock, keeps: (node: string) => boolean): VectorClock =>
  Object.fromEntries(Object.entries(clock).filter(([node]) => keeps(node)));
