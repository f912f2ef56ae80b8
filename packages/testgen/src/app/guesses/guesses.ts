// Decides whether a violation rests on a guess: on something that the check has chosen, and that the app may never do.
import { machineAndDescendants } from '@synod/statechart/internal';
import { callbackEventTypesOf } from '../../payloads/sent-events.ts';
import { matchesType } from '../../payloads/types/fits.ts';
import { causeOf, type StepCause, withoutTime } from '../../steps/app-step.ts';
import { structuralKey } from '../../values/identity.ts';
import type { App } from '../model/app.ts';
import type { AppFailure } from '../model/result.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from '../search/confirm.ts';
import type { Guess, Suspect } from '../search/search.ts';
import { casesKeyOfActor } from '../steps/step-payload.ts';
import { startApp } from '../steps/transition.ts';
import { actorNameIn } from './actor-names.ts';
import { doubtfulRejectionIn } from './doubtful-rejections.ts';
import { emptyTextIn } from './empty-texts.ts';
import { guessOfFirstEvent } from './first-events.ts';
import { doubtfulValuesOf, guessOfValue, undescribedStepsOf } from './invented-values.ts';
import { guessOfStandIn } from './package-stand-ins.ts';
import { keyOfUnsetFieldIn, refusalIn, unknownKeyIn } from './refusals.ts';
import { replacementIn } from './replacements.ts';
import { guessOfRequest } from './requests.ts';
import { examineError, type RunError } from './run-error.ts';
import { guessOfSender } from './sender-guesses.ts';
import { guessOfService, missingServiceIn } from './services.ts';
import { emptyActorIn, failureForParentIn, missingActorIn, standInStateIn } from './stand-ins.ts';
import { guessOfUnresolvedType } from './unresolved-types.ts';
import { missingActionIn, unsetVariableIn } from './unset-state.ts';

export function guessOf(app: App, suspect: Suspect): Guess | undefined {
  const run = followSteps(app, suspect.input, suspect.steps);
  const ofLoading = guessOfStandIn(app, suspect, run) ?? guessOfUnresolvedType(app, suspect, run);
  if (ofLoading) return ofLoading;
  const { kind } = suspect.violation;
  // XState delivers an event for a missing actor to its sender, which may loop or have stopped.
  const missing = ['error', 'loop', 'stopped'].includes(kind) && !suspect.isStuck && missingActorIn(app, suspect, run);
  const guess = missing || (kind === 'error' && guessOfError(app, suspect, run)) || emptyTextIn(app, suspect, run);
  return (
    guess ?? guessOfService(app, suspect, run) ?? guessOfSender(app, suspect, run) ?? guessOfRequest(app, suspect, run)
  );
}

function guessOfError(app: App, suspect: Suspect, run: TakenRun): Guess | undefined {
  const name = actorNameIn(app, run);
  if (name) return name;
  if (lastOf(run).members.some(({ isUnhandled }) => isUnhandled))
    return doubtfulRejectionIn(app, run, suspect.violation.message);
  const error = examineError(app, run, suspect.violation.message);
  const ofSetUp =
    emptyActorIn(error) ?? unsetVariableIn(error) ?? guessOfFirstEvent(error) ?? missingServiceIn(app, suspect, run);
  if (ofSetUp) return ofSetUp;
  const guess =
    replacementIn(error, 'last') ??
    unknownKeyIn(error) ??
    replacementIn(error, 'earlier') ??
    keyOfUnsetFieldIn(error) ??
    refusalIn(error) ??
    unfitValueIn(error) ??
    chosenGuardIn(run) ??
    standInStateIn(app, run, error.message) ??
    missingActionIn(error) ??
    failureForParentIn(error);
  // Code that throws on purpose states what it assumes.
  return guess && error.isDeliberate ? { ...guess, isAssumed: true } : guess;
}

/** Finds an error on which a handler throws although it accepts others, or an input that the machine cannot use. */
function unfitValueIn(error: RunError): Guess | undefined {
  const { app, run, read, isWrongKind } = error;
  const shape = app.main.payloads.options?.types?.input;
  const starts = (other: unknown) => !startApp(app, other).isFatal;
  const source = doubtfulValuesOf(error).find(({ field, value, isLast, samples, slot }) => {
    if (field === 'error') return isLast && !read?.unsetField && slot?.leftOut.has(structuralKey(value));
    if (field !== 'input' || value === undefined) return false;
    return run.length > 1 ? isWrongKind : !(shape && matchesType(value, shape, 'declared') && samples.some(starts));
  });
  return source && guessOfValue(source, []);
}

function chosenGuardIn(run: TakenRun): Guess | undefined {
  const choice = stepsOf(run).at(-1);
  const guards = Object.keys(choice?.guards ?? {}).join(', ');
  return choice && guards ? { text: `a chosen result of ${guards}; provide the guard`, choice } : undefined;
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
  for (const { index, step, actor, cases } of undescribedStepsOf(app, followSteps(app, input, steps)).reverse()) {
    if (!('relay' in step) || Object.keys(step.event).length === 1) continue;
    // An event that comes only once would repeat as a `relay` case.
    const isKnown = callbackTypes.includes(step.event.type);
    const key = isKnown ? cases : casesKeyOfActor(actor, 'relay');
    const note = `The sender's code is not run, so the event's fields are invented; give real ones as the cases ${key}.`;
    return { ...failure, story: story.map((lines, at) => (at === index + 1 ? [...lines, note] : lines)) };
  }
  return failure;
}
