import { missingGlobalAdvice } from '@synod/files/internal/modules';
import { isSynodError, SynodError } from '@synod/protocol';
import { pathOf, VirtualEnvironment } from '@synod/statechart/internal';
import { type AppStep, isEventStep } from '../../steps/app-step.ts';
import type { Stimulus } from '../../steps/test-case.ts';
import { valueText } from '../../values/cycles.ts';
import { withActorPaths } from '../../values/refs.ts';
import { canStillArrive, isStepOf, newDueEvents } from '../../world/first-events.ts';
import { CLIENT } from '../../world/place.ts';
import { toPureStepInput } from '../../world/subject.ts';
import { addWork, WORK } from '../../world/work.ts';
import type { App } from '../model/app.ts';
import { type AppMember, activeActorsOf, type MemberInput } from '../model/member.ts';
import {
  type AppState,
  type AppTransition,
  awaitsEffect,
  expiredTimersOf,
  type FakeCall,
  type FakeOutcome,
} from '../model/state.ts';
import { type Deadline, effectiveDelay, type StepTiming, TimeZone } from '../model/zone.ts';
import { advancesCallback, sendsAfter } from './callbacks.ts';
import { AppDraft } from './draft.ts';
import { runFake } from './fakes.ts';
import { whyKeptBack } from './only-after.ts';
import { judgeStep } from './properties.ts';

const NO_PAST = { timers: 0, pauses: 0, draws: 0 };

/** How to take a step in one state. */
interface StepPlan {
  /** The step with the message that is in flight. A shrunk or saved run may name another. */
  readonly step?: AppStep;
  readonly timing?: StepTiming;
  readonly input?: Omit<MemberInput, 'atMs'>;
  apply?(draft: AppDraft): void;
}

export function startApp(app: App, input: unknown): AppTransition {
  const empty = { worlds: new Map(), calls: [], sends: [], messages: [], down: [], expired: [], awaited: new Map() };
  const state = {
    ...empty,
    due: [],
    released: [],
    zone: TimeZone.initial,
    input,
    shared: app.options.shared,
    left: app.limits,
    run: { parent: undefined, step: undefined },
    past: NO_PAST,
  };
  const draft = new AppDraft(app, state);
  try {
    for (const member of app.inputs.keys()) draft.start(member);
  } catch (error) {
    if (!isSynodError(error) || !missingGlobalAdvice(error)) throw error;
    throw new SynodError(error.code, `${error.message} Define the global with --dom or --setup.`, {
      cause: error.cause,
    });
  }
  return finish(app, state, draft, undefined, {});
}

/** Starts the app with each input. */
export const startsOf = (app: App): readonly AppTransition[] =>
  (app.inputs.get(app.main) ?? []).map((input) => startApp(app, input));

/** Takes a step. Returns undefined if it is not possible in this state. */
export function takeAppStep(app: App, state: AppState, step: AppStep): AppTransition | undefined {
  const parts = state.worlds.size + state.messages.length + state.calls.length;
  addWork(WORK.actor * parts + WORK.timerPair * state.zone.deadlines.length ** 2);
  const plan = planStep(app, state, step);
  const timing = { atMs: step.atMs, ...plan?.timing };
  const zone = plan && state.zone.advance(timing);
  if (!plan || !zone) return undefined;
  const draft = new AppDraft(app, state, zone);
  if (isEventStep(step)) draft.spend('events');
  plan.apply?.(draft);
  if (app.time.pinsReadings && VirtualEnvironment.clockReads > draft.clockReads)
    draft.state.zone = draft.state.zone.atEarliest();
  return finish(app, state, draft, plan.step ?? step, timing);
}

