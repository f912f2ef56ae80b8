import { balanceFindings } from './balance.ts';
import { type ClusterExamination, type DoctorFinding, warningFinding } from './finding.ts';
import { directoryFindings, groupFindings, shardGroupsOf, splitFindings, storeMembersOf } from './groups.ts';
import { nodeFindings } from './nodes.ts';
import { replicaFindings } from './replicas.ts';

/** Says what is wrong with a cluster, errors first. A pure function. */
export function diagnose(examination: ClusterExamination): DoctorFinding[] {
  const { answering, silent } = examination;
  const statuses = answering.map(({ status }) => status);
  const split = splitFindings(statuses);
  // The other findings would mix the clusters.
  if (split.length > 0) return [...split, ...nodeFindings(examination)];
  const groups = shardGroupsOf(statuses);
  const members = storeMembersOf(statuses);
  const asked = [...answering, ...silent].map(({ node }) => node);
  const ofGroups = groups.flatMap((group) =>
    groupFindings(group, examination).map((finding) => ({
      ...finding,
      shards: groups.length > 1 ? [group.best.shard] : [],
    })),
  );
  const findings = [
    ...replicaFindings(examination, groups.length > 1),
    ...merged(ofGroups),
    ...directoryFindings(statuses),
    ...nodeFindings(examination),
    ...balanceFindings(groups, members),
    ...notAsked(members.filter((node) => !asked.includes(node))),
  ];
  return findings.sort((a, b) => Number(b.severity === 'error') - Number(a.severity === 'error'));
}

/** Merges identical findings of several shards into one. */
function merged(findings: readonly DoctorFinding[]): DoctorFinding[] {
  const byText = new Map<string, DoctorFinding>();
  for (const finding of findings) {
    const text = finding.problem + finding.advice;
    byText.set(text, { ...finding, shards: [...(byText.get(text)?.shards ?? []), ...finding.shards] });
  }
  return [...byText.values()];
}

function notAsked(nodes: readonly string[]): DoctorFinding[] {
  if (nodes.length === 0) return [];
  const problem = `The doctor could not ask ${nodes.join(', ')}.`;
  return [
    warningFinding(
      'NODES_NOT_EXAMINED',
      nodes,
      problem,
      'Give the API of each node with --endpoint, and check the way to it.',
    ),
  ];
}
