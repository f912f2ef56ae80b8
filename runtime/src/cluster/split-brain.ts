import { assert } from '@synod/protocol';

// Decides which side of a partition keeps running, with the strategies of Akka's Split Brain Resolver, as a pure
// function. Each side decides alone, from what both knew before the partition, and they must reach opposite results.

interface StrategyOptions {
  /** Counts only members whose metadata has this `role`. */
  readonly role?: string;
}

/** A strategy to resolve a split brain. */
export type SplitBrainStrategy =
  /** The side with more members keeps running. If both are equal, the side that has the member with the lowest name. */
  | ({ readonly strategy: 'keep-majority' } & StrategyOptions)
  /**
   * A side with at least `quorumSize` members keeps running. The cluster may have at most `2·quorumSize − 1` members,
   * otherwise two sides could reach the quorum; in a larger cluster, all members stop.
   */
  | ({ readonly strategy: 'static-quorum'; readonly quorumSize: number } & StrategyOptions)
  /**
   * The side with the oldest member keeps running, unless that member is alone and there were more than two
   * (`downIfAlone`, default true).
   */
  | ({ readonly strategy: 'keep-oldest'; readonly downIfAlone?: boolean } & StrategyOptions)
  /** All members stop. For networks in which no side can be trusted. */
  | { readonly strategy: 'down-all' };

/** A member at the time of the decision. */
export interface SplitMember {
  readonly node: string;
  readonly isReachable: boolean;
  /** Whether it joined after the partition was noticed. The other side may not know it, so it does not count. */
  readonly isJoining: boolean;
  /**
   * Whether this member joined after an unreachable one last answered.
   * It may replace that one, so it does not make the cluster too large.
   */
  readonly isRecent?: boolean;
  readonly role: string | undefined;
  /** Increases with each join. Undefined while unknown; the member then counts as the youngest. */
  readonly age: number | undefined;
}

/** `stay`: this side keeps running, and unreachable members are dead permanently. `down`: this side stops. */
export type SplitDecision = 'stay' | 'down';

/** Decides for this side, after the partition has been stable for long enough. `members` includes this node. */
export function resolveSplitBrain(options: SplitBrainStrategy, members: readonly SplitMember[]): SplitDecision {
  if (options.strategy === 'down-all') return 'down';
  const counted = members.filter(
    ({ isJoining, role }) => !isJoining && (options.role === undefined || role === options.role),
  );
  // With no counted member, the two sides cannot agree on a survivor.
  if (counted.length === 0) return 'down';
  const here = counted.filter(({ isReachable }) => isReachable).length;
  const there = counted.length - here;
  switch (options.strategy) {
    case 'keep-majority':
      return stayIf(here === there ? first(counted, byName).isReachable : here > there);
    case 'static-quorum': {
      const { quorumSize } = options;
      const size = counted.filter(({ isRecent }) => !isRecent).length;
      return stayIf(size < 2 * quorumSize && here >= quorumSize && there < quorumSize);
    }
    case 'keep-oldest': {
      const isHere = first(counted, byAge).isReachable;
      const isAlone = (isHere ? here : there) === 1 && counted.length > 2;
      return stayIf(isAlone && (options.downIfAlone ?? true) ? !isHere : isHere);
    }
  }
}

const stayIf = (stays: boolean): SplitDecision => (stays ? 'stay' : 'down');

const byName = (a: SplitMember, b: SplitMember): number => (a.node < b.node ? -1 : 1);

const byAge = (a: SplitMember, b: SplitMember): number => {
  const x = a.age ?? Number.POSITIVE_INFINITY;
  const y = b.age ?? Number.POSITIVE_INFINITY;
  return x === y ? byName(a, b) : x - y;
};

function first(members: readonly SplitMember[], order: (a: SplitMember, b: SplitMember) => number): SplitMember {
  const [lowest] = [...members].sort(order);
  assert(lowest, 'at least one member counts');
  return lowest;
}

export const DEFAULT_STABLE_MS = 20_000;

export interface SplitBrainLimits {
  /**
   * Milliseconds for which the other side must be silent before a losing side stops. The winning side waits as long
   * again before it announces the deaths. Less than 20 periods of the membership protocol gets the warning
   * `SPLIT_BRAIN_UNSAFE`. Default 20,000.
   */
  readonly stableAfterMs?: number;
}

/**
 * The option `splitBrain`: which side of a partition keeps running, and when that is decided. The oldest member is
 * found without a clock: a member is younger than all that it knew when it joined, and a restart is a new join. A
 * member that leaves within about 4 s of a cut or crash may count for no side, and every member may then stop. A link
 * that fails between only two members stops nobody, but a member with links to only a few of a large cluster may count
 * as cut off. Nodes that join a losing side stop with it.
 */
export type SplitBrainOptions = SplitBrainStrategy &
  SplitBrainLimits & {
    /**
     * Called on the side that stops, instead of shutting down the system.
     * Stop its work at once, because the other side will consider this node dead.
     */
    readonly onDown?: (error: Error) => void;
  };
