import { valueText } from '../../values/cycles.ts';
import { withActorPaths } from '../../values/refs.ts';
import { Budget } from '../../world/work.ts';
import { App, type AppHooks } from '../model/app.ts';
import { gapNameOfGuess } from '../model/finding-names.ts';
import { isInStages } from '../model/limits.ts';
import type { AppState } from '../model/state.ts';
import { type Guess, openSuspectsOf, type SearchOutcome, type Suspect } from '../search/search.ts';
import { inventedPayloadOf } from '../steps/step-payload.ts';
import { startApp } from '../steps/transition.ts';
import { fillEmptyTexts, withoutNeedlessEmptyTexts } from './empty-texts.ts';
import { guessOf } from './guesses.ts';
import { hasUndescribedInput, undescribedValueOf } from './invented-values.ts';

const MAX_SEARCHES = 4;
/** A repeated search may do this much more work than the first. */
const SPARE_WORK = 10_000;

const keyOf = (choice: unknown): string => valueText(withActorPaths(choice));

/**
 * Marks the suspects that rest on a guess. A search keeps one run for each violation, and that run can hide one that
 * the app could really have. So the search is repeated without the guesses.
 */
export async function settleGuesses(
  app: App,
  { suspects: found, states, runs, depth }: SearchOutcome,
  search: (app: App) => Promise<SearchOutcome>,
): Promise<SearchOutcome> {
  const suspects = new Map<string, Suspect>();
  const avoided = new Map<string, Guess>();
  const passed = new Set<string>();
  const isNew = (guess: Guess) => !avoided.has(keyOf(guess.choice ?? guess.text));
  const add = (from: App, more: typeof found): readonly Guess[] =>
    [...more].flatMap(([key, suspect]) => {
      const known = suspects.get(key);
      // A run can be stuck only because a value was left out.
      if (known ? !known.guess : from !== app && suspect.isStuck) return [];
      const guess = from.offRecord(() => guessOf(from, suspect));
      if (!guess)
        suspects.set(
          key,
          from.offRecord(() => withoutNeedlessEmptyTexts(from, suspect)),
        );
      else if (!known) suspects.set(key, { ...suspect, guess });
      return guess ?? [];
    });
  let open = add(app, found);
  let repeated: App | undefined;
  let covered = depth;
  let gaps: readonly string[] = [];
  for (let count = 0; count < MAX_SEARCHES && open.some(isNew); count++) {
    for (const guess of open) avoided.set(keyOf(guess.choice ?? guess.text), guess);
    passed.clear();
    const { other, allowAll } = appWithout(app, avoided, passed);
    const outcome = await search(other);
    open = add(other, outcome.suspects);
    covered = outcome.depth === undefined ? depth : Math.min(outcome.depth, depth ?? Infinity);
    gaps = [...other.gaps];
    for (const [gap, name] of other.gapNames) app.gapNames.set(gap, name);
    // A value that was left out may be the way out of a state.
    allowAll();
    repeated = other;
    app.coverage.include(other.coverage, app.machines);
    // The verdict is known, and a default check must not take much longer.
    if (isInStages(app.options) && openSuspectsOf(app, { suspects }).some(({ guess }) => !guess)) break;
  }
  if (!app.hasOpenGaps) for (const gap of gaps) app.gaps.add(gap);
  // A stand-in has only one result, so the runs with it are not all runs.
  const blocked = [...avoided.values()].filter(
    ({ repair, cases = '', service }) => service || (repair && !passed.has(cases)),
  );
  for (const { text } of avoided.values())
    app.assumptions.add('values', 'Guesses that were left out', text.split(';')[0]);
  return { suspects, states, runs, depth: covered, unavoidable: [...open, ...blocked], repeated };
}

/**
 * Records the guesses on which runs still end. They prevent a verdict if the runs have missed most of the chart, or if
 * the search must be complete. Returns whether the check may only say "passed".
 */
export function noteUnavoidable(app: App, guesses: readonly Guess[]): boolean {
  const { states, transitions } = app.coverage.chart.summary(app.machines).reached;
  const missesMost = 2 * states.reached < states.total;
  const mayPass = isInStages(app.options) && transitions.reached > 0;
  for (const { text, isAssumed, service, cases } of guesses)
    if (missesMost || !(isAssumed || mayPass)) addGapOfGuess(app, `The machine fails with ${text}.`, service ?? cases);
    else if (service) app.assumptions.add('outer', 'Services that got a stand-in', service);
    else app.assumptions.add('values', 'Runs end where the machine fails with', text.replace(/; (.*)/, ' ($1)'));
  return guesses.some(({ isAssumed }) => !isAssumed);
}

function addGapOfGuess(app: App, gap: string, key: string | undefined): void {
  if (key === undefined) app.gaps.add(gap);
  else app.addNamedGap(gapNameOfGuess(key), gap);
}

/**
 * Returns an app without the `avoided` guesses. A choice stays if it is the last of its event or result.
 * Adds to `passed` the keys of `cases` that still have a value after the repairs.
 */
function appWithout(original: App, avoided: ReadonlyMap<string, Guess>, passed: Set<string>) {
  const { machine, budget } = original;
  const { firstEvents } = [...avoided.values()].find((each) => each.firstEvents) ?? {};
  const options = { ...original.options, ...(firstEvents && { cases: { ...original.options.cases, firstEvents } }) };
  const hooks: AppHooks = {};
  const limitsWork = options.maxSeconds === undefined && !options.seeds;
  const app = new App(machine, options, hooks, limitsWork ? new Budget({ work: budget.spent + SPARE_WORK }) : budget);
  const repaired = (cases: string, value: unknown, state: AppState) => {
    let values: readonly unknown[] = [value];
    for (const { repair, cases: key } of avoided.values())
      if (repair && (key === cases || repair === fillEmptyTexts))
        values = values.flatMap((each) => repair(each, state));
    if (values.length > 0) passed.add(cases);
    return values;
  };
  const inputs = (original.inputs.get(original.main) ?? []).flatMap((input) =>
    hasUndescribedInput(app) ? repaired('inputs', input, startApp(app, input).state) : [input],
  );
  const kept = inputs.filter((input) => !avoided.has(keyOf({ input })));
  app.inputs.set(app.main, kept.length > 0 ? kept : inputs);
  const exclusions = [...avoided.values()].flatMap(({ excludes }) => excludes ?? []);
  hooks.restrict = (state, all) => {
    const steps = all.flatMap((step) => {
      if (exclusions.some((excludes) => excludes(app, state, step))) return [];
      const invented = undescribedValueOf(app, state, step);
      if (invented?.value === undefined) return step;
      return repaired(invented.cases, invented.value, state).map((value) => ({ ...step, [invented.field]: value }));
    });
    const names = steps.map((step) => inventedPayloadOf(app, state, step)?.slot);
    const isKept = steps.map((step) => !avoided.has(keyOf(step)));
    const left = new Set(names.filter((_, at) => isKept[at]));
    return steps.filter((_, at) => isKept[at] || !left.has(names[at]));
  };
  return { other: app, allowAll: () => delete hooks.restrict };
}
