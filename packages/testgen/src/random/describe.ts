import { describeRace, whyUndecided } from '../concurrent/describe.ts';
import { describeWithTitles } from '../play/play.ts';
import { describePropertyExplanation } from '../properties/explain.ts';
import { shownRun } from '../steps/shown-run.ts';
import { actorTitle } from '../targets/titles.ts';
import { splitInput, withGuards } from '../values/guarded-input.ts';
import { displayValue } from '../values/literal.ts';
import type { ExploreResult, PropertyFailure } from './explored.ts';

const titleOfPath = (path: string): string => path.split('/').map(actorTitle).join('/');

function describeStart(given: unknown): string {
  const { from, input, guards } = splitInput(given);
  const rest = guards ? withGuards(guards, input) : input;
  return `start${from ? ` from ${displayValue(from)}` : ''}${rest === undefined ? '' : ` with ${displayValue(rest)}`}`;
}

/** Formats a failing run, with one line for each stimulus and its resulting state. */
export function describeSteps({ input, steps }: Pick<PropertyFailure, 'input' | 'steps'>): readonly string[] {
  return [
    describeStart(input),
    ...steps.map((step, index) => {
      const state = step.state === undefined ? '' : ` → ${displayValue(step.state)}`;
      const changed = step.context && Object.keys(step.context).length > 0 ? `, ${displayValue(step.context)}` : '';
      return `${index + 1}. ${describeWithTitles(step, titleOfPath)}${state}${changed}`;
    }),
  ];
}

/** Formats a failure without its secrets: the violated property, the reason, and the steps. */
export function describeFailure(given: PropertyFailure): readonly string[] {
  const failure = shownRun(given);
  // The message of an assertion often has a diff. A bar marks its lines, so that none looks like a line of the report.
  const [message, ...more] = failure.message.split(/\r?\n/);
  return [
    `${failure.kind === 'adapter' ? 'The system differs from its model' : `${failure.property} (${failure.kind}) is violated`} after ${failure.steps.length} step${failure.steps.length === 1 ? '' : 's'}${failure.race ? ` and ${failure.race.commands.length} concurrent commands` : ''}: ${message}`,
    ...more.map((line) => `  | ${line}`),
    ...describeSteps(failure).map((line) => `  ${line}`),
    ...(failure.race ? describeRace(failure.race) : []),
    ...describePropertyExplanation(failure.property, failure),
  ];
}

export const describeDoubts = ({ doubts = [] }: ExploreResult): readonly string[] =>
  doubts.map((each) => `Unknown: ${each}`);

/** Explains why an exploration without failures is inconclusive. Returns undefined if it passed. */
export function whyUnknown(explored: ExploreResult): string | undefined {
  const { steps, unchecked, complete, gaps, doubts, unseen, concurrency, transitions } = explored;
  if (steps === 0 && !complete) return 'The runs were stopped before the first one had ended.';
  const undecided = concurrency && whyUndecided(concurrency);
  if (undecided) return undecided;
  if (doubts) return gaps?.join(' ') ?? 'A rule is broken on a guess.';
  if (steps === 0)
    return 'No run took a step; check the events that the machine accepts, and the options. Random runs send no events to a child.';
  if (transitions?.covered === 0 && transitions.total > 0)
    return 'No run took a transition of the model; check its guards, the payloads and the starting point.';
  if (unchecked.length + unseen.length === 0) return undefined;
  if (gaps) return gaps.join(' ');
  const names = [...unchecked, ...unseen].map((name) => `"${name}"`).join(', ');
  return `No run satisfied or violated ${names}; take more or longer runs, or give cases that lead there.`;
}
