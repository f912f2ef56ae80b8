import { parentOf } from '@synod/statechart/internal';
import { INIT } from '../payloads/decisions/sources.ts';
import { withoutType } from '../payloads/events.ts';
import { ACTOR_RESULT_EVENTS } from '../payloads/options.ts';
import type { SampleSpace } from '../payloads/space.ts';
import { type AppStep, causeOf, type StepCause } from '../steps/app-step.ts';
import { splitGuardedInput, withGuards } from '../values/guarded-input.ts';
import { distinctByValue, structuralKey } from '../values/identity.ts';
import { displayValueOnOneLine, literal } from '../values/literal.ts';
import type { App } from './app.ts';
import { appChoices } from './choices.ts';
import { type AppMember, activeActorsOf, type MemberInput } from './member.ts';
import type { AppState } from './state.ts';
import { planStep } from './transition.ts';

export const RESULT_FIELDS = { done: 'output', fail: 'error', next: 'value' } as const;

/** A payload for which the search chooses values in one state: an event, an actor's result, or the input. */
export interface ChosenPayload {
  /** The type of the event that carries it. */
  readonly type: string;
  /** Where its cases go, such as `['actors', 'pay', 'done']`. */
  readonly place: readonly string[];
  readonly member: AppMember;
  /** Undefined for the input. */
  readonly state: AppState | undefined;
  /** The context of the machine that receives it. */
  readonly context: unknown;
  /** Undefined if the user has given cases. */
  readonly space: SampleSpace | undefined;
  readonly tried: unknown[];
  inputWith(value: unknown): MemberInput;
  /** Makes later searches try a value. */
  add(value: unknown): void;
}

export function chosenInput(app: App): ChosenPayload {
  const { main: member, inputs } = app;
  const starts = (inputs.get(member) ?? []).map(splitGuardedInput);
  const inputWith = (input: unknown): MemberInput => ({
    action: { kind: 'start', input },
    atMs: 0,
    guards: starts[0]?.guards,
  });
  return {
    type: INIT,
    place: ['inputs'],
    member,
    state: undefined,
    context: undefined,
    space: member.payloads.inputSpace,
    tried: starts.map(({ input }) => input),
    inputWith,
    add: (input) => {
      const variants = member
        .guardResults(undefined, inputWith(input))
        .map((guards) => (guards ? withGuards(guards, input) : input));
      inputs.set(member, [...(inputs.get(member) ?? []), ...variants]);
    },
  };
}

/** Lists the payloads of a state's steps. With `causes`, it lists only steps that have one of them. */
export function chosenPayloads(app: App, state: AppState, causes?: readonly StepCause[]): readonly ChosenPayload[] {
  const found = new Map<string, ChosenPayload>();
  for (const step of [...appChoices(app, state).values()].flat()) {
    const member = app.members.get(step.on ?? app.main.name);
    const payload = member && causes?.includes(causeOf(step)) !== false && payloadOf(state, member, step);
    if (!payload || !planStep(app, state, step)?.input) continue;
    const { slot, value, stepWith, path, ...rest } = payload;
    const key = `${member.name} ${path} ${rest.type} ${structuralKey(Object(step).by)}`;
    const chosen: ChosenPayload = found.get(key) ?? {
      ...rest,
      member,
      state,
      space: member.payloads.spaceOf(slot),
      tried: [],
      inputWith: (other) =>
        ({ ...planStep(app, state, stepWith(other))?.input, atMs: state.zone.nowMs }) as MemberInput,
      add: (other) => slot.found.push(other),
    };
    found.set(key, chosen);
    chosen.tried.push(value);
  }
  return [...found.values()];
}

function payloadOf(state: AppState, member: AppMember, step: AppStep) {
  const kind = (['send', 'relay', 'done', 'fail', 'next'] as const).find((each) => each in step);
  const world = state.worlds.get(member);
  if (!kind || !world) return undefined;
  const fields = Object(step);
  const path: string = kind === 'send' ? (fields.to ?? '') : fields[kind];
  const actor = activeActorsOf(world).filter((each) => each.path === path)[step.nth ?? 0];
  if (!actor || (kind === 'done' && state.calls.some(({ ref }) => ref === actor.ref))) return undefined;
  const { slots } = member.payloads;
  const field = { send: 'send', relay: 'event', ...RESULT_FIELDS }[kind];
  const value = fields[field];
  const own = kind === 'send' ? undefined : slots.actor(kind, actor);
  const receiver = kind === 'send' ? actor : world.open.actors.get(parentOf(actor.ref) as typeof actor.ref);
  const type: string =
    kind === 'send' || kind === 'relay' ? value.type : ACTOR_RESULT_EVENTS[kind].event + actor.ref.id;
  return {
    type,
    path,
    value,
    slot: own ?? slots.event(type),
    place: own
      ? ['actors', actor.src.startsWith('xstate.') || !actor.src ? actor.ref.id : actor.src, kind]
      : ['events', type],
    context: receiver?.snapshot.context,
    stepWith: (other: unknown): AppStep => ({ ...step, [field]: other }),
  };
}

/** Writes the cases for some payloads of one deployed machine as source code, with values that were tried. */
export function writeCases(payloads: readonly ChosenPayload[]): string {
  const cases = {};
  for (const { place, tried } of payloads) {
    const owner = place
      .slice(0, -1)
      .reduce((each, key) => Object.assign(each, { [key]: { ...each[key] } })[key], Object(cases));
    const values = distinctByValue(place[0] === 'events' ? tried.map(withoutType) : tried);
    owner[place.at(-1) as string] = values;
  }
  const helpers = [...literal(cases, { expected: true }).helpers];
  const imports = helpers.length > 0 ? `import { ${helpers.join(', ')} } from 'synod/testgen/play'; ` : '';
  const [text, name] = [displayValueOnOneLine(cases), payloads[0]?.member.name];
  return imports + (name ? `/* in the entry for ${name} */ cases: ${text},` : `export const cases = ${text};`);
}
