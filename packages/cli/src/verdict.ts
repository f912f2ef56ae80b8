import type { ProtocolWarning, SettingNote } from '@synod/protocol/internal/verify';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, EXIT, paint } from '@synod/terminal/output';

/** `holds` is the result of a complete search, and `passed` that of a sample of the runs. */
export const VERDICT_EXIT = { holds: EXIT.ok, passed: EXIT.ok, violated: EXIT.failed, unknown: EXIT.unknown } as const;

export type Verdict = keyof typeof VERDICT_EXIT;

const COLOURS = { holds: 'green', passed: 'green', violated: 'red', unknown: 'yellow' } as const;

/** The last line of a report: the verdict, and the bounds within which it applies. */
export const verdictLine = (verdict: Verdict, bounds: readonly (string | false | undefined)[]): string =>
  `Verdict: ${paint(COLOURS[verdict], verdict, process.stdout)} (${forTerminal(bounds.filter(Boolean).join('; '))}).`;

interface Warned {
  readonly warnings?: readonly (ProtocolWarning & { readonly seed?: number })[];
  readonly notes?: readonly SettingNote[];
}

/** The notes on the settings of a model or simulation, one on each line. `place` names it, if there are several. */
export const describeNotes = (notes: readonly SettingNote[] = [], place?: string): string[] =>
  notes.map(
    ({ code, message }) =>
      `${paint('yellow', 'note', process.stdout)} ${forTerminal(`${code}${place ? ` (${place})` : ''}: ${message}`)}`,
  );

/** The warnings about a protocol and the notes on its settings, one on each line. */
export const describeWarnings = ({ warnings = [], notes }: Warned): string[] => [
  ...warnings.map(
    ({ code, message, seed }) =>
      `${paint('yellow', 'warning', process.stdout)} ${forTerminal(`${code}${seed === undefined ? '' : ` (seed ${seed})`}: ${message}`)}`,
  ),
  ...describeNotes(notes),
];

/** The numbers of warnings and notes, for the verdict's line; empty if there are none. */
export const countWarnings = ({ warnings, notes }: Warned): string =>
  [warnings && countWithNoun(warnings.length, 'warning'), notes && countWithNoun(notes.length, 'note')]
    .filter(Boolean)
    .join('; ');