function finish(
  app: App,
  before: AppState,
  draft: AppDraft,
  step: AppStep | undefined,
  timing: StepTiming,
): AppTransition {
  const { state, members, isFatal } = draft;
  const violations = draft.violations.filter(({ kind }) => !app.options.ignore?.includes(kind as 'error'));
  if (!isFatal) {
    state.due = dueAfter(app, before, state);
    // First events do not count towards the limit.
    const added = state.due.length - before.due.slice(1).length;
    if (added !== 0) state.left = { ...state.left, events: state.left.events + added };
    const judged = judgeStep(app, before, state, step);
    violations.push(...judged.violations);
    state.awaited = judged.awaited;
    if (state.sends.length > 0) state.sends = sendsAfter(state, members);
    if (state.expired.length > 0)
      state.expired = [...state.worlds.keys()].flatMap((member) => expiredTimersOf(state, member));
    state.zone = state.zone.with(deadlinesOf(state, app.options.lateMs));
  }
  const readsClock = VirtualEnvironment.clockReads > draft.clockReads;
  const draws = members.some(({ member, world }) => world?.open.drawn !== (before.worlds.get(member)?.open.drawn ?? 0));
  const fires = timing.fires !== undefined;
  const pauses = timing.afterMs !== undefined;
  if (fires || pauses || draws)
    state.past = {
      timers: before.past.timers + Number(fires),
      pauses: before.past.pauses + Number(pauses),
      draws: before.past.draws + Number(draws),
    };
  app.coverage.add(before, members, step !== undefined, readsClock);
  app.relevance.noteStep(members, readsClock, draws);
  if (step) state.run = { parent: before.run, step };
  if (!isFatal && !app.options.ignore?.includes('stuck')) app.coverage.waiting.add(state, app);
  const taken = { step, timing, state, members, violations, isFatal };
  if (!app.options.ignore?.includes('error')) app.coverage.missingReads.add(taken);
  app.hooks.onStep?.(before, taken);
  return taken;
}

/** A machine that only a message creates gets no first events. */
function dueAfter(app: App, before: AppState, { worlds, down }: AppState): AppState['due'] {
  const due = before.due.slice(1);
  for (const member of app.inputs.keys()) {
    const firstEvents = member.payloads.options?.firstEvents;
    const world = firstEvents && worlds.get(member);
    if (!world || down.includes(member.node)) continue;
    const added = newDueEvents(firstEvents, before.worlds.get(member)?.open, world.open);
    for (const each of added) due.push({ ...each, member });
  }
  return due.filter((each) => canStillArrive(each, worlds.get(each.member)?.open));
}

function deadlinesOf({ worlds, awaited, down, expired }: AppState, lateMs = 0): readonly Deadline[] {
  const deadlines: Deadline[] = [];
  for (const [{ name, node, isDurable }, { open, status }] of worlds) {
    const isDown = down.includes(node);
    if (status !== 'active' || (isDown && !isDurable)) continue;
    // No time passes in the pure machine, so `dueMs` is still the whole delay.
    for (const { token, dueMs } of open.timers)
      if (!expired.includes(token)) deadlines.push({ token, delayMs: effectiveDelay(dueMs), owner: name, lateMs });
      else if (!isDown) deadlines.push({ token, delayMs: 0, lateMs });
  }
  for (const property of awaited.keys())
    if (property.kind === 'leadsTo' && Number.isFinite(Number(property.withinMs ?? Infinity)))
      deadlines.push({ token: property, delayMs: Math.floor(property.withinMs as number) + 1 });
  return deadlines;
}

/** Returns what a step gives to its machine, without letting time pass. */
export function inputOfStep(app: App, state: AppState, step: AppStep): MemberInput | undefined {
  const input = planStep(app, state, step)?.input;
  return input && { atMs: state.zone.nowMs, ...input };
}

/** Finds the actor, timer, call or message that a step names. Returns undefined if there is none. */
function planStep(app: App, state: AppState, step: AppStep): StepPlan | undefined {
  const [due] = state.due;
  const receiver = ('on' in step ? step.on : undefined) ?? app.main.name;
  if (due && !(isStepOf(due, step) && receiver === due.member.name)) return undefined;
  if (whyKeptBack(app, state, step)) return undefined;
  if ('wait' in step) return { timing: { afterMs: step.wait } };
  if ('overdue' in step) {
    const fires = state.zone.indexOf(app.properties.find(({ name }) => name === step.overdue));
    return fires < 0 ? undefined : { timing: { fires } };
  }
  if ('crash' in step)
    return state.left.crashes > 0 && !state.down.includes(step.crash)
      ? { apply: (draft) => draft.crash(step.crash) }
      : undefined;
  if ('restart' in step)
    return state.down.includes(step.restart) ? { apply: (draft) => draft.restartNode(step.restart) } : undefined;
  const member = app.members.get(receiver);
  if (!member) return undefined;
  if ('from' in step) return planMessage(app, state, member, step);
  if ('fire' in step) return planTimer(state, member, step);
  if (!('effect' in step)) return planMachineStep(state, member, step);
  const calls = state.calls.filter(
    (call) =>
      call.member === member && call.path === step.effect && awaitsEffect(call) && !call.ref === !!step.abandoned,
  );
  // The input may have changed since the run was saved.
  const call =
    calls.filter(({ input }) => valueText(withActorPaths(input)) === valueText(step.input))[step.nth ?? 0] ?? calls[0];
  return call && { apply: (draft) => draft.perform(call) };
}

