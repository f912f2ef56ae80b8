import { formatCount } from '@synod/terminal/output';
import { type DoctorFinding, warningFinding } from './finding.ts';
import type { ShardGroupStatus } from './groups.ts';

/** A shard below this size is never reported as too large. */
const LARGE_BYTES = 16e6;

/** Warns if shards are spread unevenly over `nodes`, or data unevenly over the shards. */
export function* balanceFindings(
  groups: readonly ShardGroupStatus[],
  nodes: readonly string[],
): Iterable<DoctorFinding> {
  const shards = groups.map(({ best }) => best);
  if (shards.length < 2) return;
  const loads = nodes
    .map((node) => ({ node, held: shards.filter((each) => (each.target ?? each.nodes).includes(node)) }))
    .sort((a, b) => a.held.length - b.held.length);
  const least = loads[0];
  const most = loads.at(-1);
  if (least && most && most.held.length - least.held.length > 1) {
    const { shard } = most.held.find((each) => !least.held.includes(each)) ?? {};
    yield warningFinding(
      'SHARDS_UNEVEN',
      [most.node, least.node],
      `${most.node} holds ${most.held.length} shards, but ${least.node} holds ${least.held.length}.`,
      `Move one: "synod shard move ${shard} --from ${most.node} --to ${least.node}".`,
    );
  }
  const total = shards.reduce((sum, { storedBytes }) => sum + storedBytes, 0);
  for (const { shard, storedBytes } of shards) {
    const others = (total - storedBytes) / (shards.length - 1);
    if (storedBytes < LARGE_BYTES || storedBytes <= 3 * others) continue;
    const problem = `The shard holds ${formatCount(storedBytes / 1e6)} MB, the others ${formatCount(others / 1e6)} MB on average.`;
    yield { ...warningFinding('SHARD_LARGE', [], problem, 'Spread large values over more keys.'), shards: [shard] };
  }
}
