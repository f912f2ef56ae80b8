import type { MutexAlgorithm } from '@synod/cluster/launcher/mutex-algorithms';
import type { MutexSummary } from '@synod/cluster/launcher/mutex-visits';
import { failureLine, formatCount, type Output, paint, shellQuote, successLine } from '@synod/terminal/output';

/** The first column of the lines that `synod run` prints. */
export const label = (text: string): string => paint('bold', text.padEnd(12), process.stdout);

/**
 * Prints the addresses of the inspector and the API, and a command that writes a key. `data` is the directory with
 * the credentials, if the store needs any.
 */
export function announceKv(
  output: Output,
  leader: string,
  apis: Readonly<Record<string, string>>,
  url: string | null,
  data?: string,
): void {
  const api = Object.values(apis)[0] ?? '';
  const write = data
    ? `synod put greeting hello --data ${shellQuote(data)}`
    : `curl -X PUT ${api}/v1/kv/greeting -d hello`;
  const lines = [
    ...(url ? [`${label('Inspector')} ${url}`] : []),
    `${label('API')} ${api}/v1/status`,
    `${label('Write a key')} ${write}`,
  ];
  output.remark(`${leader} was elected leader. Press Ctrl-C to stop.\n`);
  output.result(lines.join('\n'), { leader, inspector: url, apis });
}

/** Prints the address of the inspector, and commands to try. */
export function announceSwim(output: Output, nodes: readonly string[], url: string | null): void {
  const last = nodes.at(-1) ?? '';
  const lines = [
    ...(url ? [`${label('Inspector')} ${url}`] : []),
    `${label('Status')} synod status`,
    `${label('Try')} synod kill ${last}; synod pause ${last}; synod partition n1,${last}; synod heal`,
  ];
  output.remark(`${nodes.length} ${nodes.length === 1 ? 'member' : 'members'} started. Press Ctrl-C to stop.\n`);
  output.result(lines.join('\n'), { nodes, inspector: url });
}

/** Prints the address of the inspector, and commands to try. */
export function announceMutex(
  output: Output,
  algorithm: MutexAlgorithm,
  nodes: readonly string[],
  url: string | null,
): void {
  const last = nodes.at(-1) ?? '';
  const lines = [
    ...(url ? [`${label('Inspector')} ${url}`] : []),
    `${label('Status')} synod status`,
    `${label('Try')} synod pause ${last}; synod resume ${last}`,
  ];
  output.remark(`${nodes.length} ${nodes.length === 1 ? 'member' : 'members'} started. Press Ctrl-C to stop.\n`);
  output.result(lines.join('\n'), { algorithm, nodes, inspector: url });
}

/** Prints what the members did. */
export function summarise(output: Output, summary: MutexSummary): void {
  const { entries, messagesPerEntry, longestWaitMs, overlaps } = summary;
  const lines = [
    `${label('Entries')} ${formatCount(entries)}`,
    `${label('Messages')} ${messagesPerEntry ?? '–'} an entry`,
    `${label('Longest wait')} ${(longestWaitMs / 1_000).toFixed(1)} s`,
    overlaps === 0 ? successLine('never two at a time') : failureLine(`${formatCount(overlaps)} times two at a time`),
  ];
  output.result(`\n${lines.join('\n')}`, summary);
}
