import type { PartitionGroups } from '@synod/inspector/internal';
import { SynodError } from '@synod/protocol';
import { nodeUnknown } from './errors.ts';

const invalid = (text: string): SynodError => new SynodError('PARTITION_INVALID', text);

/**
 * Parses groups of nodes such as `n1,n2|n3` or `n1..n5`. Each argument is at least one group.
 * @throws SynodError `PARTITION_INVALID`.
 */
export function readGroups(texts: readonly string[]): PartitionGroups {
  return texts
    .flatMap((text) => text.split('|'))
    .map((group) =>
      group
        .split(',')
        .map((part) => part.trim())
        .filter((part) => part !== '')
        .flatMap(range),
    );
}

/** Maximum length of a range. No cluster has more nodes. */
const MAX_RANGE = 1_000;

function range(text: string): string[] {
  const [, head, from, tail, to] = text.match(/^(.*?)(\d{1,9})\.\.(.*?)(\d{1,9})$/) ?? [];
  if (head === undefined) return [text];
  const first = Number(from);
  const last = Number(to);
  if ((tail !== '' && tail !== head) || last < first || last - first >= MAX_RANGE)
    throw invalid(`Invalid range of nodes "${text.slice(0, 50)}"; write a range like n1..n5.`);
  return Array.from({ length: last - first + 1 }, (_, at) => `${head}${first + at}`);
}

/**
 * Adds a group with all nodes that are in none yet.
 * @throws SynodError `NODE_UNKNOWN`, or `PARTITION_INVALID` if a group is empty, a node is in two groups, or there is
 * only one group.
 */
export function completeGroups(groups: PartitionGroups, names: readonly string[]): PartitionGroups {
  const seen = new Set<string>();
  for (const node of groups.flat()) {
    if (!names.includes(node)) throw nodeUnknown(node, names);
    if (seen.has(node)) throw invalid(`${node} appears more than once; put each node into one group only.`);
    seen.add(node);
  }
  if (groups.some((group) => group.length === 0))
    throw invalid('One of the groups is empty; name at least one node in each.');
  const rest = names.filter((name) => !seen.has(name));
  const all = rest.length > 0 ? [...groups, rest] : groups;
  if (all.length < 2)
    throw invalid('All nodes are in the same group; leave out some nodes, or separate groups with "|".');
  return all;
}
