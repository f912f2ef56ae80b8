import * as v from 'valibot';

export const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const list = <T extends v.GenericSchema>(item: T) => v.pipe(v.array(item), v.readonly());

/** Why a replica was not compared. `unsupported`: its node has comparisons turned off. */
export const notComparedReason = v.picklist(['unsupported', 'no-answer', 'behind']);
export type NotComparedReason = v.InferOutput<typeof notComparedReason>;

/** The hashes stay between the nodes: they would let a user without the right to read test guesses of values. */
export const comparisonSchema = v.object({
  shard: count,
  /** The log index at which the states were compared. */
  index: count,
  /** The end of the comparison, in milliseconds since 1970. */
  time: v.number(),
  /** The nodes that were compared. Nodes with the same hash form a group; the largest group comes first. */
  groups: list(list(v.string())),
  notCompared: list(v.object({ node: v.string(), reason: notComparedReason })),
  /** The log index of the first command that is known to have got different answers. */
  firstDifference: v.exactOptional(count),
});

/** The result of comparing the replicas of one shard. */
export type ReplicaComparison = Readonly<v.InferOutput<typeof comparisonSchema>>;

/** Equality needs at least two hashes. It says nothing about the replicas in `notCompared`. */
export function verdictOfComparison({ groups }: Pick<ReplicaComparison, 'groups'>): 'equal' | 'different' | 'unknown' {
  if (groups.length > 1) return 'different';
  return groups.flat().length > 1 ? 'equal' : 'unknown';
}

/**
 * Chooses the result to keep. A reported difference stays while later comparisons miss all nodes of one of its
 * groups.
 */
export function laterComparison(before: ReplicaComparison | undefined, next: ReplicaComparison): ReplicaComparison {
  if (!before) return next;
  if (next.index < before.index) return before;
  const isMissed = (node: string) => next.notCompared.some((each) => each.node === node);
  const isUnresolved =
    verdictOfComparison(before) === 'different' && before.groups.some((group) => group.every(isMissed));
  if (verdictOfComparison(next) !== 'different') return isUnresolved ? before : next;
  // The replicas remember only their recent answers.
  const { firstDifference } = before;
  return firstDifference === undefined ? next : { ...next, firstDifference };
}

/** Decides which results are logged: a difference when it appears, when its groups change, and when it ends. */
export class ComparisonChanges {
  /** By shard, the groups of the difference that was logged last. */
  readonly #differences = new Map<number, string>();

  /** Returns the code under which to log a result, if any. */
  see(comparison: ReplicaComparison): 'REPLICAS_DIFFER' | 'REPLICAS_EQUAL' | undefined {
    const { shard, groups } = comparison;
    const verdict = verdictOfComparison(comparison);
    if (verdict === 'equal' && this.#differences.delete(shard)) return 'REPLICAS_EQUAL';
    if (verdict !== 'different' || this.#differences.get(shard) === groups.join(' ')) return undefined;
    this.#differences.set(shard, groups.join(' '));
    return 'REPLICAS_DIFFER';
  }
}

const REASONS: Readonly<Record<NotComparedReason, string>> = {
  unsupported: 'does not support comparisons',
  'no-answer': 'did not answer',
  behind: 'is behind',
};

/** Describes a result in one sentence without a full stop. `at` replaces the index. */
export function describeComparison(result: Omit<ReplicaComparison, 'time'>, at = `index ${result.index}`): string {
  const { groups, notCompared } = result;
  const compared = groups.flat().length;
  const share = `${compared} of ${compared + notCompared.length} replicas`;
  const missed = notCompared.map(({ node, reason }) => `${node} ${REASONS[reason]}`).join(', ');
  const verdict = verdictOfComparison(result);
  if (verdict === 'unknown') return `No replicas were compared: ${missed || 'there is no second replica'}`;
  const states = groups.map((group) => group.join(', ')).join('; another on ');
  const found = verdict === 'equal' ? 'are equal' : `differ: one state is on ${states}`;
  return `${share} were compared at ${at} and ${found}${missed && ` (${missed})`}`;
}
