import { printable } from '@synod/runtime/internal/wire/node';
import { countWithNoun, failureLine, paint, successLine } from '@synod/terminal/output';
import type { ClusterExamination, DoctorFinding } from './finding.ts';
import { describeReplicas } from './replicas.ts';

/** Escapes and truncates text, because it can come from other machines. */
const line = (text: string): string => printable(text, 1_000);

function paragraph({ severity, code, shards, problem, advice }: DoctorFinding): string {
  const where = shards.length === 0 ? '' : ` (${shards.length > 1 ? 'shards' : 'shard'} ${shards.join(', ')})`;
  const text = line(`${code}${where}: ${problem}`);
  const first = severity === 'error' ? failureLine(text) : `${paint('yellow', '!', process.stdout)} ${text}`;
  return `${first}\n  ${line(advice)}`;
}

/** Formats the findings for the terminal. */
export function describeFindings(findings: readonly DoctorFinding[], examination: ClusterExamination): string {
  const { answering, silent } = examination;
  const replicas = describeReplicas(examination).map((text) => printable(text, 10_000));
  const nodes = `${answering.length} of ${countWithNoun(answering.length + silent.length, 'node')} answered`;
  if (findings.length === 0) return [successLine(`${nodes}, and nothing is wrong.`), ...replicas].join('\n');
  const errors = findings.filter(({ severity }) => severity === 'error').length;
  const sum = `${nodes}: ${countWithNoun(errors, 'error')}, ${countWithNoun(findings.length - errors, 'warning')}.`;
  return [...findings.map(paragraph), '', sum, ...replicas].join('\n');
}
