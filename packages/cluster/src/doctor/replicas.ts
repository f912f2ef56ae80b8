import {
  describeComparison,
  type KvComparison,
  laterComparison,
  shardsOf,
  verdictOfComparison,
} from '@synod/kv/internal';
import { countWithNoun } from '@synod/terminal/output';
import { describeComparisons } from './comparisons.ts';
import { type ClusterExamination, type DoctorFinding, errorFinding } from './finding.ts';

/** Selects the comparison to report for each shard, from the new results and those that the nodes have stored. */
export function comparisonsOf({ answering, comparisons }: ClusterExamination): KvComparison[] {
  const remembered = answering.flatMap(({ status }) => status.comparisons ?? []).sort((a, b) => a.time - b.time);
  const latest = new Map<number, KvComparison>();
  for (const each of [...remembered, ...comparisons].sort((a, b) => a.index - b.index))
    latest.set(each.shard, laterComparison(latest.get(each.shard), each));
  return [...latest.values()].sort((a, b) => a.shard - b.shard);
}

/**
 * Reports replicas that differ.
 * A node is named for repair only if most replicas agree and no other node differs in any shard.
 */
export function replicaFindings(examination: ClusterExamination, isSharded: boolean): DoctorFinding[] {
  const different = comparisonsOf(examination).filter((each) => verdictOfComparison(each) === 'different');
  const [suspect, ...others] = new Set(different.flatMap(suspectsIn));
  const repair = examination.isLaunched
    ? `Run "synod member replace ${suspect}"`
    : `Stop ${suspect}, move its data directory away, and start it with --join`;
  const step = others.length === 0 ? repair : 'The comparison does not single out one node. Choose the right copy';
  const advice = `${step}; see "Repair a replica" in kv-operations.md.`;
  return different.map((each) => ({
    ...errorFinding('REPLICAS_DIFFER', suspectsIn(each), `${describeComparison(each)}.`, advice),
    shards: isSharded ? [each.shard] : [],
  }));
}

/** The nodes outside the majority, or all compared nodes if no state is on a majority of the replicas. */
function suspectsIn({ groups, notCompared }: KvComparison): string[] {
  const hasMajority = 2 * (groups[0]?.length ?? 0) > groups.flat().length + notCompared.length;
  return groups.slice(hasMajority ? 1 : 0).flat();
}

/** Says for each shard how many replicas were compared at which index, or that none were. */
export function describeReplicas(examination: ClusterExamination): string[] {
  const { answering } = examination;
  const comparisons = comparisonsOf(examination);
  const shards = [...new Set(answering.flatMap(({ status }) => shardsOf(status).map(({ shard }) => shard)))];
  const lines = describeComparisons(comparisons, shards.length > 1);
  const missing = shards.filter((shard) => comparisons.every((each) => each.shard !== shard));
  if (missing.length > 0) {
    const isSupported = answering.some(({ status }) => status.comparisons !== undefined);
    const why = isSupported ? 'no comparison has ended yet' : 'the nodes do not support comparisons';
    lines.push(`${lines.length > 0 ? `Shards ${missing.join(', ')}: ` : ''}No replicas were compared: ${why}`);
  }
  const now = Math.max(...answering.map(({ between }) => between[1]));
  const minutes = Math.floor((now - Math.min(now, ...comparisons.map(({ time }) => time))) / 60_000);
  if (minutes >= 1) lines.push(`The oldest of these comparisons was made ${countWithNoun(minutes, 'minute')} ago`);
  return lines.map((line) => `${line}.`);
}
