import { canonical, fitsDescriptor } from '@synod/protocol/internal';
import { activeStates, type PureActorState, parentOf, pathOf } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import { parseFunction } from '../code/source.ts';
import { stimulusOf } from '../explore/stimuli.ts';
import { canReachActor } from '../influence/actions.ts';
import { eventTypesOf } from '../payloads/sent-events.ts';
import type { AppStep } from '../steps/app-step.ts';
import { sendStepsOf } from '../steps/step.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { withActorPaths } from '../values/refs.ts';
import { unlessThrown } from '../values/unless-thrown.ts';
import { typesTaken } from '../world/subject.ts';
import { eventDescriptorsOf, hasEventless, typesUnhandled } from '../world/unhandled.ts';
import type { LazySubjectState } from '../world/world.ts';
import { type App, DEFAULT_VALUES } from './app.ts';
import { advancesCallback, assumptionOf, canSendNow, hasCases, ordersOf, withLiteralFields } from './callbacks.ts';
import { canFail } from './failing-actors.ts';
import { type AppMember, activeActorsOf } from './member.ts';
import type { AppState } from './state.ts';
import { titleOfActor } from './step-payload.ts';
import { planStep } from './transition.ts';

/** Lists the steps to try in a state, grouped by the event type, actor, timer or message that they belong to. */
export function appChoices(app: App, state: AppState): ReadonlyMap<string, readonly AppStep[]> {
  app.coverage.visit(state);
  const choices = new Map<string, readonly AppStep[]>();
  const add = (name: string, steps: readonly AppStep[], member?: AppMember): void => {
    let nth = 0;
    while (choices.has(`${member?.name} ${name} ${nth}`)) nth++;
    let placed = member?.name || nth > 0 ? steps.map((step) => placeStep(step, member, nth)) : steps;
    if (member?.hasGuardStubs) placed = placed.flatMap((step) => withGuards(app, state, member, step));
    if (member && app.options.draws) placed = placed.flatMap((step) => withDraws(app, state, member, step));
    if (member && app.restrict) placed = app.restrict(state, placed);
    choices.set(`${member?.name} ${name} ${nth}`, placed);
  };
  for (const [member, world] of state.worlds) {
    const actors = new ActorChoices(app, state, member, world);
    if (!state.down.includes(member.node))
      for (const actor of activeActorsOf(world)) add(`actor ${actor.path}`, actors.of(actor), member);
    for (const { event, source } of world.open.timers) {
      const of = pathOf(source);
      add(`timer ${of} ${event.type}`, [{ fire: event.type, ...(of && { of }) }], member);
    }
  }
  for (const [member, step] of unhandledEvents(app, state, mayReact)) {
    const name = `${member.name} unhandled`;
    const steps = withGuards(app, state, member, step)
      .flatMap((each) => withDraws(app, state, member, each))
      .filter((each) => causesTransition(app, state, member, each));
    if (steps.length > 0) choices.set(name, [...(choices.get(name) ?? []), ...steps]);
  }
  for (const { member, path, ref, ...call } of state.calls.filter(({ outcome }) => !outcome)) {
    const input = withActorPaths(call.input);
    const step = { effect: path, ...(input !== undefined && { input }), ...(!ref && { abandoned: true as const }) };
    add(canonical(step), [step], member);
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
  for (const wait of app.options.waits ?? []) add(`wait ${wait}`, [{ wait }]);
  return choices;
}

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
    const choices = new ActorChoices(app, state, member, world);
    for (const actor of actors) {
      const nth = actors.filter(({ path }) => path === actor.path).indexOf(actor);
      const steps = choices.unhandled(actor).map((step) => placeStep(step, member, nth));
      for (const step of app.restrict?.(state, steps) ?? steps) yield [member, step];
    }
  }
}

const placeStep = (step: AppStep, member: AppMember | undefined, nth: number): AppStep => ({
  ...(member?.name && { on: member.name }),
  ...(nth > 0 && { nth }),
  ...step,
});

/** Whether an event without a handler can cause a transition: an eventless one, or the parent's `onSnapshot`. */
const mayReact = ({ kind, snapshot, ref }: PureActorState): boolean =>
  kind === 'machine' && (ref.options.syncSnapshot === true || hasEventless(activeStates(snapshot)));

