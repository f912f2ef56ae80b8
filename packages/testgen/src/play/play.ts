import { SynodError } from '@synod/protocol';
import { eventWithCaller, isSynodError } from '@synod/statechart/internal';
import type { AnyAdapter, AnyImplementation } from '../steps/implementation.ts';
import { shownRun } from '../steps/shown-run.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { Expectation, GuardResults, Stimulus, TestCase, TestStep } from '../steps/test-case.ts';
import { describeStep } from '../steps/words.ts';
import { asRecord } from '../values/as-record.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { splitInput } from '../values/guarded-input.ts';
import { anything } from '../values/instance.ts';
import { describeCaller, displayValueOnOneLine } from '../values/literal.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { hasTestContext, statesOf } from './assertions.ts';
import type { ExpectationChecker } from './compare.ts';
import { StepFailed } from './failure.ts';
import { StepObserver } from './observer.ts';
import { isSkipped, NO_WAIT_METHOD, refusalNotes, refusalsOf, warnOnce } from './refusals.ts';
import { expectedOutcome, hasResults, judgeOutcome, outcomeOf } from './results.ts';

/** A test case without its name. */
export type UnnamedTestCase = Omit<TestCase, 'name'>;

/** The options of `play`. */
export interface PlayOptions {
  /** The test runner's fixtures, which the adapter receives. It may declare only some of them, or none. */
  readonly fixtures?: object;
  /** Overrides the implementation's `deadlineMs`. */
  readonly deadlineMs?: number;
  /** Ends the test with the signal's reason, even during a step. The implementation is still stopped. */
  readonly signal?: AbortSignal;
  /** Called after each step that passes; 0 is the start. */
  readonly onPassed?: (step: number) => void;
}

/** A running system that has passed the steps of a test. */
export interface PlayedSteps extends Pick<StepObserver, 'system' | 'ids' | 'sightings' | 'deadlineMs' | 'lag'> {
  /** Reports progress, so that the run does not count as hanging. */
  readonly keepAlive: () => void;
}

interface InternalPlayOptions extends PlayOptions {
  /** Continues the test before the system stops. It also decides whether enough was compared. */
  readonly afterSteps?: (played: PlayedSteps) => Promise<void>;
}

const DEFAULT_DEADLINE_MS = 1_000;

const lagOf = memoizeWeak((_: AnyAdapter<never>) => ({ ms: 0 }));

/** The public `play` without its guard for uncaught errors. */
export async function play(
  adapter: AnyAdapter<never>,
  testCase: UnnamedTestCase,
  options: PlayOptions = {},
): Promise<void> {
  const implementation = await createImplementation(adapter, options.fixtures);
  const { signal } = options;
  let onAbort = () => {};
  try {
    assertComplete(implementation);
    const refusals = refusalsOf(implementation);
    // A caller that follows the steps makes its own report.
    if (!options.onPassed && testCase.steps.some((step) => isSkipped(refusals, step)))
      warnOnce(adapter, refusalNotes(refusals).join());
    signal?.throwIfAborted();
    await new Promise((resolve, reject) => {
      onAbort = () => reject(signal?.reason);
      signal?.addEventListener('abort', onAbort);
      playSteps(implementation, testCase, options, adapter).then(resolve, reject);
    });
  } catch (error) {
    // A system that has failed may also fail to stop. The first error is the one to report.
    await (async () => implementation?.stop?.())().catch(() => {});
    throw error;
  } finally {
    signal?.removeEventListener('abort', onAbort);
  }
  await implementation.stop?.();
}

/** Calls an adapter. @throws SynodError `ADAPTER_INCOMPLETE`, `ADAPTER_FAILED`, or the adapter's own error. */
export async function createImplementation(adapter: AnyAdapter<never>, fixtures: object | undefined) {
  if (typeof adapter !== 'function')
    throw new SynodError('ADAPTER_INCOMPLETE', "The adapter is not a function; check its module's default export.");
  try {
    return await adapter(fixtures as never);
  } catch (cause) {
    if (fixtures || adapter.length === 0 || !(cause instanceof TypeError)) throw cause;
    throw new SynodError(
      'ADAPTER_FAILED',
      `The adapter has a parameter, but got no fixtures (${cause.message}); for a page, pass "fixtures" to propertyTest, or generate the tests with --runner playwright.`,
      { cause },
    );
  }
}

