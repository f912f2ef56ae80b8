import { GivenValues } from '../conformance/given.ts';
import { keyWithoutPayload, possibleInputs, possibleStimuli, stimulusKey } from '../explore/stimuli.ts';
import type { PreviousTest } from '../previous/file.ts';
import type { SharedSearch } from '../search/run.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus, TestStep } from '../steps/test-case.ts';
import { lastPayloadText } from '../suite/name.ts';
import { structuralKey } from '../values/identity.ts';
import { stepOrErrorCode } from '../world/try-step.ts';

/** Changes the values of previous tests that no longer match their types, and leaves all others. */
export function mendValues(
  previous: readonly PreviousTest[],
  { subject, payloads, bounds }: Pick<SharedSearch, 'subject' | 'payloads' | 'bounds'>,
): readonly PreviousTest[] {
  const given = new GivenValues(subject, payloads);
  const inputs = new Set(possibleInputs(subject, payloads).map(structuralKey));
  const mendStep = (stimulus: Stimulus, step: TestStep | undefined, world: SubjectState): Stimulus => {
    const coerced = given.coerced(stimulus, world);
    if (coerced === stimulus) return stimulus;
    const samples = possibleStimuli(subject, payloads, world, bounds.values).filter(
      (each) => keyWithoutPayload(each) === keyWithoutPayload(stimulus),
    );
    if (samples.some((each) => stimulusKey(each) === stimulusKey(stimulus))) return stimulus;
    const leadsToSameState = (each: Stimulus) => {
      const taken = stepOrErrorCode(() => subject.step(world, each));
      return typeof taken !== 'string' && structuralKey(taken.seen.state) === structuralKey(step?.state);
    };
    return [coerced, ...samples].find(leadsToSameState) ?? coerced;
  };
  return previous.map((old) => {
    const input = inputs.has(structuralKey(old.input)) ? old.input : given.coercedInput(old.input);
    let taken = stepOrErrorCode(() => subject.start(input));
    const stimuli = old.stimuli.map((stimulus, at) => {
      if (typeof taken === 'string') return stimulus;
      const { world } = taken;
      const mended = mendStep(stimulus, old.steps[at], world);
      taken = stepOrErrorCode(() => subject.step(world, mended));
      return mended;
    });
    const name = old.name.replace(detailOf(old.stimuli), () => detailOf(stimuli));
    return { ...old, name, input, stimuli };
  });
}

const detailOf = (stimuli: readonly Stimulus[]): string =>
  `(${lastPayloadText(stimuli.map((stimulus) => ({ stimulus })))})`;
