import { ofBalance } from './balance.ts';
import { type Examination, type Finding, warning } from './finding.ts';
import { groupsOf, membersOf, ofDirectory, ofGroup } from './groups.ts';
import { ofNodes } from './nodes.ts';
import { ofReplicas } from './replicas.ts';

/** Says what is wrong with a cluster, errors first. A pure function. */
export function diagnose(examination: Examination): Finding[] {
  const { answering, silent } = examination;
  const statuses = answering.map(({ status }) => status);
  const [groups, members] = [groupsOf(statuses), membersOf(statuses)];
  const asked = [...answering, ...silent].map(({ node }) => node);
  const ofGroups = groups.flatMap((group) =>
    ofGroup(group, examination).map((finding) => ({ ...finding, shards: groups.length > 1 ? [group.best.shard] : [] })),
  );
  const findings = [
    ...ofReplicas(examination, groups.length > 1),
    ...merged(ofGroups),
    ...ofDirectory(statuses),
    ...ofNodes(examination),
    ...ofBalance(groups, members),
    ...notAsked(members.filter((node) => !asked.includes(node))),
  ];
  return findings.sort((a, b) => Number(b.severity === 'error') - Number(a.severity === 'error'));
}

/** What holds for several shards is said once. */
function merged(findings: readonly Finding[]): Finding[] {
  const byText = new Map<string, Finding>();
  for (const finding of findings) {
    const text = finding.problem + finding.advice;
    byText.set(text, { ...finding, shards: [...(byText.get(text)?.shards ?? []), ...finding.shards] });
  }
  return [...byText.values()];
}

function notAsked(nodes: readonly string[]): Finding[] {
  if (nodes.length === 0) return [];
  const problem = `The doctor could not ask ${nodes.join(', ')}.`;
  return [
    warning(
      'NODES_NOT_EXAMINED',
      nodes,
      problem,
      'Give the API of each node with --endpoint, and check the way to it.',
    ),
  ];
}
