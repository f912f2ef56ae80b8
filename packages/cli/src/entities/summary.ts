import type { EntityTrouble, TroubleSummary } from '@synod/entities';
import { openKind, summarizeStored, TROUBLES } from '@synod/entities/internal/operator';
import { formatCount, Output } from '@synod/terminal/output';
import { type StoreFlags, withStore } from './store.ts';
import { ageText, printWarning, tableText, timeText } from './text.ts';

const rowOf = (name: string, trouble: EntityTrouble, { count, since }: TroubleSummary[EntityTrouble]): string[] => [
  '',
  `${formatCount(count)} ${trouble}`,
  since === undefined ? '' : `the oldest for ${ageText(since)}`,
  `synod entities list ${name} --trouble ${trouble}`,
];

function summaryText(name: string, summary: TroubleSummary): string {
  const rows = TROUBLES.filter((each) => summary[each].count > 0).map((each) => rowOf(name, each, summary[each]));
  const { incomplete, searchedUntil } = summary;
  const calm =
    incomplete || searchedUntil !== undefined
      ? 'no trouble found so far'
      : 'none is parked, stranded, retrying or overdue';
  const text = rows.length > 0 ? `${name}:\n${tableText(rows)}` : `${name}: ${calm}`;
  if (searchedUntil === undefined) return text;
  const all = `synod entities list ${name} --trouble retrying`;
  return `${text}\n  Timers after ${timeText(searchedUntil)} were not searched for retries. To search all: ${all}`;
}

/** Prints the troubles of one kind, or of all. */
export function runSummary(only: string | undefined, flags: StoreFlags): Promise<void> {
  const output = new Output(flags.json === true);
  return withStore(flags, 'summary', async (access) => {
    const names = only === undefined ? await access.kinds() : [only];
    if (names.length === 0) output.remark('This store has no entities.');
    for (const name of names) {
      const summary = await openKind(access, name, summarizeStored);
      output.result(summaryText(name, summary), { kind: name, ...summary });
      if (summary.incomplete)
        printWarning(flags, `Too many of the entities "${name}" are busy or late to count; list --trouble finds all.`);
    }
  });
}
