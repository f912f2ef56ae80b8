import type { ProtocolWarning } from '@synod/protocol/internal/verify';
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
}

/** The warnings about a protocol, one on each line. */
export const describeWarnings = ({ warnings = [] }: Warned): string[] =>
  warnings.map(
    ({ code, message, seed }) =>
      `${paint('yellow', 'warning', process.stdout)} ${forTerminal(`${code}${seed === undefined ? '' : ` (seed ${seed})`}: ${message}`)}`,
  );

/** The number of warnings, for the verdict's line; undefined if there are none. */
export const countWarnings = ({ warnings }: Warned): string | undefined =>
  warnings && countWithNoun(warnings.length, 'warning');