async function playSteps(
  implementation: AnyImplementation,
  { input, start = {}, steps }: UnnamedTestCase,
  { deadlineMs = implementation.deadlineMs ?? DEFAULT_DEADLINE_MS, signal, onPassed, afterSteps }: InternalPlayOptions,
  adapter: AnyAdapter<never>,
): Promise<void> {
  const observer = new StepObserver(implementation, deadlineMs, lagOf(adapter));
  const { checker, observations } = observer;
  let comparedResult = false;
  const check = async (expected: Expectation, step: number, where: () => string) => {
    signal?.throwIfAborted();
    await observer.check(expected, step, where, signal);
    signal?.throwIfAborted();
    onPassed?.(step);
  };
  await startImplementation(implementation, input);
  await check(start, 0, () => 'At the start');
  if (!implementation.wait && steps.some(({ optional }) => optional)) return warnOnce(adapter, NO_WAIT_METHOD);
  const skipped = steps.filter((step) => isSkipped(implementation.refusals, step)).length;
  // Comparisons at the start do not count, because they check none of the steps.
  if (skipped < steps.length) checker.compared = 0;
  for (const [index, step] of steps.entries()) {
    if (isSkipped(implementation.refusals, step)) {
      onPassed?.(index + 1);
      continue;
    }
    const where = () => `Step ${index + 1}, ${describeStimulus(step)}`;
    if (await perform(observer, step, index + 1, where)) comparedResult = true;
    await check(expectationOf(step), index + 1, where);
  }
  const keepAlive = () => {
    signal?.throwIfAborted();
    onPassed?.(steps.length);
  };
  if (afterSteps) return afterSteps({ ...observer, keepAlive });
  // A skipped step may be the only one that has a result.
  const hasNoResult =
    skipped > 0 && steps.every((step) => !('send' in step) || isSkipped(implementation.refusals, step));
  if ((comparedResult || (hasNoResult && hasResults(implementation))) && !implementation.observe) return;
  if (checker.compared === 0 && !implementation.observe)
    throw new SynodError(
      'ADAPTER_SEES_NOTHING',
      implementation.states || hasTestContext(implementation)
        ? 'The test compared nothing, because the adapter has no assertion for any of its states; add them to "states".'
        : 'The test compared nothing, because "expectedResult" checks none of its steps; check more results, or add "observe".',
    );
  if (checker.compared === 0 || observations.every(hasLostState)) throw seesNothingError(checker, observations.at(-1));
}

/** Performs a step with the system's ids. Returns whether it has compared what `send` returns or throws. */
async function perform(observer: StepObserver, step: TestStep, number: number, where: () => string): Promise<boolean> {
  const { system, model: before } = observer;
  const given = stimulusOfStep(step);
  observer.ids.assertShown(before.context, given, where);
  const { stimulus, ids } = observer.ids.substitute(given);
  observer.ids = ids;
  if (hasResults(system) && 'send' in step && !step.to) {
    const { state = before.state, context, refused, emitted = [] } = step;
    const event = eventWithCaller(step);
    const after = { state, context: { ...before.context, ...context } };
    const expected = expectedOutcome(system, { event, accepted: !refused, before, after, emitted });
    if (expected.value !== anything || expected.threw) {
      const actual = await outcomeOf(() => applyStimulus(system, stimulus));
      if (isSynodError(actual.value, 'ADAPTER_INCOMPLETE')) throw actual.value;
      const { mismatch, ids: bound } = judgeOutcome(event, expected, actual, ids);
      observer.ids = bound;
      if (!mismatch) return true;
      const message = `${where()}:\n  ${mismatch.text}`;
      const failure = new StepFailed(message + bound.describe(message), { ...mismatch, step: number });
      throw actual.threw ? Object.assign(failure, { cause: actual.value }) : failure;
    }
  }
  await applyStimulus(system, stimulus);
  return false;
}

function assertComplete(implementation: AnyImplementation | undefined): asserts implementation {
  if (
    typeof implementation?.start !== 'function' ||
    !(implementation.observe || implementation.states || hasResults(implementation) || hasTestContext(implementation))
  )
    throw new SynodError(
      'ADAPTER_INCOMPLETE',
      'An adapter must be a function that returns an object with "start", and with "observe", "states", "expectedResult" or "testContext".',
    );
  const id = Object.keys(statesOf(implementation)).find((key) => key.startsWith('#'));
  if (id !== undefined)
    throw new SynodError(
      'ADAPTER_INCOMPLETE',
      `The adapter has an assertion for the id "${id}"; use the state's path, such as "paying.card".`,
    );
}

/** Whether an adapter explicitly returned `state: undefined`. */
const hasLostState = (observed: Expectation): boolean => 'state' in asRecord(observed) && observed.state === undefined;

