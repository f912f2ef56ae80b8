import { isMachine, type PureActorState } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import { ACTOR_RESULT_EVENTS } from '../../payloads/options.ts';
import type { PayloadSlot } from '../../payloads/slot.ts';
import { sendingKindOf } from '../../payloads/system-actors.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { actorTitle } from '../../targets/titles.ts';
import type { App } from '../model/app.ts';
import { type AppMember, activeActorsOf, parentIn } from '../model/member.ts';
import type { AppState } from '../model/state.ts';
import { isLiteralSend } from './callbacks.ts';

/** For each kind of step with a payload, the field that has it. */
export const PAYLOAD_FIELDS = { send: 'send', relay: 'event', done: 'output', fail: 'error', next: 'value' } as const;
const KINDS = Object.keys(PAYLOAD_FIELDS) as (keyof typeof PAYLOAD_FIELDS)[];

/** The value that the check has chosen for a step: an event, or an actor's result. */
export interface StepPayload {
  readonly member: AppMember;
  readonly kind: keyof typeof PAYLOAD_FIELDS;
  readonly field: string;
  readonly value: unknown;
  /** The type of the event that carries it. */
  readonly type: string;
  /** The actor that the step names: the receiver of an outside event, and otherwise the sender. */
  readonly actor: PureActorState;
  readonly receiver: PureActorState | undefined;
  readonly slot: PayloadSlot;
}

/** Returns undefined for a step without a chosen value, which includes the result of a fake, and a watch's event. */
export function payloadOfStep({ members, main }: App, state: AppState, step: AppStep): StepPayload | undefined {
  const kind = KINDS.find((each) => each in step);
  const member = members.get(step.on ?? '') ?? main;
  const world = state.worlds.get(member);
  if (!kind || !world) return undefined;
  const path = 'send' in step ? (step.to ?? '') : Reflect.get(step, kind);
  const actor = activeActorsOf(world).filter((each) => each.path === path)[step.nth ?? 0];
  if (!actor || (kind === 'done' && state.calls.some(({ ref }) => ref === actor.ref))) return undefined;
  if (kind !== 'send' && kind !== 'fail' && sendingKindOf(actor.ref.logic)) return undefined;
  const { slots } = member.payloads;
  const value = Reflect.get(step, PAYLOAD_FIELDS[kind]);
  const type = kind === 'send' || kind === 'relay' ? value.type : ACTOR_RESULT_EVENTS[kind].event + actor.ref.id;
  const receiver = kind === 'send' ? actor : parentIn(world, actor.ref);
  const slot = (kind !== 'send' && slots.actor(kind, actor)) || slots.event(type);
  return { member, kind, field: PAYLOAD_FIELDS[kind], value, type, actor, receiver, slot };
}

/** The same, unless the value comes from cases, or from the literals of a callback. */
export function inventedPayloadOf(app: App, state: AppState, step: AppStep): StepPayload | undefined {
  const payload = payloadOfStep(app, state, step);
  if (!payload || payload.slot.cases) return undefined;
  return 'relay' in step && isLiteralSend(payload.member, payload.actor, step.event) ? undefined : payload;
}

export const nameOfActor = ({ src, ref }: PureActorState): string => (src && !src.startsWith('xstate.') ? src : ref.id);

export const titleOfActor = (actor: PureActorState): string => actorTitle(nameOfActor(actor));

/** Names a key of `cases.actors`. An inline actor without an id has no name that its author knows. */
export function casesKeyOfActor(actor: PureActorState, kind: string): string {
  const name = nameOfActor(actor);
  const title = titleOfActor(actor);
  return name === title ? `actors["${name}"].${kind}` : `actors[ID].${kind}, with an id for ${title}`;
}

/** Names the key of `cases` for a payload, as in `actors["pay"].done`. */
export const casesKeyOf = ({ slot, type, actor, kind }: StepPayload): string =>
  slot.type === undefined ? casesKeyOfActor(actor, kind) : `events["${type}"]`;

/** Leaves out each step whose sample differs from an earlier one only in parts that decide nothing. */
export function distinctSamples(app: App, state: AppState, steps: readonly AppStep[]): readonly AppStep[] {
  // A `step` property can read any part of a sample.
  if (steps.length < 2 || app.properties.some(({ kind }) => kind === 'step')) return steps;
  const taken: {
    readonly slot: unknown;
    readonly by: unknown;
    readonly sender: unknown;
    readonly event: EventObject;
  }[] = [];
  return steps.filter((step) => {
    const isPlain = !(step.nth || step.guards || step.draw || 'fail' in step || 'next' in step);
    const payload = isPlain ? payloadOfStep(app, state, step) : undefined;
    const machine = payload?.receiver?.ref.logic;
    if (!payload || payload.slot.cases || !isMachine(machine)) return true;
    const own = {
      slot: payload.slot,
      by: Reflect.get(step, 'by'),
      sender: Reflect.get(step, 'sender'),
      event: eventOf(payload),
    };
    const isRepeated = taken.some(
      ({ slot, by, sender, event }) =>
        slot === own.slot &&
        by === own.by &&
        sender === own.sender &&
        app.relevance.areAlike(machine, event, own.event),
    );
    if (!isRepeated) taken.push(own);
    return !isRepeated;
  });
}

/** Returns the event in which the receiver gets an outside event, a callback's event or a promise's output. */
export const eventOf = ({ kind, type, value, actor }: StepPayload) =>
  (kind === 'done' ? { type, output: value, actorId: actor.ref.id } : value) as EventObject;