function causesTransition(app: App, state: AppState, member: AppMember, step: AppStep): boolean {
  const input = planStep(app, state, step)?.input;
  if (!input) return false;
  const taken = unlessThrown(() => member.take(state.worlds.get(member), { ...input, atMs: state.zone.nowMs }));
  // The search reports an error when it takes the step.
  return !taken || taken.result.transitions.length > 0;
}

function withGuards(app: App, state: AppState, member: AppMember, step: AppStep): readonly AppStep[] {
  const world = state.worlds.get(member);
  const input = member.hasGuardStubs && planStep(app, state, step)?.input;
  if (!world || !input) return [step];
  app.assumptions.add('code', 'Named guards that are missing or constant may give either result.');
  return member
    .guardResults(world, { ...input, atMs: state.zone.nowMs })
    .map((guards) => (guards ? { ...step, guards } : step));
}

function withDraws(app: App, state: AppState, member: AppMember, step: AppStep): readonly AppStep[] {
  const { draws = 1 } = app.options;
  const world = state.worlds.get(member);
  const input = draws > 1 && planStep(app, state, step)?.input;
  if (!world || !input || !member.draws(world, { ...input, atMs: state.zone.nowMs })) return [step];
  return Array.from({ length: draws }, (_, draw) => ({ ...step, draw }));
}

const writtenTypesOf = memoizeWeak((logic: object) => [...new Set(eventTypesOf(Object(logic).config))]);

/** Whether a callback has access to `sendBack` or to other actors. */
function canSend(callback: () => unknown): boolean {
  const syntax = parseFunction(callback);
  const [first] = syntax?.params ?? [];
  return (
    !syntax ||
    (first !== undefined && (first.type !== 'ObjectPattern' || /\bsend(Back)?\b|\.\.\./.test(String(callback))))
  );
}

/** Lists what can happen to the actors of one machine. */
class ActorChoices {
  readonly #app: App;
  readonly #state: AppState;
  readonly #member: AppMember;
  readonly #world: LazySubjectState;
  readonly #limit: number;

  constructor(app: App, state: AppState, member: AppMember, world: LazySubjectState) {
    this.#app = app;
    this.#state = state;
    this.#member = member;
    this.#world = world;
    this.#limit = app.options.maxValues ?? DEFAULT_VALUES;
  }

