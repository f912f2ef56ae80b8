import { countWithNoun } from '@synod/terminal/output';
import type { AppResult } from '@synod/testgen';
import { describeAssumption } from '@synod/testgen/internal';

type Assumption = AppResult['assumptions'][number];

const SHOWN_NAMES = 6;
const SHOWN_BOUNDS = 20;

/** Short forms of the assumptions that most checks have, by their text. Any other assumption keeps its words. */
const SHORT_FORMS = new Map<string, (count: (noun: string) => string) => string>([
  ['Custom actions that were not run', (count) => `${count('custom action')} not run.`],
  ['Actors that were not run', (count) => `${count('actor')} not run.`],
  ['Guards and assign really ran, many times.', () => 'Guards and assign really ran.'],
  ['Calls that were not followed, and are taken as pure', (count) => `${count('call')} taken as pure.`],
  [
    'Skipped code that passes context on, and is taken not to change it',
    (count) => `${count('skipped function')} taken not to change context.`,
  ],
  [
    'A callback sends what its code can send, and fails only with "fail" cases.',
    () => 'Callbacks fail only with cases.',
  ],
  ['Taken as constant', (count) => `${count('outer value')} taken as constant.`],
  ['No sample makes', (count) => `${count('condition')} tried with only one result.`],
  ['Timers fire on time; "lateMs" lets them be late.', () => 'Timers fire on time.'],
  ['Context that decides nothing, and was left out', (count) => `${count('irrelevant field')} of context left out.`],
]);

const rowOf = (kind: string, text: string): string => `  ${kind.padEnd(7)} ${text}`;

/** Formats each assumption on its own line, with all its places. */
export const listAssumptions = (all: readonly Assumption[]): readonly string[] =>
  all.map((each, at) => rowOf(each.kind === all[at - 1]?.kind ? '' : each.kind, describeAssumption(each)));

/** Formats the assumptions of one or more checks, with one line for each kind. The unusual ones come first. */
export function summariseAssumptions(all: readonly Assumption[]): readonly string[] {
  const byText = new Map<string, Assumption>();
  for (const each of all)
    byText.set(each.text, { ...each, places: [...(byText.get(each.text)?.places ?? []), ...each.places] });
  const merged = [...byText.values()].sort((a, b) => Number(SHORT_FORMS.has(a.text)) - Number(SHORT_FORMS.has(b.text)));
  return [...new Set(all.map(({ kind }) => kind))].map((kind) => {
    const sentences = merged.filter((each) => each.kind === kind).map(shorten);
    return rowOf(kind, sentences.join(' '));
  });
}

const shorten = ({ kind, text, places }: Assumption): string =>
  SHORT_FORMS.get(text)?.((noun) => countWithNoun(places.length, noun)) ??
  describeAssumption(
    { kind, text, places: places.map(({ name }) => ({ name })) },
    kind === 'bounds' ? SHOWN_BOUNDS : SHOWN_NAMES,
  );
