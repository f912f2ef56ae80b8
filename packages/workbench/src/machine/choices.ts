// Groups the possible steps into the choices of the page, and turns a choice and its payload into a step again.
import { SynodError } from '@synod/protocol';
import { activeStates, fitsDescriptor } from '@synod/statechart/internal';
import { type App, type AppState, type AppStep, playableSteps } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { choiceIdOf, payloadOf, withPayload } from './steps.ts';

/** The timers of one state: the event type of each, with the ids of its targets. */
interface StateTimers {
  readonly state: string;
  readonly targets: Readonly<Record<string, string>>;
}

export type Choice = AppStep & {
  /** Set if the event's type is a pattern such as `key.*`. The payload then has the real type. */
  readonly isWildcard?: true;
  /** The timers of the fired timer's state when the user chose it. */
  readonly timers?: StateTimers;
};

export interface SampledChoice {
  readonly choice: Choice;
  readonly payloads: unknown[];
}

function activeStatesAt({ worlds }: AppState, { on = '' }: AppStep, path = '') {
  const actors = [...worlds].flatMap(([{ name }, { open }]) => (name === on ? [...open.actors.values()] : []));
  return actors.flatMap((actor) => (actor.path === path ? activeStates(actor.snapshot) : []));
}

/** Lists the choices. The one for a wildcard replaces the event that the search has made up for it. */
export function choicesIn(app: App, state: AppState): readonly SampledChoice[] {
  const groups = new Map<string, SampledChoice>();
  const add = (choice: Choice, payload: unknown) => {
    const group = groups.get(choiceIdOf(choice)) ?? { choice, payloads: [] };
    groups.set(choiceIdOf(choice), group);
    group.payloads.push(payload);
  };
  const fallbacks: [Choice, unknown][] = [];
  for (const step of playableSteps(app, state)) {
    if (!('send' in step)) {
      add(withTimers(step, state), payloadOf(step));
      continue;
    }
    const { type, ...fields } = step.send;
    const handled = activeStatesAt(state, step, step.to).flatMap(({ transitions }) => [...transitions.keys()]);
    const wildcards = handled.filter((each) => each.endsWith('*') && fitsDescriptor(type, each));
    const sampleFor = (wildcard: string): [Choice, unknown] => [
      { ...step, send: { type: wildcard }, isWildcard: true },
      { type: madeUpTypeOf(wildcard), ...fields },
    ];
    const own = wildcards.find((each) => type === each || (type === madeUpTypeOf(each) && !handled.includes(type)));
    if (own) add(...sampleFor(own));
    else add(step, payloadOf(step));
    fallbacks.push(...wildcards.map(sampleFor));
  }
  for (const [choice, payload] of fallbacks) if (!groups.has(choiceIdOf(choice))) add(choice, payload);
  return [...groups.values()];
}

const madeUpTypeOf = (wildcard: string): string => wildcard.replace(/\*$/, 'anything');

/** The sample payloads of a choice. */
export function payloadsOf(app: App, state: AppState, choice: Choice): readonly unknown[] {
  const isChosen = (other: Choice) => choiceIdOf(other) === choiceIdOf(choice);
  if (choice.isWildcard) return choicesIn(app, state).find((each) => isChosen(each.choice))?.payloads ?? [];
  return playableSteps(app, state).filter(isChosen).map(payloadOf);
}

/** @throws SynodError `USAGE` if the payload does not fit. */
export function stepOfChoice({ isWildcard, timers, ...step }: Choice, payload: unknown, state: AppState): AppStep {
  if (timers && 'fire' in step) {
    const now = timersAt(state, step).find((each) => each.state === timers.state);
    return { ...step, fire: successorOf(step.fire, timers.targets, now?.targets ?? {}) };
  }
  if (!isWildcard || !('send' in step)) return withPayload(step, payload);
  const { type } = asRecord(payload);
  const wildcard = step.send.type;
  if (typeof type === 'string' && type !== '' && !type.endsWith('*') && fitsDescriptor(type, wildcard))
    return withPayload({ ...step, send: { type } }, payload);
  const example = JSON.stringify({ type: madeUpTypeOf(wildcard) });
  throw new SynodError('USAGE', `The event needs a "type" of your own that matches ${wildcard}, as in ${example}.`);
}

function timersAt(state: AppState, step: Extract<AppStep, { fire: string }>): readonly StateTimers[] {
  return activeStatesAt(state, step, step.of).map(({ id, after, transitions }) => {
    const targetsOf = (type: string) =>
      (transitions.get(type) ?? []).flatMap(({ target = [] }) => target.map((each) => each.id)).join();
    return { state: id, targets: Object.fromEntries(after.map(({ eventType }) => [eventType, targetsOf(eventType)])) };
  });
}

/** XState names a timer after its delay. So a choice needs more than the name to survive a change of the delay. */
export function withTimers(step: AppStep, before: AppState | undefined): Choice {
  const timers = before && 'fire' in step && timersAt(before, step).find(({ targets }) => step.fire in targets);
  return timers ? { ...step, timers } : step;
}

/** Finds the timer that has replaced `type`: the only new one, or the only new one with its targets. */
function successorOf(type: string, before: StateTimers['targets'], now: StateTimers['targets']): string {
  if (type in now) return type;
  const removed = Object.keys(before).filter((each) => !(each in now));
  const added = Object.keys(now).filter((each) => !(each in before));
  const onlyPair = (from: string[], to: string[]) => (from.length === 1 && to.length === 1 ? to[0] : undefined);
  const removedAlike = removed.filter((each) => before[each] === before[type]);
  const addedAlike = added.filter((each) => now[each] === before[type]);
  return onlyPair(removed, added) ?? onlyPair(removedAlike, addedAlike) ?? type;
}