  of(actor: PureActorState): readonly AppStep[] {
    const { kind, ref, path } = actor;
    if (kind === 'machine') return this.#outsideEvents(actor);
    if (kind === 'transition') return [];
    const code = Object(ref.logic).config;
    const args = [{ input: ref.options.input, self: ref, system: ref.system }];
    if (typeof code === 'function' && !hasCases(this.#member, actor, 'relay') && canReachActor(code, args))
      this.#app.gaps.add(
        `The code of ${titleOfActor(actor)} can send to an actor, and is not run; give the events for its parent as "relay" cases, or [] if it sends none.`,
      );
    const relays = kind === 'promise' || kind === 'observable' ? this.#given(actor, 'relay') : this.#relays(actor);
    // A callback fails only if its own code throws.
    if (kind === 'callback') {
      this.#app.assumptions.add('code', 'A callback sends what its code can send, and fails only with "fail" cases.');
      const sends = [...relays, ...this.#lostSends(actor, relays)];
      for (const step of sends)
        if ('relay' in step) this.#app.assumptions.add('code', assumptionOf(this.#member, actor, step.event.type));
      return [...sends, ...this.#given(actor, 'fail')];
    }
    const isFaked = this.#state.calls.some((call) => call.ref === ref);
    return [
      ...relays,
      ...(kind === 'observable' || (kind === 'other' && ref.options.syncSnapshot) ? this.#values(actor, 'next') : []),
      ...(isFaked ? [{ done: path }] : this.#values(actor, 'done')),
      ...(isFaked || this.#mayFail(actor) ? this.#values(actor, 'fail') : []),
    ];
  }

  #mayFail(actor: PureActorState): boolean {
    if (hasCases(this.#member, actor, 'fail') || canFail(actor, this.#world)) return true;
    this.#assume('Actors that do not fail without onError or "fail" cases', actor);
    return false;
  }

  #assume(title: string, actor: PureActorState): void {
    this.#app.assumptions.add('code', title, titleOfActor(actor), actor.ref);
  }

  unhandled(actor: PureActorState): readonly AppStep[] {
    if (actor.kind === 'machine') return this.#outsideEvents(actor, typesUnhandled);
    // `of` lists the cases in every state.
    const isInferred = ['callback', 'events'].includes(actor.kind) && !hasCases(this.#member, actor, 'relay');
    return isInferred ? this.#relays(actor, typesUnhandled) : [];
  }

  #outsideEvents(actor: PureActorState, typesOf = typesTaken): readonly AppStep[] {
    const { path } = actor;
    const { outside } = this.#app.options;
    // The runtime offers no way to reach a child.
    if (path !== '' && this.#member.name !== '') return [];
    const isOutside = (type: string) => this.#member.outside.offers(type, path);
    const events: EventObject[] = [];
    const add = (event: EventObject) => events.push(event);
    for (const descriptor of typesOf(activeStates(actor.snapshot))) {
      if (descriptor.endsWith('*')) {
        const types = outside?.filter((type) => fitsDescriptor(type, descriptor)) ?? (path === '' ? [descriptor] : []);
        for (const event of types.flatMap((type) => this.#events(type, actor))) if (isOutside(event.type)) add(event);
      } else if (isOutside(descriptor)) this.#events(descriptor, actor).forEach(add);
    }
    const steps = sendStepsOf(this.#member, events, actor.snapshot);
    return path === '' ? steps : steps.map((step) => ({ ...step, to: path }));
  }

  #relays(actor: PureActorState, typesOf = typesTaken): readonly AppStep[] {
    const { ref, kind, path } = actor;
    const parent = this.#world.open.actors.get(parentOf(ref) as typeof ref);
    if (hasCases(this.#member, actor, 'relay')) return this.#given(actor, 'relay');
    if (!parent || kind === 'other' || (kind === 'callback' && !canSend(Object(ref.logic).config))) return [];
    const accepted = typesOf(activeStates(parent.snapshot));
    const fits = (descriptors: readonly string[]) => (type: string) =>
      descriptors.some((each) => fitsDescriptor(type, each));
    const named = new Set([...writtenTypesOf(ref.logic), ...ordersOf(this.#member, actor).keys()]);
    const written = [...named].filter(fits(eventDescriptorsOf(parent.ref.logic as never)));
    const isShown = written.length > 0 || ordersOf(this.#member, actor).size > 0;
    if (!isShown) this.#assume('Code that does not show its events may send any; give "relay" cases for', actor);
    const types = isShown
      ? written.filter(fits(accepted)).filter((type) => canSendNow(this.#state, this.#member, actor, type))
      : accepted.filter((type) => !this.#member.outside.isInternal(type, parent.path));
    return types
      .flatMap((type) => withLiteralFields(this.#member, actor, this.#events(type, parent)))
      .map((event) => ({ relay: path, event }));
  }

  /** Lists the events that advance a callback although its parent has no handler for them now. */
  #lostSends(actor: PureActorState, handled: readonly AppStep[]): readonly AppStep[] {
    const parent = this.#world.open.actors.get(parentOf(actor.ref) as typeof actor.ref);
    return [...ordersOf(this.#member, actor).keys()]
      .filter((type) => !handled.some((step) => 'relay' in step && step.event.type === type))
      .filter((type) => advancesCallback(this.#state, this.#member, actor, type))
      .flatMap((type) => (parent ? withLiteralFields(this.#member, actor, this.#events(type, parent)).slice(0, 1) : []))
      .map((event) => ({ relay: actor.path, event }));
  }

  #events(type: string, { path, kind, src, input, snapshot }: PureActorState) {
    return this.#member.payloads.events(type, this.#world, this.#limit, {
      path,
      kind,
      src,
      input,
      context: snapshot.context,
    });
  }

  #given(actor: PureActorState, kind: 'relay' | 'fail'): readonly AppStep[] {
    const steps = hasCases(this.#member, actor, kind) ? this.#values(actor, kind) : [];
    for (const step of steps)
      if ('relay' in step) this.#app.noteSent(this.#member, step.event.type, pathOf(parentOf(actor.ref) ?? actor.ref));
    return steps;
  }

  #values(actor: PureActorState, kind: 'done' | 'fail' | 'relay' | 'next'): readonly AppStep[] {
    return this.#member.payloads
      .values(kind, actor, this.#world, this.#limit)
      .map((value) => stimulusOf(kind, actor.path, value));
  }
}
