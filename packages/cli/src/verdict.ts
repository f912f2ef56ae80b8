import { forTerminal } from '@synod/terminal/escape';
import { EXIT, paint } from '@synod/terminal/output';

/** `holds` is the result of a complete search, and `passed` that of a sample of the runs. */
export const VERDICT_EXIT = { holds: EXIT.ok, passed: EXIT.ok, violated: EXIT.failed, unknown: EXIT.unknown } as const;

export type Verdict = keyof typeof VERDICT_EXIT;

const COLOURS = { holds: 'green', passed: 'green', violated: 'red', unknown: 'yellow' } as const;

/** The last line of a report: the verdict, and the bounds within which it applies. */
export const verdictLine = (verdict: Verdict, bounds: readonly (string | false | undefined)[]): string =>
  `Verdict: ${paint(COLOURS[verdict], verdict, process.stdout)} (${forTerminal(bounds.filter(Boolean).join('; '))}).`;
