import { canonical, describeError, isPlainObject, machineAndDescendants } from '@synod/protocol/internal';
import { outerReadsOf } from '../influence/summary.ts';
import { membersUsedByFunction } from '../influence/used.ts';
import { schemasOf } from '../payloads/options.ts';
import { callbackEventTypesOf } from '../payloads/sent-events.ts';
import { isUnknownAt } from '../payloads/types/shape.ts';
import { type AppStep, causeOf, type StepCause, withoutTime } from '../steps/app-step.ts';
import { deepCopy } from '../values/deep-copy.ts';
import type { App } from './app.ts';
import { appChoices } from './choices.ts';
import { followSteps, lastOf, type TakenRun } from './confirm.ts';
import { runningFunctionsOf } from './effects.ts';
import { actorAt, type InventedValue, inventedValueOf, namesOfActor, withoutEmptyIds } from './invented.ts';
import type { AppFailure } from './result.ts';
import type { Guess, Suspect } from './search.ts';
import type { AppState } from './state.ts';

/** JavaScript's errors for a value of the wrong type or format. They have no codes. */
const WRONG_KIND = /is not (a function|iterable|valid JSON)|Invalid (time value|URL)/;

/** Returns the value of a step if neither cases nor a schema describe it. */
export function undescribedValueOf(app: App, state: AppState, step: AppStep): InventedValue | undefined {
  const member = app.members.get(step.on ?? '');
  const invented = member && inventedValueOf(member, state, step);
  return invented?.hasSchema ? undefined : invented;
}

export const hasUndescribedInput = ({ main: { machine, payloads } }: App): boolean =>
  !payloads.options?.inputs && !schemasOf(machine, payloads.options?.schemas).input;

/** Lists the steps of a run whose values have no cases or schema. */
const undescribedStepsOf = (app: App, run: TakenRun) =>
  run.slice(0, -1).flatMap(({ state }, index) => {
    const step = run[index + 1]?.step as AppStep;
    const invented = undescribedValueOf(app, state, step);
    return invented ? { index, state, step, invented } : [];
  });

export function guessOf(app: App, suspect: Suspect): Guess | undefined {
  const run = followSteps(app, suspect.input, suspect.steps);
  return (suspect.violation.kind === 'error' && guessOfError(app, suspect, run)) || emptyIdIn(app, run);
}

function emptyIdIn(app: App, run: TakenRun): Guess | undefined {
  const inputs = hasUndescribedInput(app) ? [{ cases: 'inputs', value: lastOf(run).state.input }] : [];
  const empty = [...inputs, ...undescribedStepsOf(app, run).map(({ invented }) => invented)].find(
    ({ value }) => !Object.is(withoutEmptyIds(value), value),
  );
  return empty && { text: `an empty id; give real values as the cases ${empty.cases}` };
}

function guessOfError(app: App, { violation: { message }, input, steps }: Suspect, run: TakenRun): Guess | undefined {
  if (lastOf(run).members.some(({ isUnhandled }) => isUnhandled)) return undefined;
  const unset = unsetVariableIn(app, run, message);
  if (unset)
    return { text: `"${unset}" still empty, which the app may fill; fill it before the check, as with --setup` };
  const isWrongKind = WRONG_KIND.test(message);
  if (input !== undefined && !app.main.payloads.options?.inputs && (steps.length === 0 || isWrongKind))
    return { text: 'an inferred input; give real ones as the cases "inputs"', choice: { input } };
  const avoidsError = (index: number) => (other: AppStep) => {
    const again = followSteps(app, input, steps.with(index, other));
    return again.length === run.length && !lastOf(again).violations.some((each) => each.message === message);
  };
  for (const { index, state, step, invented } of undescribedStepsOf(app, run)) {
    if (message.includes(' of null') && !canonical(step).includes('null')) continue;
    const others = index === steps.length - 1 || isWrongKind ? otherValues(app, state, invented) : [];
    const changed = [...filledValues(app, invented), ...others].map((value) => ({ ...step, [invented.field]: value }));
    if (changed.some(avoidsError(index)))
      return { text: `an inferred value; give real ones as the cases ${invented.cases}`, choice: step };
  }
  const last = steps.at(-1);
  const guards = Object.keys(last?.guards ?? {}).join(', ');
  return last && guards ? { text: `a chosen result of ${guards}; provide the guard`, choice: last } : undefined;
}

