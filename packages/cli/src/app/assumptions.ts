import { countWithNoun } from '@synod/terminal/output';
import type { AppResult } from '@synod/testgen';
import { describeAssumption } from '@synod/testgen/internal';

type Assumption = AppResult['assumptions'][number];

const SHOWN_BOUNDS = 20;
const SHOWN_PACKAGES = 3;

/** The beginnings of the bounds that the verdict's line repeats, or that most checks have. All others are printed. */
const ORDINARY_BOUNDS = [
  'A run has at most',
  'Only some runs were taken',
  'Timers fire',
  'Context that decides nothing',
];

/** The beginnings of the assumptions that say that other code has run than the app's. They are printed too. */
const REPLACED_CODE = ["Run with Synod's XState", 'Replaced by stand-ins'];

/** Formats each assumption on its own line, with all its places. */
export const listAssumptions = (all: readonly Assumption[]): readonly string[] =>
  all.map(
    (each, at) => `  ${(each.kind === all[at - 1]?.kind ? '' : each.kind).padEnd(7)} ${describeAssumption(each)}`,
  );

/** Counts the assumptions of one or more checks, and names the limits and the replaced code among them. */
export function summariseAssumptions(all: readonly Assumption[]): readonly string[] {
  const byText = new Map<string, Assumption>();
  for (const each of all) {
    const names = each.places.map(({ name }) => ({ name }));
    byText.set(each.text, { ...each, places: [...(byText.get(each.text)?.places ?? []), ...names] });
  }
  const limits = [...byText.values()]
    .filter(({ kind, text }) => kind === 'bounds' && !ORDINARY_BOUNDS.some((start) => text.startsWith(start)))
    .map((each) => describeAssumption(each, SHOWN_BOUNDS));
  const replaced = [...byText.values()]
    .filter(({ text }) => REPLACED_CODE.some((start) => text.startsWith(start)))
    .map((each) => describeAssumption(each, SHOWN_PACKAGES));
  return [
    `The verdict rests on ${countWithNoun(byText.size, 'assumption')}, which --assumptions lists.`,
    ...[limits, replaced].filter((texts) => texts.length > 0).map((texts) => texts.join(' ')),
  ];
}
