import type { ViolationReport } from './report-types.ts';

/** A report as lines of text. The first is the headline. */
export function reportLines({
  verdict,
  summary,
  meaning,
  scenario,
  facts,
  waits,
  notes,
  deciding,
  steps,
  stepsHeading,
  actors,
}: ViolationReport): string[] {
  const section = (title: string, lines: readonly string[]) =>
    lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
  return [
    `${verdict} ${summary}`.trimEnd(),
    ...(meaning ? [meaning] : []),
    ...(scenario ? [`What was checked: ${scenario}`] : []),
    ...section('What is wrong:', [
      ...facts.map(
        ({ isWrong, who, label, value, when }) =>
          `${isWrong ? '!' : '·'} ${who && `${who} `}${label}: ${value}${when ? ` (${when})` : ''}`,
      ),
      ...notes.map(({ text }) => text),
    ]),
    ...section(
      'Who waits for whom:',
      waits.map(({ who, on, reason }) => `${who} waits for ${on}: ${reason}.`),
    ),
    ...(deciding
      ? section(`${deciding.heading}: ${deciding.text}`, [
          ...(deciding.instead ? [`${deciding.other}: ${deciding.instead}`] : []),
          ...deciding.rows.map(
            ({ label, actual, expected }) => `${label}: ${actual} | ${deciding.other.toLowerCase()}: ${expected}`,
          ),
          deciding.note,
        ])
      : []),
    ...section(
      `${stepsHeading}:`,
      steps.map(({ when, text }) => `${when}  ${text}`),
    ),
    ...section(
      'Each actor at the end:',
      actors.map(({ who, text }) => `${who}: ${text}`),
    ),
  ];
}