function seesNothingError({ compared }: ExpectationChecker, last: unknown): SynodError {
  const what =
    compared > 0
      ? 'no state, because observe() returned state: undefined each time; return the state, or leave the field out'
      : 'nothing, because observe() returned none of the known fields that the test expects; return state, status, output, context, actions, emitted, told or actors';
  return new SynodError(
    'ADAPTER_SEES_NOTHING',
    `The test compared ${what}. The last observation was ${displayValueOnOneLine(last)}.`,
  );
}

/** A stimulus in a few words and without its secrets, for example `send SUBMIT` or `pay ends with { paid: true }`. */
export const describeStimulus = (stimulus: Stimulus): string =>
  titleOfStimulus(shownRun({ steps: [stimulus] }).steps[0] as Stimulus);

/** As `describeStimulus`, with its secrets. This is for generated files, whose writer hides those of the cases. */
export const titleOfStimulus = (stimulus: Stimulus): string => describeWithTitles(stimulus, (path) => path);

/** Like `titleOfStimulus`, with a title in place of each actor's path. */
export const describeWithTitles = (stimulus: Stimulus, titleOf: (path: string) => string): string =>
  describeAction(stimulus, titleOf) +
  (stimulus.guards ? ` with the guards ${displayValueOnOneLine(stimulus.guards)}` : '');

const describeAction = (stimulus: Stimulus, titleOf: (path: string) => string): string =>
  describeStep(stimulus, {
    actor: titleOf,
    event: displayValueOnOneLine,
    value: displayValueOnOneLine,
    outside: (step) =>
      'send' in step
        ? `send ${displayValueOnOneLine(step.send)}${describeCaller(step)}${step.to ? ` to ${titleOf(step.to)}` : ''}`
        : `wait ${step.wait} ms${step.late ? `, ${step.late} ms late` : ''}`,
  });

/** Extracts a step's expectation. In a step, `output` belongs to the finishing actor and `result` to the machine. */
function expectationOf({ result, refused: _refused, ...step }: TestStep): Expectation {
  const { output: _, ...expected } = step as Stimulus & Expectation;
  return result === undefined ? expected : { ...expected, output: result };
}

/**
 * Applies a stimulus to an implementation. Values are copied, because the implementation may mutate them.
 * @throws SynodError `ADAPTER_INCOMPLETE`.
 */
export function applyStimulus(to: AnyImplementation, stimulus: Stimulus): void | Promise<void> {
  const step = deepCopy(stimulusOfStep(stimulus as TestStep));
  return afterGuards(to, step.guards, () => applyAction(to, step));
}

/** Starts an implementation with a copy of a test's input. */
export function startImplementation(to: AnyImplementation, given: unknown): void | Promise<void> {
  const { input, guards, from } = splitInput(deepCopy(given));
  return afterGuards(to, guards, () => (from ? to.start(input, from) : to.start(input)));
}

/** Sets the results of the provided guards, then acts. It is synchronous if the implementation is. */
function afterGuards(to: AnyImplementation, guards: GuardResults | undefined, act: () => void | Promise<void>) {
  if (guards) needed(to, 'setGuards', `sets the guards ${displayValueOnOneLine(guards)}`);
  const set = to.setGuards?.(guards ?? {});
  return set ? Promise.resolve(set).then(act) : act();
}

function applyAction(to: AnyImplementation, step: Stimulus): void | Promise<void> {
  if ('send' in step && step.to)
    return needed(to, 'sendTo', `sends an event to the actor "${step.to}"`)(step.to, eventWithCaller(step));
  if ('send' in step) return needed(to, 'send', 'sends events')(eventWithCaller(step)) as void | Promise<void>;
  if ('wait' in step && step.late) return needed(to, 'waitLate', 'fires a timer late')(step.wait, step.late);
  if ('wait' in step) return needed(to, 'wait', 'lets time pass')(step.wait);
  if ('done' in step) return needed(to, 'done', `ends the actor "${step.done}"`)(step.done, step.output);
  if ('fail' in step) return needed(to, 'fail', `fails the actor "${step.fail}"`)(step.fail, step.error);
  if ('relay' in step)
    return needed(to, 'relay', `sends an event from the actor "${step.relay}"`)(step.relay, step.event);
  return needed(to, 'next', `gives the actor "${step.next}" its next value`)(step.next, step.value);
}

/** Returns a method, bound to its implementation. */
function needed<Name extends keyof AnyImplementation>(to: AnyImplementation, name: Name, what: string) {
  const method: unknown = to[name];
  if (typeof method === 'function') return method.bind(to) as NonNullable<AnyImplementation[Name]>;
  throw new SynodError('ADAPTER_INCOMPLETE', `The test ${what}, but the adapter has no method "${name}"; add it.`);
}
