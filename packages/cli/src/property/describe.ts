import { stateTitle } from '@synod/statechart/internal';
import { forTerminal } from '@synod/terminal/escape';
import { failureLine, formatCount, paint, successLine } from '@synod/terminal/output';
import {
  actorTitle,
  adviceOnFindings,
  describeClientCoverage,
  describeDoubts,
  describeFailure,
  describePropertyExplanation,
  describeRace,
  describeSteps,
  type PropertyFailure,
  type PropertyReplayed,
  type PropertyRun,
  type SavedRun,
  whyUnknown,
} from '@synod/testgen/internal';
import type { StrictResult } from './simulate.ts';

const out = process.stdout;

/** The result of an exploration as text. */
export function describeExploreResult(explored: StrictResult, wallSeconds: number): string {
  const { seed, runs, steps, worlds, failures, unseen, undecided, lostTimers, notes, complete, transitions } = explored;
  const given = explored.checked.length + explored.unchecked.length + unseen.length;
  const unknown = whyUnknown(explored);
  const success = transitions
    ? `the system behaves like its model${complete ? '' : ' so far'}`
    : 'no run violates a property';
  const cut = complete ? '' : ', stopped by Ctrl-C';
  const head = `seed ${seed}: ${formatCount(runs)} run${runs === 1 ? '' : 's'}, ${formatCount(steps)} steps, ${formatCount(worlds)} distinct worlds in ${wallSeconds.toFixed(2)} s${cut}.`;
  const timers = new Set(lostTimers.map(titleOfTimer));
  const remarks = [
    ...notes,
    ...Object.entries(undecided).map(
      ([name, of]) =>
        `${name}: undecided in ${formatCount(of)} of ${formatCount(runs)} runs, which were cut off too early.`,
    ),
    ...(lostTimers.length > 0
      ? [
          `XState does not persist timers, so these never fire in a restored machine: ${[...timers].join(', ')}. Start them again after restoring.`,
        ]
      : []),
  ];
  return [
    head,
    ...(transitions
      ? [`The runs on the system covered ${transitions.covered} of ${transitions.total} transitions.`]
      : []),
    ...forTerminal(failures.length > 0 ? [] : (explored.unreachedBoundaries ?? [])).map(
      (each) => `boundary not reached: ${each}`,
    ),
    ...(explored.concurrency && failures.length === 0
      ? forTerminal(describeClientCoverage(explored.concurrency, runs))
      : []),
    ...(given > 0 ? [`Properties that at least one run decided: ${explored.checked.length} of ${given}.`] : []),
    ...(given > 0 || transitions ? [] : ['No properties were given; only the built-in checks ran.']),
    ...forTerminal(remarks).map((remark) => paint('dim', remark, out)),
    ...forTerminal(describeDoubts(explored)),
    ...(unseen.length > 0 ? [`never reached: ${forTerminal(unseen).join(', ')}`] : []),
    ...(failures.length > 0 || explored.defects
      ? []
      : [unknown === undefined ? successLine(success) : `? unknown: ${forTerminal(unknown)}`]),
    ...failures.flatMap(linesOf),
    ...forTerminal(explored.defects ?? []).map(failureLine),
    ...forTerminal(explored.warnings ?? []).map((warning) => `Warning: ${warning}`),
    ...(explored.strictFailure ? [failureLine(explored.strictFailure)] : []),
    ...forTerminal(adviceOnFindings({ findingNames: explored.findingNames ?? [] })).map((line) =>
      paint('dim', line, out),
    ),
  ].join('\n');
}

/**
 * Names a lost timer, which is given as an id after the path of its actor.
 * XState's id for `after` has the delay and the id of the state.
 */
const titleOfTimer = (timer: string): string =>
  timer
    .replace(/xstate\.after\.([^.]+)\.(.+)$/, (_, delay, state) => `after ${delay} in ${stateTitle(state)}`)
    .replaceAll(/[^/]+(?=\/|: )/g, actorTitle);

function linesOf(failure: PropertyFailure): readonly string[] {
  const [first = '', ...steps] = forTerminal(describeFailure(failure));
  const isShorter = failure.foundIn > failure.steps.length;
  const shrunk = `Shrunk from ${failure.foundIn} to ${failure.steps.length} steps.`;
  return [failureLine(first), ...steps, ...(isShorter ? [paint('dim', shrunk, out)] : [])];
}

/** The result of replaying a failure as text. */
export function describePropertyReplay(file: SavedRun, replayed: PropertyReplayed): string {
  const { broken, sameFailure, differsAt, race } = replayed;
  // The message numbers the commands of the history that is drawn.
  const { message } = (race && sameFailure && broken) || file.broken;
  const failure = forTerminal(`${file.broken.property} (${file.broken.kind}): ${message}`);
  const now = broken ? forTerminal(`${broken.property} is violated: ${broken.message}`) : 'no property is violated';
  return [
    paint(
      'bold',
      `${forTerminal(file.machine)} of ${forTerminal(file.module)}, seed ${file.seed}: ${file.steps.length} steps.`,
      out,
    ),
    ...forTerminal(describeSteps(file as PropertyRun)).map((line) => `  ${line}`),
    ...(race ? forTerminal(describeRace(race)) : []),
    sameFailure ? failureLine(failure) : `The saved failure: ${failure}`,
    ...forTerminal(describePropertyExplanation(file.broken.property, replayed)),
    sameFailure
      ? failureLine('The run repeats: it violates the same property again.')
      : (broken ? failureLine : successLine)(`The run does not repeat: now ${now}${broken ? '' : '.'}`),
    ...(differsAt === undefined ? [] : [`The run differs from the file, starting with step ${differsAt}.`]),
  ].join('\n');
}
