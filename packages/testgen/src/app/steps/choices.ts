import {
  activeStates,
  fitsDescriptor,
  type PureActorState,
  parentOf,
  pathOf,
  systemActorKindOf,
  unlessThrown,
} from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { parseFunction, propertyKeyName } from '../../code/source.ts';
import { stimulusOf } from '../../explore/stimuli.ts';
import { schemasOf } from '../../payloads/options.ts';
import { eventTypesOf } from '../../payloads/sent-events.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { sendStepsOf } from '../../steps/step.ts';
import { summaryOf } from '../../summary/summary.ts';
import { asRecord } from '../../values/as-record.ts';
import { valueText } from '../../values/cycles.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { withActorPaths } from '../../values/refs.ts';
import {
  eventDescriptorsOf,
  eventlessReadersOf,
  eventlessTypesOf,
  hasEventless,
  typesTaken,
  typesUnhandled,
} from '../../world/unhandled.ts';
import { addOverhead, OVERHEAD } from '../../world/work.ts';
import type { App } from '../model/app.ts';
import { type AppMember, activeActorsOf, parentIn } from '../model/member.ts';
import { type AppState, awaitsEffect } from '../model/state.ts';
import type { ActorInState } from './actor-in-state.ts';
import { advancesCallback, assumptionOf, canSendNow, hasCases, ordersOf, withLiteralFields } from './callbacks.ts';
import { canFail, withPlainRejection } from './failing-actors.ts';
import { whyKeptBack } from './only-after.ts';
import { isSender, noteSender, typesOfSender, withFieldsOfSender } from './senders.ts';
import { titleOfActor } from './step-payload.ts';
import { stepsOfSystemActor } from './system-actors.ts';
import { inputOfStep } from './transition.ts';

/** Lists the steps to try in a state, grouped by the event type, actor, timer or message that they belong to. */
export function appChoices(app: App, state: AppState): ReadonlyMap<string, readonly AppStep[]> {
  app.coverage.visit(state);
  const choices = new Map<string, readonly AppStep[]>();
  const add = (name: string, steps: readonly AppStep[], member?: AppMember): void => {
    addOverhead(OVERHEAD.choice * steps.length);
    let nth = 0;
    let key = `${member?.name} ${name} 0`;
    while (choices.has(key)) key = `${member?.name} ${name} ${++nth}`;
    let placed = member?.name || nth > 0 ? steps.map((step) => placeStep(step, member, nth)) : steps;
    if (member?.payloads.options?.onlyAfter) placed = placed.filter((step) => !whyKeptBack(app, state, step));
    if (member && (member.hasGuardStubs || app.options.draws))
      placed = placed.flatMap((step) => variantsOf(app, state, member, step));
    if (member && app.hooks.restrict) placed = app.hooks.restrict(state, placed);
    choices.set(key, placed);
  };
  const [due] = state.due;
  if (due) add('first', firstStepsOf(app, state, due), due.member);
  if (due) return choices;
  for (const [member, world] of state.worlds) {
    if (!state.down.includes(member.node))
      for (const actor of activeActorsOf(world))
        add(`actor ${actor.path}`, stepsOfActor({ app, state, member, world, actor }), member);
    for (const { event, source } of world.open.timers) {
      const of = pathOf(source);
      add(`timer ${of} ${event.type}`, [{ fire: event.type, ...(of && { of }) }], member);
    }
  }
  for (const [member, step] of unhandledEvents(app, state, mayReact)) {
    const name = `${member.name} unhandled`;
    const steps = variantsOf(app, state, member, step).filter((each) => causesTransition(app, state, member, each));
    if (steps.length > 0) choices.set(name, [...(choices.get(name) ?? []), ...steps]);
  }
  for (const { member, path, ref, ...call } of state.calls.filter(awaitsEffect)) {
    const input = withActorPaths(call.input);
    const step = { effect: path, ...(input !== undefined && { input }), ...(!ref && { abandoned: true as const }) };
    add(valueText(step), [step], member);
  }
  for (const { from: sender, to, event } of state.messages) {
    const from = sender.name;
    const steps = [{ deliver: event }, { lose: event }].map((fate) => ({ ...fate, from }));
    add(`from ${from}`, steps, to);
  }
  if (state.left.crashes > 0)
    for (const crash of new Set([...state.worlds.keys()].map(({ node }) => node))) add(`crash ${crash}`, [{ crash }]);
  for (const restart of state.down) add(`restart ${restart}`, [{ restart }]);
  for (const { name } of state.awaited.keys()) add(`overdue ${name}`, [{ overdue: name }]);
  for (const wait of app.time.waits ?? []) add(`wait ${wait}`, [{ wait }]);
  if (app.hooks.extend) add('further', app.hooks.extend(state, [...choices.values()].flat()));
  return choices;
}

