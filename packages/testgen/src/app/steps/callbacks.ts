import { type PureActorState, pathTitle, systemActorKindOf } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import { type LiteralFields, literalFieldsOf, objectFieldsOf } from '../../code/literal-fields.ts';
import { tryReadProperty } from '../../code/term.ts';
import { withFieldValues } from '../../payloads/compose.ts';
import { allowsValue } from '../../payloads/space.ts';
import { SYSTEM_EVENT_TYPES, sendingKindOf } from '../../payloads/system-actors.ts';
import { sendOrdersOf } from '../../summary/send-order.ts';
import { SendOrder } from '../../summary/send-usage.ts';
import { distinctByValue, structuralKey } from '../../values/identity.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { type AppMember, indexOfActor } from '../model/member.ts';
import type { AppState, MemberStep } from '../model/state.ts';

/** The errors of `fromAsk` count as cases. */
export const hasCases = (member: AppMember, { path, ref, src }: PureActorState, kind: 'relay' | 'fail'): boolean =>
  (kind === 'fail' && systemActorKindOf(ref.logic) === 'ask') ||
  [path, ref.id, src].some((name) => member.payloads.options?.actors?.[name]?.[kind]);

const ORDERS_OF_WATCH = new Map([[SYSTEM_EVENT_TYPES.watch, new SendOrder()]]);

/** Returns what the code of a callback proves about its events. A watch sends once. `relay` cases replace both. */
export function ordersOf(member: AppMember, actor: PureActorState): ReadonlyMap<string, SendOrder> {
  if (hasCases(member, actor, 'relay')) return new Map();
  if (actor.kind === 'callback') return sendOrdersOf(actor.ref.logic);
  return sendingKindOf(actor.ref.logic) === 'watch' ? ORDERS_OF_WATCH : new Map();
}

const mayFollow = (order: SendOrder | undefined, type: string) => !order || order.isFree || order.after.has(type);

const typesSentBy = ({ sends }: AppState, { ref }: PureActorState) =>
  sends.filter((each) => each.ref === ref).map(({ type }) => type);

const mayBeFirst = ({ previous }: SendOrder) => previous.size === 0 || previous.has(undefined);

/** Whether a callback can send an event type after those that it has sent since its start. */
export function canSendNow(state: AppState, member: AppMember, actor: PureActorState, type: string): boolean {
  const orders = ordersOf(member, actor);
  const order = orders.get(type);
  const sent = typesSentBy(state, actor);
  const isInTurn = !order || mayBeFirst(order) || sent.some((each) => order.previous.has(each));
  return isInTurn && sent.every((each) => mayFollow(orders.get(each), each) || mayFollow(order, each));
}

/** Whether an event changes what its callback can send next: it comes only once, or another must wait for it. */
export function advancesCallback(state: AppState, member: AppMember, actor: PureActorState, type: string): boolean {
  const orders = ordersOf(member, actor);
  const isAwaited = [...orders.values()].some((each) => !mayBeFirst(each) && each.previous.has(type));
  return (
    (isAwaited || !mayFollow(orders.get(type), type)) &&
    !typesSentBy(state, actor).includes(type) &&
    canSendNow(state, member, actor, type)
  );
}

/** Forgets the sends of the callbacks that a step has stopped or started. */
export const sendsAfter = ({ sends, worlds }: AppState, members: readonly MemberStep[]): AppState['sends'] =>
  sends.filter(
    ({ member, ref }) =>
      indexOfActor(worlds.get(member), ref) >= 0 && !members.some(({ result }) => result?.born.includes(ref)),
  );

/** States how often a callback is taken to send an event type. */
export function assumptionOf(member: AppMember, actor: PureActorState, type: string): string {
  const once = [...ordersOf(member, actor)].flatMap(([each, order]) => (mayFollow(order, each) ? [] : each));
  return once.includes(type)
    ? `The code of ${pathTitle(actor.path)} sends at most once for each start: ${once.sort().join(', ')}.`
    : `The check assumes that ${pathTitle(actor.path)} can go on sending${once.length > 0 ? ' the events that its code may repeat' : ''}.`;
}

const literalsOf = memoizeWeak(
  ({ events }: SendOrder) =>
    new Map(
      [...events].flatMap((each) => literalFieldsOf(each).map((fields) => [fields, objectFieldsOf(each)] as const)),
    ),
);

/** Returns the literal fields of each send of a type. Undefined if the type has cases, or the code shows no fields. */
export function literalSendsOf(
  member: AppMember,
  actor: PureActorState,
  type: string,
): readonly LiteralFields[] | undefined {
  const order = ordersOf(member, actor).get(type);
  const sends = (order ? [...literalsOf(order).keys()] : []).filter((fields) => (fields.get('type') ?? type) === type);
  return sends.some(({ size }) => size > 1) && !member.payloads.slots.event(type).cases ? sends : undefined;
}

/** Gives the samples of one event type the literals that a callback writes, and keeps those that have its objects. */
export function withLiteralFields(
  member: AppMember,
  actor: PureActorState,
  samples: readonly EventObject[],
): readonly EventObject[] {
  const type = samples[0]?.type ?? '';
  const order = ordersOf(member, actor).get(type);
  const slot = order && member.payloads.slots.event(type);
  if (!order || !slot || slot.cases) return samples;
  const events = [...literalsOf(order)].flatMap(([fields, objects]) => {
    if ((fields.get('type') ?? type) !== type) return [];
    const all = samples.map((sample) => withFieldValues(sample, fields) as EventObject);
    const isPossible = (event: EventObject) =>
      allowsValue(slot, event) && objects.every((field) => tryReadProperty(event, field) != null);
    return all.some(isPossible) ? all.filter(isPossible) : all;
  });
  return distinctByValue(events);
}

/** Whether a callback's code writes all fields of an event as literals. */
export const isLiteralSend = (member: AppMember, actor: PureActorState, event: EventObject): boolean =>
  literalSendsOf(member, actor, event.type)?.some(
    (fields) => structuralKey(withFieldValues({}, fields)) === structuralKey(event),
  ) === true;
