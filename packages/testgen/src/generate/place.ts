import { canonical } from '@synod/protocol/internal/values';
import { headingOf, type PreviousTest } from '../previous/file.ts';
import { stimulusOfStep } from '../steps/step.ts';
import { uniqueTestNames } from '../suite/name.ts';
import type { GeneratedTest } from '../suite/suite.ts';
import { withoutInternalIds } from '../targets/titles.ts';

/** Removes the payload and the number that make a name unique. */
const stemOf = (name: string): string => withoutInternalIds(name).replace(/( \(.*\))?(, \d+)*$/s, '');

/**
 * Gives each test the place of the previous one with its heading, and also its name if the run is the same.
 * A new test follows the one that precedes it in `tests`.
 */
export function placeLikePrevious(
  tests: readonly GeneratedTest[],
  previous: readonly PreviousTest[],
): readonly GeneratedTest[] {
  if (previous.length === 0) return tests;
  const free = new Map(previous.map((old, at) => [at, { ...old, run: canonical([old.input, old.stimuli]) }]));
  const take = ({ target }: GeneratedTest, run?: string) => {
    const heading = headingOf(target);
    const [at] = [...free].find(([, old]) => old.heading === heading && old.run === (run ?? old.run)) ?? [];
    free.delete(at ?? -1);
    return at;
  };
  const same = tests.map((test) => take(test, canonical([test.input, test.steps.map(stimulusOfStep)])));
  let place = -1;
  const placed = tests.map((test, at) => {
    const old = previous[same[at] ?? -1];
    const own = same[at] ?? take(test);
    place = own ?? Math.floor(place) + 0.5;
    const hasName = old !== undefined && stemOf(old.name) === stemOf(test.name);
    return { test, place, hasName, name: hasName ? old.name : test.name, detail: '' };
  });
  const oldNamesFirst = placed.toSorted((a, b) => Number(b.hasName) - Number(a.hasName));
  const names = uniqueTestNames(oldNamesFirst);
  return oldNamesFirst
    .map(({ test, place }, at) => ({ test: { ...test, name: names[at] ?? '' }, place }))
    .sort((a, b) => a.place - b.place)
    .map(({ test }) => test);
}
