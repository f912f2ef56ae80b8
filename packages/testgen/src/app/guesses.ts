import { canonical, machineAndDescendants } from '@synod/protocol/internal';
import { membersUsedByFunction } from '../code/used.ts';
import { schemasOf } from '../payloads/options.ts';
import { callbackEventTypesOf } from '../payloads/sent-events.ts';
import { constrainsValues, isUnknownAt } from '../payloads/types/shape.ts';
import { type AppStep, causeOf, type StepCause, withoutTime } from '../steps/app-step.ts';
import type { App } from './app.ts';
import { appChoices } from './choices.ts';
import { followSteps, lastOf } from './confirm.ts';
import { type AppMember, activeActorsOf } from './member.ts';
import type { AppFailure } from './result.ts';
import { RESULT_FIELDS } from './sampled.ts';
import type { Suspect } from './search.ts';
import type { AppState } from './state.ts';

/** Errors that show a value of the wrong type or format, even steps after it has arrived. */
const WRONG_KIND = /is not (a function|iterable|valid JSON)|Invalid (time value|URL)/;

/** The value of a step that has no cases, schema or type. */
interface Guess {
  /** Where the user can give cases. */
  readonly cases: string;
  /** The step with an object in place of a missing value. */
  readonly filled: readonly AppStep[];
  /** The step with other values. */
  readonly others: readonly AppStep[];
}

/** If an error probably comes from a value that the search had to guess, returns the gap to report in its place. */
export function gapOfGuessedValue(app: App, { violation, input, steps }: Suspect): string | undefined {
  const { kind, message } = violation;
  if (kind !== 'error' || message.endsWith('add onError.')) return undefined;
  const isInferred = input !== undefined && app.main.payloads.options?.inputs === undefined;
  if (isInferred && (steps.length === 0 || WRONG_KIND.test(message)))
    return `The machine fails with an inferred input; give real ones as the cases "inputs". ${message}`;
  const run = followSteps(app, input, steps);
  for (const [index, step] of steps.entries()) {
    const before = run[index]?.state;
    const guess = before && guessIn(app, before, step);
    if (!guess || (message.includes(' of null') && !canonical(step).includes('null'))) continue;
    const endsOtherwise = (other: AppStep) => {
      const again = followSteps(app, input, steps.with(index, other));
      return again.length === run.length && !lastOf(again).violations.some((each) => each.message === message);
    };
    if (
      [...guess.filled, ...(index === steps.length - 1 || WRONG_KIND.test(message) ? guess.others : [])].some(
        endsOtherwise,
      )
    )
      return `The machine fails with an inferred value; give real ones as the cases ${guess.cases}. ${message}`;
  }
  return undefined;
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
    const { violations } = lastOf(followSteps(app, stuck.input, steps));
    if (!violations.some(({ message }) => message === error.violation.message)) continue;
    const gap = gapOfGuessedValue(app, { ...error, input: stuck.input, steps });
    if (gap) return gap;
  }
  return undefined;
}

/** Adds a note to the last step of a failure in which a callback sends fields that have no cases or schema. */
export function withInventedEventNote(app: App, failure: AppFailure): AppFailure {
  const { input, steps, story } = failure;
  if (!steps.some((step) => 'relay' in step)) return failure;
  const run = followSteps(app, input, steps);
  const callbackTypes = app.roots.flatMap(machineAndDescendants).flatMap(callbackEventTypesOf);
  for (const [index, step] of [...steps.entries()].reverse()) {
    const [state, member] = [run[index]?.state, app.members.get(step.on ?? '')];
    if (!('relay' in step) || Object.keys(step.event).length === 1) continue;
    if (!state || !member || !guessIn(app, state, step)) continue;
    const [name] = namesOfActor(state, member, step.relay);
    // An event that comes only once would repeat as a `relay` case.
    const isKnown = callbackTypes.includes(step.event.type);
    const cases = isKnown ? `events["${step.event.type}"]` : `actors["${name}"].relay`;
    const note = `The sender's code is not run, so the event's fields are invented; give real ones as the cases ${cases}.`;
    return { ...failure, story: story.map((lines, at) => (at === index + 1 ? [...lines, note] : lines)) };
  }
  return failure;
}

function guessIn(app: App, state: AppState, step: AppStep): Guess | undefined {
  const member = app.members.get(step.on ?? '');
  if (!member) return undefined;
  const { options = {} } = member.payloads;
  const given = [options, schemasOf(member.machine, options.schemas)];
  if ('send' in step || 'relay' in step) {
    const [key, event] = 'send' in step ? ['send', step.send] : ['event', step.event];
    const { type, ...fields } = event;
    const senders = 'relay' in step ? namesOfActor(state, member, step.relay) : [];
    const shape = options.types?.events.get(type);
    if (given.some(({ events, actors }) => events?.[type] || senders.some((name) => actors?.[name]?.relay)))
      return undefined;
    const others = Object.keys(fields)
      .filter((field) => !shape || isUnknownAt(shape, [field]))
      .flatMap((field) => [{}, undefined].map((value) => ({ ...step, [key]: { ...event, [field]: value } })));
    const readers = shape ? [] : app.coverage.unlistedIn(app.roots).readersOf(type);
    const missing = readers.flatMap((each) => [...membersUsedByFunction(each)]).map((field) => [field, {}]);
    const filled = missing.length > 0 ? [{ ...step, [key]: { ...Object.fromEntries(missing), ...event } }] : [];
    return { cases: `events["${type}"]`, filled, others };
  }
  const kind = (['done', 'fail', 'next'] as const).find((each) => each in step);
  if (!kind) return undefined;
  const path: string = Object(step)[kind];
  const names = namesOfActor(state, member, path);
  const isKnown = (name: string) => {
    const shape = kind === 'fail' ? undefined : options.types?.actors.get(name)?.[kind];
    return given.some(({ actors }) => actors?.[name]?.[kind]) || (shape && constrainsValues(shape));
  };
  if (names.some(isKnown)) return undefined;
  const withValue = (value: unknown) => ({ ...step, [RESULT_FIELDS[kind]]: value });
  const samples = [...appChoices(app, state).values()]
    .flat()
    .filter((each) => Object(each)[kind] === path && each.on === step.on && each.nth === step.nth);
  return {
    cases: `actors["${names[0]}"].${kind}`,
    filled: Object(step)[RESULT_FIELDS[kind]] == null ? [withValue({})] : [],
    others: [...samples, withValue(undefined)],
  };
}

/** Returns the names by which cases can refer to an actor, the most readable first. */
function namesOfActor(state: AppState, member: AppMember, path: string): readonly string[] {
  const world = state.worlds.get(member);
  const actor = world && activeActorsOf(world).find((each) => each.path === path);
  return (actor ? [actor.src, actor.ref.id, path] : [path]).filter((name) => !name.startsWith('xstate.'));
}
