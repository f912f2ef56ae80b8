import { parentOf } from '@synod/statechart/internal';
import { spaceOfSlot } from '../payloads/create.ts';
import { ACTOR_RESULT_EVENTS } from '../payloads/options.ts';
import { INIT } from '../payloads/origins.ts';
import { narrowSpace, type SampleSpace } from '../payloads/space.ts';
import { type AppStep, causeOf, type StepCause } from '../steps/app-step.ts';
import { splitGuardedInput } from '../values/guarded-input.ts';
import { structuralKey } from '../values/identity.ts';
import type { App } from './app.ts';
import { literalSendsOf } from './callbacks.ts';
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
  return {
    type: INIT,
    place: ['inputs'],
    member,
    state: undefined,
    context: undefined,
    space: member.payloads.inputSpace,
    tried: starts.map(({ input }) => input),
    inputWith: (input) => ({ action: { kind: 'start', input }, atMs: 0, guards: starts[0]?.guards }),
    add: (input) => inputs.set(member, [...(inputs.get(member) ?? []), ...member.inputVariants(input, 0)]),
  };
}

/** Lists the payloads of a state's steps. With `causes`, it lists only steps that have one of them. */
export function chosenPayloads(app: App, state: AppState, causes?: readonly StepCause[]): readonly ChosenPayload[] {
  const found = new Map<string, ChosenPayload>();
  for (const step of [...appChoices(app, state).values()].flat()) {
    const member = app.members.get(step.on ?? app.main.name);
    const payload = member && causes?.includes(causeOf(step)) !== false && payloadOf(state, member, step);
    if (!payload || !planStep(app, state, step)?.input) continue;
    const { slot, value, stepWith, path, sends, ...rest } = payload;
    const key = `${member.name} ${path} ${rest.type} ${structuralKey(Object(step).by)}`;
    const chosen: ChosenPayload = found.get(key) ?? {
      ...rest,
      member,
      state,
      space: narrowSpace(spaceOfSlot(slot), sends),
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
    sends: kind === 'relay' ? literalSendsOf(member, actor, type) : undefined,
    slot: own ?? slots.event(type),
    place: own
      ? ['actors', actor.src.startsWith('xstate.') || !actor.src ? actor.ref.id : actor.src, kind]
      : ['events', type],
    context: receiver?.snapshot.context,
    stepWith: (other: unknown): AppStep => ({ ...step, [field]: other }),
  };
}

/** Names the key of `cases` for a payload. An inline actor without an id has no name that its author knows. */
export function caseKeyOf({ place, member }: ChosenPayload): string {
  const keys = place.map((key) => (/^\d+\./.test(key) ? '[ID]' : /^[\w$]+$/.test(key) ? `.${key}` : `["${key}"]`));
  return `cases${keys.join('')}${member.name && ` of ${member.name}`}`;
}
