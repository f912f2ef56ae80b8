import { stringLiteral } from '@synod/protocol/internal/values';
import { isRefusal, type ProtocolWarning } from '@synod/protocol/internal/verify';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, EXIT, paint } from '@synod/terminal/output';

/** `holds` is the result of a complete search, and `passed` that of a sample of the runs. */
export const VERDICT_EXIT = { holds: EXIT.ok, passed: EXIT.ok, violated: EXIT.failed, unknown: EXIT.unknown } as const;

export type Verdict = keyof typeof VERDICT_EXIT;

const COLOURS = { holds: 'green', passed: 'green', violated: 'red', unknown: 'yellow' } as const;

const BESIDE_WARNINGS: Partial<Record<Verdict, string>> = { holds: 'no rule is broken', passed: 'passed' };

/**
 * The last line of a report: the verdict, and the bounds within which it applies.
 * With warnings that are not accepted, it never reads as a clean pass.
 */
export function verdictLine(verdict: Verdict, bounds: readonly (string | false | undefined)[], warnings = 0): string {
  const count = warnings > 0 && countWithNoun(warnings, 'warning');
  const shown = count && BESIDE_WARNINGS[verdict];
  const head = shown ? `${shown}, but ${count} ${warnings === 1 ? 'needs' : 'need'} a look` : verdict;
  const details = forTerminal([...bounds, !shown && count].filter(Boolean).join('; '));
  return `Verdict: ${paint(shown ? 'yellow' : COLOURS[verdict], head, process.stdout)} (${details}).`;
}

interface Warned {
  readonly warnings?: readonly (ProtocolWarning & { readonly seed?: number })[];
}

/** The warnings about a protocol and its refused messages, one on each line, and their names. */
export function describeWarnings({ warnings = [] }: Warned, more: readonly string[] = []): string[] {
  const names = [...more, ...warnings.map(({ code, subject }) => `${code}:${subject}`)].map(stringLiteral);
  const advice = `To accept a finding, add its name to the specification: accept: [${names.join(', ')}]`;
  return [
    ...warnings.map((warning) => {
      const { code, message, seed } = warning;
      const mark = isRefusal(warning) ? paint('red', '✗', process.stdout) : paint('yellow', 'warning', process.stdout);
      return `${mark} ${forTerminal(`${code}${seed === undefined ? '' : ` (seed ${seed})`}: ${message}`)}`;
    }),
    ...(names.length > 0 ? [paint('dim', forTerminal(advice), process.stdout)] : []),
  ];
}

/** The number of warnings, for the verdict's line. */
export const countWarnings = ({ warnings = [] }: Warned): number => warnings.filter((each) => !isRefusal(each)).length;

/** The weakest of several verdicts. `success` stands for those without a violation or a gap. */
export const worstOf = (verdicts: readonly Verdict[], isComplete: boolean, success: Verdict = 'holds'): Verdict =>
  verdicts.includes('violated') ? 'violated' : isComplete && !verdicts.includes('unknown') ? success : 'unknown';

/** Names the models or simulations of a protocol that a command has left out. */
export const describeLeftOut = (kind: 'model' | 'simulation', names: readonly string[]): string[] =>
  names.length > 0 ? [forTerminal(`Not run: ${names.join(', ')}. Choose another ${kind} with --${kind}.`)] : [];
