import { SynodError } from '@synod/protocol';
import type { AnyStateMachine, ContextFrom } from 'xstate';
import { runPaced } from '../explore/pace.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { App } from './app.ts';
import { counted, describeAppCoverage, describeAppFailure } from './describe.ts';
import { AFTER_VIOLATION, DEFAULT_MAX_STATES } from './limits.ts';
import { lookaheadOf } from './lookahead.ts';
import type { AppOptions } from './options.ts';
import { withDecidingStep } from './passing.ts';
import { RandomAppRuns } from './random-runs.ts';
import type { AppResult } from './result.ts';
import { AppSearch, type SearchOutcome } from './search.ts';
import { summarise } from './summary.ts';
import { startApp } from './transition.ts';
import { noteUncontrolled } from './uncontrolled.ts';
import { tryOtherValues } from './untried.ts';
import { settleGuesses } from './without-guesses.ts';

/**
 * Searches all orders of a machine's outside events, promises, callbacks and timers, and returns what it found.
 * @throws SynodError `CHECK_OPTIONS`, `PROPERTY_INVALID`, `PROPERTY_THREW`, `CONTEXT_MUTATED`,
 * or an error of `createPayloads`.
 */
export async function searchMachine<TMachine extends AnyStateMachine, TShared>(
  machine: TMachine,
  options: AppOptions<ContextFrom<TMachine>, TShared> = {},
): Promise<AppResult> {
  const app = new App(machine, options as AppOptions);
  const result = await searchApp(app);
  return { ...result, failures: result.failures.map((each) => withDecidingStep(machine, app.options, each)) };
}

/** Returns the verdicts of `searchMachine`, without the costly search for each failure's deciding step. */
export async function searchApp(app: App): Promise<AppResult> {
  return summarise(app, await settleGuesses(app, await searchUntilStable(app), searchUntilStable));
}

async function searchUntilStable(app: App): Promise<SearchOutcome> {
  const { seeds } = app.options;
  app.relevance.update();
  for (;;) {
    const outcome = await (seeds ? takeRandomRuns(app, seeds) : takeAllRuns(app));
    app.updateKeys();
    if (!app.isStale) noteUncontrolled(app);
    if (!app.isStale) return outcome;
    app.forgetRuns();
  }
}

/**
 * Checks a machine for races in a test: `it('never oversells', () => checkMachine(shop, { properties }))`.
 * @throws Error with the shortest run for each violated property.
 * @throws SynodError `CHECK_INCOMPLETE` if the search could not cover every run, or an error of `searchMachine`.
 */
export async function checkMachine<TMachine extends AnyStateMachine, TShared>(
  machine: TMachine,
  options: AppOptions<ContextFrom<TMachine>, TShared> = {},
): Promise<AppResult> {
  const result = await searchMachine(machine, options);
  const warnings = result.warnings.map(({ message }) => `Warning: ${withoutInternalIds(message)}`);
  if (result.verdict === 'violated') throw new Error(result.failures.flatMap(describeAppFailure).join('\n'));
  if (result.verdict === 'unknown')
    throw new SynodError('CHECK_INCOMPLETE', [...result.gaps, ...warnings, ...describeAppCoverage(result)].join('\n'));
  // biome-ignore lint/suspicious/noConsole: a passing test has no other output
  for (const warning of warnings) console.warn(`synod: ${warning}`);
  return result;
}

/** Calls `work` until it returns false, and yields to the event loop in between. */
async function repeat(app: App, outcome: SearchOutcome, work: () => boolean): Promise<void> {
  const { signal, first, onProgress } = app.options;
  function* units() {
    while (!app.isStale && !signal?.aborted && !(first && outcome.suspects.size > 0) && app.budget.charge(work))
      yield outcome.states;
  }
  await runPaced(units(), onProgress);
}

const limitOf = ({ budget }: App) => (budget.exceeded === 'time' ? 'maxSeconds' : 'maxStates');

async function takeAllRuns(app: App): Promise<SearchOutcome> {
  const { maxStates = DEFAULT_MAX_STATES, maxDepth = Infinity } = app.options;
  const { states, work } = AFTER_VIOLATION;
  const hasOwnLimit = app.options.maxStates !== undefined || app.options.maxSeconds !== undefined;
  const starts = (app.inputs.get(app.main) ?? []).map((input) => startApp(app, input));
  const search = new AppSearch(app, starts);
  let nextAnalysis = 1_000;
  // New keys restart the search, which costs least at its beginning.
  let nextKeys = 16;
  await repeat(app, search, () => {
    if ((search.depth ?? Infinity) >= maxDepth || search.states >= maxStates || app.budget.exceeded) return false;
    if (search.suspects.size > 0 && !hasOwnLimit && (search.states >= states || app.budget.spent > work)) return false;
    search.expand();
    if (search.states >= nextKeys) {
      app.updateKeys();
      nextKeys *= 4;
    }
    if (search.states >= nextAnalysis) {
      search.findStuck();
      app.updateKeys();
      nextAnalysis *= 2;
    }
    return true;
  });
  search.findStuck();
  // Without time to start again, only the violations that do not rest on equal keys remain.
  if ((app.budget.exceeded || app.options.signal?.aborted) && app.relevance.update()) {
    for (const [key, { isStuck }] of search.suspects) if (isStuck) search.suspects.delete(key);
    app.gaps.add('The search was cut off.');
    return { suspects: search.suspects, states: search.states };
  }
  if (search.depth !== undefined) app.gaps.add(describeCutOff(app, search, search.depth));
  else await settleDoubts(app, search);
  await runPaced(tryOtherValues(app, search.suspects, search.depth === undefined));
  return search;
}

function describeCutOff(app: App, { suspects, growth }: AppSearch, depth: number): string {
  const covered = `The search was cut off. It covered all runs of up to ${counted(depth, 'step')}.`;
  if (suspects.size > 0) return covered;
  const fields = growth.fields(app);
  const cause = fields.length > 0 ? ` Context that keeps taking new values: ${fields.join(', ')}.` : '';
  return `${covered}${cause} Bound the runs with maxEvents, raise ${limitOf(app)}, or take random runs.`;
}

async function settleDoubts(app: App, search: AppSearch): Promise<void> {
  const doubts = search.settleDoubts(lookaheadOf(app, search.suspects));
  let { done } = doubts.next();
  await repeat(app, search, () => {
    ({ done } = doubts.next());
    return !done && !app.budget.exceeded;
  });
  if (!done) app.gaps.add(`The search for stuck states was cut off. Lower maxEvents, or raise ${limitOf(app)}.`);
}

async function takeRandomRuns(app: App, { from, to }: NonNullable<AppOptions['seeds']>): Promise<SearchOutcome> {
  const random = new RandomAppRuns(app);
  await repeat(app, random, () => {
    if (from + random.runs > to || app.budget.exceeded) return false;
    random.take(from + random.runs);
    return true;
  });
  if (from + random.runs <= to) app.gaps.add(`The runs were cut off before seed ${from + random.runs}.`);
  await runPaced(tryOtherValues(app, random.suspects, false));
  return random;
}
