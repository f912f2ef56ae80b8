import { recordModelRun } from '../conformance/suite.ts';
import { stimulusKey } from '../explore/stimuli.ts';
import { headingOf, type PreviousTest } from '../previous/file.ts';
import type { SearchStep, SharedSearch } from '../search/run.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Stimulus, TestCase } from '../steps/test-case.ts';
import { candidateTestOf } from '../suite/candidates.ts';
import { nameOfTest, uniqueTestNames } from '../suite/name.ts';
import type { GeneratedTest } from '../suite/suite.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { structuralKey } from '../values/identity.ts';

type Generation = Omit<SharedSearch, 'notes'>;

/** Keeps the allowed previous tests that are still valid, and adds those of `fresh` that check something else. */
export function keepPreviousTests(
  previous: readonly PreviousTest[],
  fresh: readonly GeneratedTest[],
  generation: Generation,
): readonly GeneratedTest[] {
  if (previous.length === 0) return fresh;
  const { coverage } = generation;
  const checked = new Set<string>();
  const credit = (test: GeneratedTest): readonly GeneratedTest[] => {
    const { covers, splits } = replay(test, generation);
    const also = coverage.targets.filter(({ id }) => covers.has(id) && !checked.has(id) && id !== test.target.id);
    const before = checked.size;
    for (const id of [...covers, ...splits]) checked.add(id);
    coverage.cover(covers);
    return checked.size > before ? [{ ...test, also }] : [];
  };
  const kept = validTests(previous, fresh, generation).map((test) => credit(test)[0] ?? { ...test, also: [] });
  const added = fresh
    .toSorted((a, b) => a.steps.length - b.steps.length)
    .flatMap((test) => {
      const isChecked = checked.has(test.target.id);
      // A test that adds only effects is listed under one of them.
      return credit(test).map((each) => {
        const [target, ...also] = each.also;
        return isChecked && target && each.also.every(({ kind }) => kind === 'effects')
          ? { ...each, target, also }
          : each;
      });
    });
  const tests = [...kept, ...added];
  const names = uniqueTestNames(tests.map(({ name }) => ({ name, detail: '' })));
  const order = coverage.targets.map(({ id }) => id);
  return tests
    .map((test, at) => ({ ...test, name: names[at] ?? '' }))
    .sort((a, b) => order.indexOf(a.target.id) - order.indexOf(b.target.id));
}

/** Returns the tests that still do what their titles say. Their expectations are computed anew. */
function validTests(previous: readonly PreviousTest[], fresh: readonly GeneratedTest[], generation: Generation) {
  const runOf = (heading: string, input: unknown, stimuli: readonly Stimulus[]) =>
    `${heading} ${structuralKey(input)} ${stimuli.map(stimulusKey)}`;
  const sameRuns = new Map(
    fresh.map((test) => [runOf(headingOf(test.target), test.input, test.steps.map(stimulusOfStep)), test]),
  );
  return previous.flatMap((old): readonly GeneratedTest[] => {
    const targets = generation.coverage.targets.filter((each) => headingOf(each) === old.heading);
    if (targets.length === 0) return [];
    const { test, covers, name } = replay({ input: old.input, steps: old.stimuli }, generation);
    const oldName = withoutInternalIds(old.name);
    const hasName = oldName.startsWith(name) && /^( \(.*\))?(, \d+)*$/s.test(oldName.slice(name.length));
    const same = sameRuns.get(runOf(old.heading, old.input, old.stimuli));
    if (same) return [hasName ? { ...same, name: old.name } : same];
    const target = targets.find(({ id }) => covers.has(id));
    return target && hasName ? [{ name: old.name, ...test, target, also: [] }] : [];
  });
}

/** Takes a test on the model. `splits` names the delayed transitions that it checks not to fire early. */
function replay({ input, steps: given }: Omit<TestCase, 'name'>, { subject, coverage }: Generation) {
  const { start, steps, test } = recordModelRun(subject, input, given.map(stimulusOfStep), true);
  const { covers } = candidateTestOf(coverage, { input, taken: start, covers: [] }, steps);
  const isEarly = (at: number) =>
    waitOf(steps[at]) > 0 && steps[at]?.taken.transitions.length === 0 && waitOf(steps[at + 1]) === 1;
  const splits = steps.flatMap(({ taken }, at) =>
    isEarly(at - 1) ? taken.transitions.map(({ actor, transition }) => `split|${actor}|${transition}`) : [],
  );
  const whole = steps.filter((_, at) => !isEarly(at));
  return { test, covers, splits, name: nameOfTest(start.world, whole, coverage) };
}

const waitOf = (step: SearchStep | undefined): number => (step && 'wait' in step.stimulus ? step.stimulus.wait : 0);