function firstStepsOf(
  app: App,
  state: AppState,
  { member, ref, path, type }: AppState['due'][number],
): readonly AppStep[] {
  const world = state.worlds.get(member);
  const namesakes = world ? activeActorsOf(world).filter((each) => each.path === path) : [];
  const actor = namesakes.find((each) => each.ref === ref);
  if (!world || !actor) return [];
  app.assumptions.add('events', 'Events that come first in each run', type);
  const steps = sendStepsOf(member, eventsFor({ app, state, member, world, actor }, type, actor), actor.snapshot);
  return steps.map((step) => placeStep({ ...step, ...(path && { to: path }) }, member, namesakes.indexOf(actor)));
}

export const allChoices = (app: App, state: AppState): readonly AppStep[] =>
  [...appChoices(app, state).values()].flat();

/** Lists the events that the app ignores in a state. They change nothing, so only `step` properties need them. */
export function ignoredEvents(app: App, state: AppState): readonly AppStep[] {
  if (state.left.events <= 0 || !app.properties.some(({ kind }) => kind === 'step')) return [];
  return [...unhandledEvents(app, state, () => true)].map(([, step]) => step);
}

/** Lists the events from outside and from callbacks for which the receiver has no handler in its current state. */
function* unhandledEvents(
  app: App,
  state: AppState,
  isWanted: (actor: PureActorState) => boolean,
): Generator<readonly [AppMember, AppStep]> {
  for (const [member, world] of state.worlds) {
    const actors = activeActorsOf(world);
    if (state.down.includes(member.node) || !actors.some(isWanted)) continue;
    for (const actor of actors) {
      const nth = actors.filter(({ path }) => path === actor.path).indexOf(actor);
      const steps = unhandledStepsOf({ app, state, member, world, actor }).map((step) => placeStep(step, member, nth));
      for (const step of app.hooks.restrict?.(state, steps) ?? steps)
        if (!whyKeptBack(app, state, step)) yield [member, step];
    }
  }
}

export const placeStep = (step: AppStep, member: AppMember | undefined, nth: number): AppStep =>
  member?.name || nth > 0 ? { ...(member?.name && { on: member.name }), ...(nth > 0 && { nth }), ...step } : step;

/** Whether an event without a handler can cause a transition: an eventless one, or the parent's `onSnapshot`. */
const mayReact = ({ kind, snapshot, ref }: PureActorState): boolean =>
  kind === 'machine' && (ref.options.syncSnapshot === true || hasEventless(activeStates(snapshot)));

function causesTransition(app: App, state: AppState, member: AppMember, step: AppStep): boolean {
  const input = inputOfStep(app, state, step);
  const taken = input && unlessThrown(() => member.take(state.worlds.get(member), input));
  // The search reports an error when it takes the step.
  return input !== undefined && taken?.result.transitions.length !== 0;
}

/** Repeats a step for each result of the guards that the app provides later, and each sequence of random numbers. */
export function variantsOf(app: App, state: AppState, member: AppMember, step: AppStep): readonly AppStep[] {
  const { draws = 1 } = app.options;
  const world = state.worlds.get(member);
  const input = (member.hasGuardStubs || draws > 1) && inputOfStep(app, state, step);
  if (!world || !input) return [step];
  if (member.hasGuardStubs)
    app.assumptions.add('code', 'Guards that are missing, or that the cases name, may give either result.');
  return member.guardResults(world, input).flatMap((guards) => {
    const guarded = guards ? { ...step, guards } : step;
    const hasDraws = draws > 1 && member.draws(world, { ...input, guards });
    return hasDraws ? Array.from({ length: draws }, (_, draw) => ({ ...guarded, draw })) : guarded;
  });
}

