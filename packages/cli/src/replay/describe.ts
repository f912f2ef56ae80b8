import type { ReplayFile } from '@synod/simulator';
import type { ReplayResult } from '@synod/simulator/internal';
import { forTerminal } from '@synod/terminal/escape';
import { failureLine, formatCount, successLine } from '@synod/terminal/output';
import type { CounterexampleFile } from '@synod/workbench/saved-runs/counterexample-file';

/** The run of a replay file, in one line. */
export function describeReplay(file: ReplayFile): string {
  const { protocol, simulation, mutant, seed, nodes, clients, seconds, schedule, trace } = file;
  const mistake = mutant === undefined ? '' : `, mutant ${mutant}`;
  const size = `${nodes} nodes, ${clients} clients, ${seconds} s, ${schedule.length} faults`;
  return forTerminal(
    `${protocol}, simulation ${simulation}${mistake}, seed ${seed}: ${size}, ${formatCount(trace.length)} records.`,
  );
}

/** The run of a counterexample file as text. */
export function describeCounterexampleFile({
  protocol,
  model,
  mutant,
  nodes,
  property,
  verdict,
  ...file
}: CounterexampleFile): string {
  const { steps, message, command } = file;
  const mistake = mutant === undefined ? '' : `, mutant ${mutant}`;
  return forTerminal([
    `${protocol}, model ${model}${mistake}, ${nodes} nodes: ${property} ${verdict}${message ? `, ${message}` : ''}; ${steps.length} steps.`,
    `Found by ${command}`,
  ]).join('\n');
}

/** Shown if the current protocol cannot run the file at all. The error explains why. */
export const CANNOT_REPLAY_NOTICE = failureLine('This is the recorded run; it cannot be run again.');

/** Whether the replayed run equals the one in the file, as text. */
export function describeReplayOutcome(file: ReplayFile, replayed: ReplayResult): string {
  const { trace } = file;
  const violation = forTerminal(file.violation);
  const { result, sameTrace, sameViolation, difference } = replayed;
  const [now] = forTerminal(result.violations);
  const broken = violation
    ? `${violation.property} is violated at ${formatCount(violation.atMs)} ms`
    : 'no property is violated';
  const lines = [];
  const outcomeLine = now ? failureLine : successLine;
  if (violation)
    lines.push(
      (sameViolation ? failureLine : (text: string) => `The saved failure: ${text}`)(
        `${violation.property} (${violation.kind}) at ${formatCount(violation.atMs)} ms: ${violation.message}`,
      ),
    );
  if (sameTrace && sameViolation)
    lines.push(outcomeLine(`The run repeats: the ${formatCount(trace.length)} records are the same, and ${broken}.`));
  if (!sameViolation)
    lines.push(
      outcomeLine(
        now
          ? `The run does not repeat: now ${now.property} is violated at ${formatCount(now.atMs)} ms; in the file, ${broken}.`
          : `The run does not repeat: now no property is violated; in the file, ${broken}.`,
      ),
    );
  if (difference) {
    lines.push('The protocol has changed since this run was recorded. The diagram shows the recorded run.');
    const { message, recorded = '(the trace ends)', replayed: again = '(the trace ends)' } = forTerminal(difference);
    lines.push(`First difference: ${message}`);
    lines.push(`  in the file ${recorded}`, `  now         ${again}`);
  }
  return lines.join('\n');
}
