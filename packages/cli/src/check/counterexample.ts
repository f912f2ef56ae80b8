import type { Counterexample } from '@synod/checker';
import { forTerminal } from '@synod/terminal/escape';
import { paint } from '@synod/terminal/output';
import { renderDiagram } from './diagram.ts';

/**
 * Renders the run behind a verdict as a diagram whose times are step numbers. `last` limits it to that many final rows.
 */
export function describeCounterexample(
  { name, trace }: { readonly name: string; readonly trace?: Omit<Counterexample, 'tracks'> },
  last?: number,
): string {
  if (!trace) return '';
  const { steps, cycleFrom } = trace;
  const marks = cycleFrom === undefined ? [] : [{ at: cycleFrom + 1, text: 'repeats forever from here' }];
  return [
    paint('bold', `${forTerminal(name)}: ${steps.length} steps`, process.stdout),
    renderDiagram(trace.trace, { marks, ...(last !== undefined && { last }) }),
  ].join('\n');
}