const writtenTypesOf = memoizeWeak((logic: object) => [...new Set(eventTypesOf(asRecord(logic).config))]);

/** Whether a callback has access to `sendBack` or to other actors. */
function canSend(callback: () => unknown): boolean {
  const syntax = parseFunction(callback);
  const [first] = syntax?.params ?? [];
  if (first?.type !== 'ObjectPattern') return !syntax || first !== undefined;
  const getsSender = first.properties.some(
    (each) => each.type !== 'Property' || each.computed || propertyKeyName(each.key) === 'sendBack',
  );
  return getsSender || summaryOf(callback).sends.size > 0;
}

function stepsOfActor(at: ActorInState): readonly AppStep[] {
  const { app, state, member, world, actor } = at;
  const { kind, ref, path } = actor;
  if (kind === 'machine') return outsideEventsOf(at, typesTaken);
  if (kind === 'transition') return [];
  const ofSystem = stepsOfSystemActor(at);
  if (ofSystem) return ofSystem;
  const hasRelays = hasCases(member, actor, 'relay');
  if (!hasRelays) noteSender(app, member, actor, parentIn(world, ref));
  const relays = hasRelays ? stepsWithValues(at, 'relay') : inferredRelaysOf(at, typesTaken);
  for (const step of hasRelays ? relays : [])
    if ('relay' in step) app.noteSent(member, step.event.type, pathOf(parentOf(ref) ?? ref));
  const hasFailures = hasCases(member, actor, 'fail');
  // A callback fails only if its own code throws.
  if (kind === 'callback') {
    app.assumptions.add('code', 'A callback sends what its code can send, and fails only with "fail" cases.');
    const sends = [...relays, ...lostSendsOf(at, relays)];
    for (const step of sends)
      if ('relay' in step) app.assumptions.add('code', assumptionOf(member, actor, step.event.type));
    if (sends.length > 0 && app.properties.some((each) => each.kind === 'leadsTo' || each.kind === 'eventually'))
      assume(at, 'Callbacks that are taken to send their next event, even if their code can end without it');
    return hasFailures ? [...sends, ...stepsWithValues(at, 'fail')] : sends;
  }
  const isFaked = state.calls.some((call) => call.ref === ref);
  const mayFail = isFaked || hasFailures || canFail(actor, world);
  if (!mayFail) assume(at, 'Actors that do not fail without onError or "fail" cases');
  const failures = mayFail ? stepsWithValues(at, 'fail') : [];
  return [
    ...relays,
    ...(kind === 'observable' || (kind === 'other' && ref.options.syncSnapshot) ? stepsWithValues(at, 'next') : []),
    ...(isFaked ? [{ done: path }] : stepsWithValues(at, 'done')),
    ...(mayFail && !hasFailures ? withPlainRejection(failures, actor) : failures),
  ];
}

const assume = ({ app, actor }: ActorInState, title: string): void =>
  app.assumptions.add('code', title, titleOfActor(actor), actor.ref);

function unhandledStepsOf(at: ActorInState): readonly AppStep[] {
  if (at.actor.kind === 'machine')
    return outsideEventsOf(at, (states) => [
      ...typesUnhandled(states),
      ...eventlessTypesOf(at.actor.ref.logic as AnyStateMachine),
      ...declaredForEventless(at),
    ]);
  // `stepsOfActor` lists the cases in every state.
  return hasCases(at.member, at.actor, 'relay') ? [] : inferredRelaysOf(at, typesUnhandled);
}

/** An eventless guard that reads the type of the event can handle any declared one. */
function declaredForEventless({ member, actor }: ActorInState): readonly string[] {
  const { machine, payloads } = member;
  if (actor.path !== '' || eventlessReadersOf(machine).length === 0) return [];
  const declared = [...(payloads.options?.types?.events.keys() ?? []), ...Object.keys(schemasOf(machine).events ?? {})];
  return [...new Set(declared)].filter(
    (type) => !type.startsWith('xstate.') && !fits(eventDescriptorsOf(machine))(type),
  );
}

