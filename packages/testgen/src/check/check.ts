import { SynodError } from '@synod/protocol';
import { joinEscaped } from '@synod/protocol/internal/values';
import type { AnyStateMachine, ContextFrom } from 'xstate';
import { settleGuesses } from '../app/guesses/without-guesses.ts';
import { App } from '../app/model/app.ts';
import { isInStages } from '../app/model/limits.ts';
import type { AppOptions } from '../app/model/options.ts';
import type { AppResult } from '../app/model/result.ts';
import { adviceOnGaps } from '../app/report/accepted-gaps.ts';
import { withDecidingStep } from '../app/report/passing.ts';
import { strictFailureOf, summarise } from '../app/report/summary.ts';
import { describeAppCoverage, describeAppFailure } from '../app/search/describe.ts';
import { searchCompletely } from './complete.ts';
import { noteExtent } from './extent.ts';
import { searchInStages } from './stages.ts';
import { CheckProgress, DEFAULT_WORK } from './work.ts';

const ONLY_PASSED =
  'No run has a violation, but the search could not cover all runs. Set "allowPassed" to accept that, or bound the runs with "maxEvents".';

/**
 * Searches all orders of a machine's outside events, promises, callbacks and timers, and returns what it found.
 * @throws SynodError `CHECK_OPTIONS`, `PROPERTY_INVALID`, `PROPERTY_THREW`, `CONTEXT_MUTATED`,
 * or an error of `createPayloads`.
 */
export async function searchMachine<TMachine extends AnyStateMachine, TShared>(
  machine: TMachine,
  options: AppOptions<ContextFrom<TMachine>, TShared> = {},
): Promise<AppResult> {
  let result = await searchApp(new App(machine, options as AppOptions));
  const isPartial = result.verdict !== 'violated' && result.properties.some(({ verdict }) => verdict === 'passed');
  if (isPartial && !options.allowPassed) {
    // The caller needs a complete search, so that gets its full amount of work.
    const complete = await searchApp(new App(machine, { ...(options as AppOptions), complete: true }));
    if (complete.verdict !== 'unknown') result = complete;
  }
  return { ...result, failures: result.failures.map((each) => withDecidingStep(machine, options as AppOptions, each)) };
}

/** Returns the verdicts of `searchMachine`, without the costly search for each failure's deciding step. */
export async function searchApp(app: App, work = DEFAULT_WORK): Promise<AppResult> {
  if (!isInStages(app.options))
    return summarise(app, await settleGuesses(app, await searchCompletely(app), searchCompletely));
  const progress = new CheckProgress(work);
  const first = await searchInStages(app, progress);
  let last = first;
  const settled = await settleGuesses(app, first, async (other) => {
    last = await searchInStages(other, progress);
    return last;
  });
  const isComplete = !progress.isPartial;
  const extents = [first.extent ?? [], last.extent ?? []].flat();
  for (const extent of extents) noteExtent(app, { ...extent, isComplete });
  return summarise(app, settled, extents.length > 0 || !isComplete ? { isComplete } : undefined);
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
  const warnings = result.warnings.map(({ message }) => `Warning: ${message}`);
  const notes = (result.unmatchedNames ?? []).map((note) => `Note: ${note}`);
  if (result.verdict === 'violated') throw new Error(joinEscaped(result.failures.flatMap(describeAppFailure)));
  if (result.verdict === 'unknown')
    throw new SynodError(
      'CHECK_INCOMPLETE',
      joinEscaped([...result.gaps, ...adviceOnGaps(result), ...notes, ...warnings, ...describeAppCoverage(result)]),
    );
  if (result.verdict === 'passed' && !options.allowPassed)
    throw new SynodError('CHECK_INCOMPLETE', joinEscaped([ONLY_PASSED, ...warnings, ...describeAppCoverage(result)]));
  const strictFailure = options.strict && strictFailureOf(result);
  if (strictFailure) throw new Error(joinEscaped([strictFailure, ...warnings, ...describeAppCoverage(result)]));
  // biome-ignore lint/suspicious/noConsole: a passing test has no other output
  for (const warning of [...notes, ...warnings]) console.warn(joinEscaped([`synod: ${warning}`]));
  return result;
}
