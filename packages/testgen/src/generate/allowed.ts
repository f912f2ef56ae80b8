import { canonical } from '@synod/protocol/internal/values';
import { GivenValues } from '../conformance/given.ts';
import { recordModelRun } from '../conformance/suite.ts';
import { keyWithoutPayload, possibleInputs, possibleStimuli, stimuliFor, stimulusKey } from '../explore/stimuli.ts';
import type { PreviousTest } from '../previous/file.ts';
import type { SearchStep, SharedSearch } from '../search/run.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus, TestCase, TestStep } from '../steps/test-case.ts';
import { structuralKey } from '../values/identity.ts';
import { stepOrErrorCode } from '../world/try-step.ts';

const kindOf = (stimulus: Stimulus): string =>
  canonical([keyWithoutPayload(stimulus), stimulus.guards, stimulus.by === undefined]);

/**
 * Returns the previous tests whose steps are possible, and whose values are samples or fit the cases, schemas and
 * types. A value that has none of these must still set the same context, because the code may now read other fields.
 */
export function allowedTests(
  previous: readonly PreviousTest[],
  fresh: readonly TestCase[],
  { subject, payloads, bounds }: Pick<SharedSearch, 'subject' | 'payloads' | 'bounds'>,
): readonly PreviousTest[] {
  const given = new GivenValues(subject, payloads);
  const inputs = new Set([...possibleInputs(subject, payloads), ...fresh.map(({ input }) => input)].map(structuralKey));
  const used = new Set(fresh.flatMap(({ steps }) => steps.map(stimulusOfStep)).map(stimulusKey));
  const usedKinds = new Set(fresh.flatMap(({ steps }) => steps.map(stimulusOfStep)).map(kindOf));
  const isAllowed = ({ stimulus, taken }: SearchStep, old: TestStep | undefined, world: SubjectState) => {
    if (used.has(stimulusKey(stimulus))) return true;
    const isIgnored = 'send' in stimulus && taken.transitions.length === 0 && usedKinds.has(kindOf(stimulus));
    const samples = isIgnored
      ? stimuliFor(payloads, world, bounds.values, stimulus.send.type)
      : possibleStimuli(subject, payloads, world, bounds.values);
    if (samples.some((each) => stimulusKey(each) === stimulusKey(stimulus))) return true;
    if ('wait' in stimulus || !given.allows(stimulus, world)) return false;
    if (!usedKinds.has(kindOf(stimulus)) && !samples.some((each) => kindOf(each) === kindOf(stimulus))) return false;
    return given.isDeclared(stimulus, world) || canonical(taken.seen.context) === canonical(old?.context);
  };
  return previous.filter((old) => {
    const first = stepOrErrorCode(() => subject.start(old.input));
    if (typeof first === 'string') return false;
    const isSameStart = () => canonical(first.seen.context) === canonical(old.start?.context);
    const isInput = given.allowsInput(old.input) && (given.hasDeclaredInput || isSameStart());
    if (!isInput && !inputs.has(structuralKey(old.input))) return false;
    const { start, steps } = recordModelRun(subject, old.input, old.stimuli, true);
    return (
      steps.length === old.steps.length &&
      steps.every((step, at) => isAllowed(step, old.steps[at], (steps[at - 1]?.taken ?? start).world))
    );
  });
}