function outsideEventsOf(at: ActorInState, typesOf: typeof typesTaken): readonly AppStep[] {
  const { app, member, actor } = at;
  const { path, snapshot } = actor;
  // The runtime offers no way to reach a child.
  if (path !== '' && member.name !== '') return [];
  const isOutside = (type: string) => member.outside.offers(type, path);
  const events: EventObject[] = [];
  for (const descriptor of typesOf(activeStates(snapshot))) {
    if (descriptor.endsWith('*')) {
      const types =
        app.options.outside?.filter((type) => fitsDescriptor(type, descriptor)) ?? (path === '' ? [descriptor] : []);
      events.push(...types.flatMap((type) => eventsFor(at, type, actor)).filter(({ type }) => isOutside(type)));
    } else if (isOutside(descriptor)) events.push(...eventsFor(at, descriptor, actor));
  }
  const steps = sendStepsOf(member, events, snapshot);
  return path === '' ? steps : steps.map((step) => ({ ...step, to: path }));
}

function inferredRelaysOf(at: ActorInState, typesOf: typeof typesTaken): readonly AppStep[] {
  const types = new Set([...typesSentBack(at, typesOf), ...typesSentDirectly(at, typesOf)]);
  return [...types].flatMap((type) => relaysOfType(at, type));
}

const fits = (descriptors: readonly string[]) => (type: string) =>
  descriptors.some((each) => fitsDescriptor(type, each));

function typesSentDirectly({ app, member, world, actor }: ActorInState, typesOf: typeof typesTaken): readonly string[] {
  const parent = isSender(app, member, actor) && parentIn(world, actor.ref);
  if (!parent) return [];
  return typesOfSender(actor, parent)
    .filter(fits(typesOf(activeStates(parent.snapshot))))
    .filter((type) => !ordersOf(member, actor).has(type));
}

function typesSentBack(at: ActorInState, typesOf: typeof typesTaken): readonly string[] {
  const { state, member, world, actor } = at;
  const { ref, kind } = actor;
  if (systemActorKindOf(ref.logic)) return [];
  const parent =
    (kind === 'events' || (kind === 'callback' && canSend(asRecord(ref.logic).config as () => unknown))) &&
    parentIn(world, ref);
  if (!parent) return [];
  const accepted = typesOf(activeStates(parent.snapshot));
  const named = new Set([...writtenTypesOf(ref.logic), ...ordersOf(member, actor).keys()]);
  const written = [...named].filter(fits(eventDescriptorsOf(parent.ref.logic as never)));
  const isShown = written.length > 0 || ordersOf(member, actor).size > 0;
  if (!isShown) assume(at, 'Code that does not show its events may send any; give "relay" cases for');
  return isShown
    ? written.filter(fits(accepted)).filter((type) => canSendNow(state, member, actor, type))
    : accepted.filter((type) => !member.outside.isInternal(type, parent.path));
}

/** Lists the events that advance a callback although its parent has no handler for them now. */
const lostSendsOf = (at: ActorInState, handled: readonly AppStep[]): readonly AppStep[] =>
  [...ordersOf(at.member, at.actor).keys()]
    .filter((type) => !handled.some((step) => 'relay' in step && step.event.type === type))
    .filter((type) => advancesCallback(at.state, at.member, at.actor, type))
    .flatMap((type) => relaysOfType(at, type).slice(0, 1));

function relaysOfType(at: ActorInState, type: string): readonly AppStep[] {
  const { app, member, world, actor } = at;
  const parent = parentIn(world, actor.ref);
  const isDirect = isSender(app, member, actor) && !ordersOf(member, actor).has(type);
  const withFields = isDirect ? withFieldsOfSender : withLiteralFields;
  const events = parent ? withFields(member, actor, eventsFor(at, type, parent)) : [];
  return events.map((event) => ({ relay: actor.path, event }));
}

export function eventsFor({ app, member, world }: ActorInState, type: string, receiver: PureActorState) {
  const { path, kind, src, input, snapshot } = receiver;
  return member.payloads.events(type, world, app.maxValues, { path, kind, src, input, context: snapshot.context });
}

const stepsWithValues = ({ app, member, world, actor }: ActorInState, kind: 'done' | 'fail' | 'relay' | 'next') =>
  member.payloads
    .values(kind, actor, world, app.maxValues)
    .map((value): AppStep => stimulusOf(kind, actor.path, value));