const isEmpty = (value: unknown): boolean =>
  value instanceof Map ? value.size === 0 : value == null || (isPlainObject(value) && Object.keys(value).length === 0);

/** Names an empty outer variable that the function reads which throws at the end of a run. */
function unsetVariableIn(app: App, run: TakenRun, message: string): string | undefined {
  const failed = lastOf(run).members.find(({ failure }) => failure);
  if (!failed) return undefined;
  const { action } = failed.input;
  const { context } = run.at(-2)?.state.worlds.get(failed.member) ?? {};
  for (const fn of runningFunctionsOf(app)) {
    const empty = outerReadsOf(fn).find((read) => read.origin !== 'global' && read.resolve().every(isEmpty));
    if (!empty) continue;
    try {
      fn(deepCopy({ context, event: action, ...action }) as never);
    } catch (error) {
      if (message.includes(describeError(error))) return empty.name;
    }
  }
  return undefined;
}

/** Puts objects in place of the missing parts of an untyped value. */
function filledValues(app: App, { type, shape, value }: InventedValue): readonly unknown[] {
  if (shape) return [];
  if (type === undefined) return value == null ? [{}] : [];
  const readers = app.coverage.unlistedIn(app.roots).readersOf(type);
  const missing = readers.flatMap((each) => [...membersUsedByFunction(each)]).map((field) => [field, {}]);
  return missing.length > 0 ? [{ ...Object.fromEntries(missing), ...(value as object) }] : [];
}

/** Varies the untyped parts of a value. */
function otherValues(app: App, state: AppState, { type, shape, value, cases }: InventedValue): readonly unknown[] {
  if (type !== undefined)
    return Object.keys(value as object)
      .filter((field) => field !== 'type' && (!shape || isUnknownAt(shape, [field])))
      .flatMap((field) => [{}, undefined].map((other) => ({ ...(value as object), [field]: other })));
  if (shape) return [];
  const samples = [...appChoices(app, state).values()].flat().map((step) => undescribedValueOf(app, state, step));
  return [...samples.filter((each) => each?.cases === cases).map((each) => each?.value), undefined];
}

/** Returns a gap if a step that could continue a stuck run only fails because of a guessed value. */
export function gapOfErrorAfter(
  app: App,
  stuck: Pick<Suspect, 'input' | 'steps'>,
  suspects: Iterable<Suspect>,
  helpful: readonly StepCause[],
): string | undefined {
  for (const error of suspects) {
    const last = error.steps.at(-1);
    if (error.violation.kind !== 'error' || !last || !helpful.includes(causeOf(last))) continue;
    const steps = [...stuck.steps, withoutTime(last)];
    const run = followSteps(app, stuck.input, steps);
    if (!lastOf(run).violations.some(({ message }) => message === error.violation.message)) continue;
    const guess = guessOfError(app, { ...error, input: stuck.input, steps }, run);
    if (guess) return `The machine fails with ${guess.text}.`;
  }
  return undefined;
}

/** Adds a note to the last step of a failure in which a callback sends fields that have no cases or schema. */
export function withInventedEventNote(app: App, failure: AppFailure): AppFailure {
  const { input, steps, story } = failure;
  if (!steps.some((step) => 'relay' in step)) return failure;
  const callbackTypes = app.roots.flatMap(machineAndDescendants).flatMap(callbackEventTypesOf);
  for (const { index, state, step } of undescribedStepsOf(app, followSteps(app, input, steps)).reverse()) {
    if (!('relay' in step) || Object.keys(step.event).length === 1) continue;
    const sender = actorAt(state, app.members.get(step.on ?? '') ?? app.main, step.relay);
    const [name] = sender ? namesOfActor(sender) : [step.relay];
    // An event that comes only once would repeat as a `relay` case.
    const isKnown = callbackTypes.includes(step.event.type);
    const cases = isKnown ? `events["${step.event.type}"]` : `actors["${name}"].relay`;
    const note = `The sender's code is not run, so the event's fields are invented; give real ones as the cases ${cases}.`;
    return { ...failure, story: story.map((lines, at) => (at === index + 1 ? [...lines, note] : lines)) };
  }
  return failure;
}
