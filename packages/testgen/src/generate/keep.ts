import { recordModelRun } from '../conformance/suite.ts';
import { possibleInputs, possibleStimuli, stimulusKey } from '../explore/stimuli.ts';
import { headingOf, type PreviousTest } from '../previous/file.ts';
import type { SearchStep, SharedSearch } from '../search/run.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus, TestCase } from '../steps/test-case.ts';
import { candidateTestOf } from '../suite/candidates.ts';
import { nameOfTest, uniqueTestNames } from '../suite/name.ts';
import type { GeneratedTest } from '../suite/suite.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { structuralKey } from '../values/identity.ts';
import { stepOrErrorCode } from '../world/try-step.ts';

type Generation = Omit<SharedSearch, 'notes'>;

/** Keeps the previous tests that are still valid, and adds those of `fresh` that check something else. */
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

/**
 * Returns the tests that still do what their titles say, with values that the search would try.
 * Their expectations are computed anew.
 */
function validTests(previous: readonly PreviousTest[], fresh: readonly GeneratedTest[], generation: Generation) {
  const { subject, payloads, coverage, bounds } = generation;
  const keysOf = ({ steps }: TestCase) => steps.map((step) => stimulusKey(stimulusOfStep(step)));
  const runOf = (test: TestCase, heading: string) => `${heading} ${structuralKey(test.input)} ${keysOf(test)}`;
  const sameRuns = new Map(fresh.map((test) => [runOf(test, headingOf(test.target)), test]));
  const inputs = new Set([...possibleInputs(subject, payloads), ...fresh.map(({ input }) => input)].map(structuralKey));
  const used = new Set(fresh.flatMap(keysOf));
  const isTried = (stimulus: Stimulus, world: SubjectState) =>
    used.has(stimulusKey(stimulus)) ||
    possibleStimuli(subject, payloads, world, bounds.values).map(stimulusKey).includes(stimulusKey(stimulus));
  return previous.flatMap((old): readonly GeneratedTest[] => {
    const targets = coverage.targets.filter((each) => headingOf(each) === old.heading);
    if (targets.length === 0 || !inputs.has(structuralKey(old.input))) return [];
    if (typeof stepOrErrorCode(() => subject.start(old.input)) === 'string') return [];
    const { start, steps, test, covers, name } = replay(old, generation);
    const oldName = withoutInternalIds(old.name);
    const hasName = oldName.startsWith(name) && /^( \(.*\))?(, \d+)*$/s.test(oldName.slice(name.length));
    const same = sameRuns.get(runOf(old, old.heading));
    if (same) return [hasName ? { ...same, name: old.name } : same];
    const target = targets.find(({ id }) => covers.has(id));
    const isPossible =
      steps.length === old.steps.length &&
      steps.every(({ stimulus }, at) => isTried(stimulus, (steps[at - 1]?.taken ?? start).world));
    return target && hasName && isPossible ? [{ name: old.name, ...test, target, also: [] }] : [];
  });
}

/** Takes a test on the model. `splits` names the delayed transitions that it checks not to fire early. */
function replay({ input, steps: given }: TestCase, { subject, coverage }: Generation) {
  const { start, steps, test } = recordModelRun(subject, input, given.map(stimulusOfStep), true);
  const { covers } = candidateTestOf(coverage, { input, taken: start, covers: [] }, steps);
  const isEarly = (at: number) =>
    waitOf(steps[at]) > 0 && steps[at]?.taken.transitions.length === 0 && waitOf(steps[at + 1]) === 1;
  const splits = steps.flatMap(({ taken }, at) =>
    isEarly(at - 1) ? taken.transitions.map(({ actor, transition }) => `split|${actor}|${transition}`) : [],
  );
  const whole = steps.filter((_, at) => !isEarly(at));
  return { start, steps, test, covers, splits, name: nameOfTest(start.world, whole, coverage) };
}

const waitOf = (step: SearchStep | undefined): number => (step && 'wait' in step.stimulus ? step.stimulus.wait : 0);
