import type { LabChoice } from '../../../src/model/system/lab.ts';

/** The choices whose kind, node, text or subject contain every word of the query. */
export function filterChoices(choices: readonly LabChoice[], query: string): readonly LabChoice[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return choices;
  return choices.filter(({ kind, node, text, subject = '' }) => {
    const searched = `${kind} ${node} ${text} ${subject}`.toLowerCase();
    return words.every((word) => searched.includes(word));
  });
}

/** Groups choices into rows by subject. Two choices of the same kind get separate rows even with equal subjects. */
export function groupChoices(choices: readonly LabChoice[]): readonly (readonly [subject: string, LabChoice[]])[] {
  const rows: (readonly [string, LabChoice[]])[] = [];
  for (const choice of choices) {
    const subject = choice.subject ?? choice.text;
    const row = rows.findLast(([other, taken]) => other === subject && taken.every(({ kind }) => kind !== choice.kind));
    if (row) row[1].push(choice);
    else rows.push([subject, [choice]]);
  }
  return rows;
}

/** Formats the number of choices. If the cursor is inside a step, adds the earlier record at which they apply. */
export function choiceCountText(records: number, at: number, all: number, shown: number): string {
  const count = shown === all ? `${all} choices` : `${shown} of ${all} choices`;
  const back = records < at ? ` at record ${records.toLocaleString('en')}, the end of the last complete step` : '';
  return `${count}${back}`;
}