function planMessage(
  app: App,
  state: AppState,
  to: AppMember,
  step: Extract<AppStep, { from: string }>,
): StepPlan | undefined {
  const { nth = 0, guards, draw } = step;
  const message = state.messages.filter((each) => each.to === to && each.from.name === step.from)[nth];
  if (!message) return undefined;
  const isReliable = to.isEntity || message.from.node === to.node;
  if ('deliver' in step) {
    if (state.down.includes(to.node) || (nth > 0 && (isReliable || !app.options.reorder))) return undefined;
    const input = { action: { kind: 'send', event: message.event }, guards, draw, sender: step.from } as const;
    return { step: { ...step, deliver: message.event }, input, apply: (draft) => draft.deliver(message, input) };
  }
  if (isReliable || (!message.isAtRisk && state.left.drops <= 0)) return undefined;
  return { step: { ...step, lose: message.event }, apply: (draft) => draft.lose(message) };
}

function planTimer(state: AppState, member: AppMember, step: Extract<AppStep, { fire: string }>): StepPlan | undefined {
  const { fire, of = '', nth = 0, guards, draw } = step;
  const timers = state.worlds.get(member)?.open.timers ?? [];
  const timer = timers.filter(({ event, source }) => event.type === fire && pathOf(source) === of)[nth];
  const timing = { fires: state.zone.indexOf(timer?.token) };
  if (!timer || timing.fires < 0) return undefined;
  if (state.down.includes(member.node)) {
    const apply = (draft: AppDraft) => {
      draft.state.expired = [...state.expired, timer.token];
    };
    return { timing, apply };
  }
  const [next = timer.token] = expiredTimersOf(state, member);
  const input = { action: { kind: 'fire', index: timers.indexOf(timer) }, guards, draw } as const;
  return next === timer.token ? { input, timing, apply: (draft) => draft.run(member, input) } : undefined;
}

function planMachineStep(state: AppState, member: AppMember, step: Extract<AppStep, Stimulus>): StepPlan | undefined {
  const { nth = 0, guards, draw } = step;
  const world = state.worlds.get(member);
  if (world?.status !== 'active' || state.down.includes(member.node)) return undefined;
  const action = toPureStepInput(step);
  const path = ('path' in action && action.path) || '';
  const actor = activeActorsOf(world).filter((each) => each.path === path)[nth];
  if (!actor) return undefined;
  const call = 'done' in step && state.calls.find(({ ref }) => ref === actor.ref);
  if (call) return planResult(state, call, step);
  const input = { action: { nth, ...action }, guards, draw, sender: ('send' in step && step.sender) || CLIENT };
  const apply = (draft: AppDraft) => {
    if ('relay' in step && advancesCallback(state, member, actor, step.event.type))
      draft.state.sends = [...state.sends, { member, ref: actor.ref, type: step.event.type }];
    draft.run(member, input);
  };
  return { input, apply };
}

/** Gives a machine the result of a fake. */
function planResult(state: AppState, call: FakeCall, { nth = 0, guards, draw }: AppStep): StepPlan | undefined {
  if (awaitsEffect(call)) return undefined;
  const { member, path } = call;
  const inputOf = (outcome: FakeOutcome): Omit<MemberInput, 'atMs'> => ({
    action: 'error' in outcome ? { nth, kind: 'fail', path, ...outcome } : { nth, kind: 'done', path, ...outcome },
    guards,
    draw,
    sender: CLIENT,
  });
  const input = inputOf(call.outcome ?? runFake(call, state).outcome);
  return { input, apply: (draft) => (call.outcome ? draft.run(member, input) : draft.commit(call, inputOf)) };
}
