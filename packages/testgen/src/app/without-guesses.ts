import { canonical } from '@synod/protocol/internal';
import { withActorPaths } from '../values/refs.ts';
import { App } from './app.ts';
import { guessOf, hasUndescribedInput, undescribedValueOf } from './guesses.ts';
import { inventedValueOf, withoutEmptyIds } from './invented.ts';
import type { Guess, SearchOutcome, Suspect } from './search.ts';

const MAX_SEARCHES = 4;

const keyOf = (choice: unknown): string => canonical(withActorPaths(choice));

/**
 * Marks the suspects that rest on a guess. A search keeps one run for each violation, and that run can hide one that
 * the app could really have. So the search is repeated without the guesses.
 */
export async function settleGuesses(
  app: App,
  found: SearchOutcome['suspects'],
  search: (app: App) => Promise<SearchOutcome>,
): Promise<SearchOutcome['suspects']> {
  const suspects = new Map<string, Suspect>();
  const avoided = new Set<string>();
  const add = (from: App, more: typeof found): readonly Guess[] =>
    [...more].flatMap(([key, suspect]) => {
      const known = suspects.get(key);
      // A run can be stuck only because a value was left out.
      if (known ? !known.guess : from !== app && suspect.isStuck) return [];
      const guess = from.offRecord(() => guessOf(from, suspect)).result;
      if (!known || !guess) suspects.set(key, { ...suspect, guess });
      return guess ?? [];
    });
  let open = add(app, found);
  let gaps: readonly string[] = [];
  for (let count = 0; count < MAX_SEARCHES && open.some(({ choice }) => !avoided.has(keyOf(choice))); count++) {
    for (const { choice } of open) avoided.add(keyOf(choice));
    const other = appWithout(app, avoided);
    open = add(other, (await search(other)).suspects);
    gaps = [...other.gaps];
  }
  if (app.gaps.size === 0) for (const gap of gaps) app.gaps.add(gap);
  for (const { text } of open) app.gaps.add(`The machine fails with ${text}.`);
  return suspects;
}

/** Returns an app without empty ids and the `avoided` choices. An input, event or result keeps its last values. */
function appWithout(original: App, avoided: ReadonlySet<string>): App {
  const { machine, options, budget } = original;
  const app = new App(machine, options, options.maxSeconds === undefined ? undefined : budget);
  const inputs = (original.inputs.get(original.main) ?? []).map((input) =>
    hasUndescribedInput(app) ? withoutEmptyIds(input) : input,
  );
  const kept = inputs.filter((input) => !avoided.has(keyOf({ input })));
  app.inputs.set(app.main, kept.length > 0 ? kept : inputs);
  app.restrict = (member, state, all) => {
    const steps = all.map((step) => {
      const invented = undescribedValueOf(app, state, step);
      return invented?.value ? { ...step, [invented.field]: withoutEmptyIds(invented.value) } : step;
    });
    const names = steps.map((step) => inventedValueOf(member, state, step)?.cases);
    const isKept = steps.map((step) => !avoided.has(keyOf(step)));
    const left = new Set(names.filter((_, at) => isKept[at]));
    return steps.filter((_, at) => isKept[at] || !left.has(names[at]));
  };
  return app;
}
