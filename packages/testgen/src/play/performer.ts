import { isSynodError, SynodError } from '@synod/protocol';
import { eventWithCaller } from '@synod/statechart/internal';
import type { AnyImplementation, ModelStep } from '../steps/implementation.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Expectation, Stimulus, TestStep } from '../steps/test-case.ts';
import { anything } from '../values/instance.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import { StepFailed } from './failure.ts';
import type { StepObserver } from './observer.ts';
import { expectedOutcome, hasResults, judgeOutcome, outcomeOf } from './results.ts';

type ModelState = ModelStep['before'];
type Apply = (to: AnyImplementation, stimulus: Stimulus) => unknown;

/** Performs the steps of one test with the system's ids, and checks what `send` returns or throws. */
export class StepPerformer {
  /** Number of results that have been compared. */
  compared = 0;
  readonly #system: AnyImplementation;
  readonly #observer: StepObserver;
  readonly #apply: Apply;
  #model: ModelState;

  constructor(system: AnyImplementation, observer: StepObserver, start: Expectation, apply: Apply) {
    this.#system = system;
    this.#observer = observer;
    this.#apply = apply;
    this.#model = advance({ state: {}, context: {} }, start);
  }

  /** @throws StepFailed if the result differs. @throws SynodError `ADAPTER_INCOMPLETE`, `ADAPTER_FAILED`. */
  async perform(step: TestStep, number: number, where: () => string): Promise<unknown> {
    const [system, observer, before] = [this.#system, this.#observer, this.#model];
    if (!hasResults(system) && observer.ids.fields.isEmpty) return this.#apply(system, step);
    assertIdsShown(observer.ids, before.context, stimulusOfStep(step), where);
    this.#model = advance(before, step);
    const { stimulus, ids } = observer.ids.substitute(stimulusOfStep(step));
    observer.ids = ids;
    if (!hasResults(system) || !('send' in step) || step.to) return this.#apply(system, stimulus);
    const { refused, emitted = [] } = step;
    const event = eventWithCaller(step);
    const expected = expectedOutcome(system, { event, accepted: !refused, before, after: this.#model, emitted });
    if (expected.value === anything && !expected.threw) return this.#apply(system, stimulus);
    const actual = await outcomeOf(() => this.#apply(system, stimulus));
    if (isSynodError(actual.value, 'ADAPTER_INCOMPLETE')) throw actual.value;
    const { mismatch, ids: bound } = judgeOutcome(event, expected, actual, ids);
    if (mismatch) {
      const message = `${where()}:\n  ${mismatch.text}`;
      const failure = new StepFailed(message + bound.describe(message), { ...mismatch, step: number });
      throw actual.threw ? Object.assign(failure, { cause: actual.value }) : failure;
    }
    observer.ids = bound;
    this.compared++;
    return undefined;
  }
}

const advance = (from: ModelState, { state = from.state, context }: Expectation): ModelState => ({
  state,
  context: { ...from.context, ...context },
});

/** Without its id, a step would miss a record that exists, and the system would get the blame. */
export function assertIdsShown(
  ids: StepObserver['ids'],
  context: unknown,
  stimulus: Stimulus,
  where: () => string,
): void {
  const unbound = ids.fields.inStimulus(stimulus).filter(({ id, kind }) => !ids.has(id, kind));
  const held =
    unbound.length > 0 && ids.fields.inContext({ context }).find(({ key }) => unbound.some((each) => each.key === key));
  if (held)
    throw new SynodError(
      'ADAPTER_INCOMPLETE',
      `${where()}: the model holds the id ${displayValueOnOneLine(held.id)}, but the system has not shown its own. Return it from "send" and "expectedResult", or from "observe", in a field that "idFields" names.`,
    );
}
