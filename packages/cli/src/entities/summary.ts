import type { TroubleSummary } from '@synod/entities';
import { openKind, summarizeStored, TROUBLES } from '@synod/entities/internal/operator';
import { countWithNoun, formatCount, Output } from '@synod/terminal/output';
import { type StoreFlags, withStore } from './store.ts';
import { ageText, tableText } from './text.ts';

type TroubleCount = TroubleSummary['parked'];

const rowOf = ({ count, since }: TroubleCount, text: string, command: string): string[][] =>
  count > 0
    ? [['', text, since === undefined ? '' : `the oldest for ${ageText(since)}`, `synod entities ${command}`]]
    : [];

function summaryText(name: string, { deadLetters, ...troubles }: TroubleSummary): string {
  const rows = [
    ...TROUBLES.flatMap((each) =>
      rowOf(troubles[each], `${formatCount(troubles[each].count)} ${each}`, `list ${name} --trouble ${each}`),
    ),
    ...rowOf(deadLetters, countWithNoun(deadLetters.count, 'dead letter'), `kept ${name}`),
  ];
  if (rows.length > 0) return `${name}:\n${tableText(rows)}`;
  return `${name}: none is parked, stranded, failed, retrying or overdue, and there is no dead letter`;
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
    }
  });
}
