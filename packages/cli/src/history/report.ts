import { drawHistory, type Verdict } from '@synod/checker/history';
import { CONSISTENCY_LEVELS, type ConsistencyVerdicts, describeOperation } from '@synod/checker/internal/history';
import { countWithNoun, failureLine, formatCount, successLine } from '@synod/terminal/output';
import type { ParsedHistory, ParsedOperation } from './subject.ts';

/** A diagram with more operations is unreadable. */
const MOST_SHOWN = 30;

/** Operations whose answers do not depend on the state. */
const BLIND: readonly string[] = ['write', 'put', 'append'];

export function historySummary({ operations, register, notes = [] }: ParsedHistory) {
  const compared = operations.filter(
    ({ outcome, input }) => outcome === 'returned' && !BLIND.includes(input.type),
  ).length;
  return {
    operations: operations.length,
    failed: operations.filter(({ outcome }) => outcome === 'failed').length,
    unknown: operations.filter(({ outcome }) => outcome === 'unknown').length,
    compared,
    clients: new Set(operations.map(({ client }) => client)).size,
    keys: new Set(operations.flatMap(({ input }) => input.key ?? [])).size || 1,
    initial: register.initial,
    notes: compared > 0 ? notes : [...notes, 'No operation has read a value, so this history cannot show a violation.'],
  };
}

/** Formats the verdict of each consistency level, followed by the deduplicated reasons. */
export function historyReport(summary: ReturnType<typeof historySummary>, levels: ConsistencyVerdicts): string {
  const { operations, failed, unknown, compared, clients, keys, initial, notes } = summary;
  const reasons = new Map<string, Set<string>>();
  for (const level of CONSISTENCY_LEVELS) {
    const verdict = levels[level];
    if (verdict.verdict === 'yes') continue;
    const names = CONSISTENCY_LEVELS.filter((other) => sentenceOf(levels[other]) === sentenceOf(verdict)).join(', ');
    const picture = verdict.verdict === 'no' ? `\n\n${pictureOf(verdict.part as readonly ParsedOperation[])}` : '';
    reasons.set(picture, (reasons.get(picture) ?? new Set<string>()).add(`[${names}] ${sentenceOf(verdict)}`));
  }
  return [
    `operations  ${formatCount(operations)}: ${formatCount(failed)} failed, ${formatCount(unknown)} with an unknown outcome`,
    `compared    ${countWithNoun(compared, 'answer')} of reads and conditional writes`,
    `clients     ${formatCount(clients)}`,
    `keys        ${formatCount(keys)}, with the initial value ${JSON.stringify(initial)}`,
    ...notes,
    '',
    ...CONSISTENCY_LEVELS.map((level) => rowOf(level.padEnd(14), levels[level])),
    ...[...reasons].map(([picture, sentences]) => `\n${[...sentences].join('\n')}${picture.replace(/^(?=.)/gm, '  ')}`),
  ].join('\n');
}

function rowOf(name: string, { verdict }: Verdict): string {
  if (verdict === 'unknown') return `? ${name}unknown`;
  return verdict === 'yes' ? successLine(`${name}holds`) : failureLine(`${name}violated`);
}

function sentenceOf(verdict: Verdict): string | undefined {
  if (verdict.verdict === 'yes') return undefined;
  return verdict.verdict === 'no' ? verdict.message : verdict.why;
}

function pictureOf(part: readonly ParsedOperation[]): string {
  if (part.length > MOST_SHOWN) return `--json lists the ${formatCount(part.length)} operations.`;
  const lines = part.flatMap((each) =>
    each.line ? `line ${each.line}: ${each.client} ${describeOperation(each)}` : [],
  );
  return [drawHistory(part), lines.join('\n')].join('\n\n').trimEnd();
}
