import { redactWithCopies, SecretCopies, secretsIn } from '@synod/protocol/internal/secrets';
import { withEscapedForms } from '../values/case-credentials.ts';
import type { FailedRace } from './race.ts';

/** The fields of a step that hold the app's values. The others name states, actors and times. */
const DATA_FIELDS = new Set(
  'send by output error event value request input deliver lose context result actions emitted told actors children'.split(
    ' ',
  ),
);

/** The clause of derived evidence that names the state. A weak password may equal that name. */
const STATE_CLAUSE = /((?:^At the end,|,| and) the state is [^'"]*?(?=(?:,|,? and) \S+ is |\.$))/;

/** A text among the values of a story. An event's type and a timer's name may equal a weak password. */
const STRING_LITERAL = /(?<!\btype: |the timer )(?<![^\s[(])(['"])((?:\\.|(?!\1)[^\\])*)\1/g;

/** A run or a finding, with the parts that may hold a secret. */
export interface ReportedRun {
  readonly input?: unknown;
  readonly steps?: readonly object[];
  readonly race?: FailedRace | undefined;
  readonly message?: string;
  readonly evidence?: string | undefined;
  readonly story?: readonly (readonly string[])[];
  readonly deciding?: { readonly instead: readonly string[] };
}

const dataOf = (step: object): readonly unknown[] =>
  Object.entries(step).flatMap(([key, value]) => (DATA_FIELDS.has(key) ? [value] : []));

/** Finds the secrets of a run. `contexts` may recognise a value that a step has under no name. */
export function secretsOfRun(
  { input, steps = [], race }: ReportedRun,
  contexts: readonly unknown[] = [],
): SecretCopies {
  const values = [input, ...steps.flatMap(dataOf), race?.commands, ...contexts];
  // Each value has its own limit on the number of secrets.
  const found = values.map((value) => secretsIn(value));
  const copies = new SecretCopies(withEscapedForms(found.flatMap(({ texts }) => texts)));
  copies.add(found.flatMap(({ numbers }) => numbers));
  return copies;
}

/** Returns a run for a report or for `--json`: without its secrets, and without their copies. It cannot be replayed. */
export function shownRun<T extends ReportedRun>(run: T, copies = secretsOfRun(run)): T {
  const { input, steps, race, message, evidence, story, deciding } = run;
  const shown = <V>(value: V): V => redactWithCopies(value, copies);
  const shownStep = (step: object) =>
    Object.fromEntries(Object.entries(step).map(([key, value]) => [key, DATA_FIELDS.has(key) ? shown(value) : value]));
  // The lines of a story already lack the secret fields. Outside of quotes, they name states and events.
  const shownLiteral = (_: string, quote: string, text: string) => quote + copies.quotation(text) + quote;
  const shownLines = (lines: readonly string[]) =>
    lines.map((line) => copies.name(line).replace(STRING_LITERAL, shownLiteral));
  const shownEvidence = (text: string) =>
    text.startsWith('At the end, ')
      ? text
          .split(STATE_CLAUSE)
          .map((part, at) => (at % 2 === 1 ? copies.name(part) : shown(part)))
          .join('')
      : shown(text);
  const history = race?.history.map((each) => ({ ...each, ...shown({ input: each.input, output: each.output }) }));
  return {
    ...run,
    ...(input !== undefined && { input: shown(input) }),
    ...(steps && { steps: steps.map(shownStep) }),
    ...(race && { race: { ...race, commands: shown(race.commands), history } }),
    ...(message !== undefined && { message: shown(message) }),
    ...(evidence !== undefined && { evidence: shownEvidence(evidence) }),
    ...(story && { story: story.map(shownLines) }),
    ...(deciding && { deciding: { ...deciding, instead: shownLines(deciding.instead) } }),
  };
}
