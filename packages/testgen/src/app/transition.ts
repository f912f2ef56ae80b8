import { canonical } from '@synod/protocol';
import { pathOf, VirtualEnvironment } from '@synod/statechart';
import { withActorPaths } from '../play/refs.ts';
import type { Stimulus } from '../test-case.ts';
import { toPureStepInput } from '../world/subject.ts';
import type { App } from './app.ts';
import { AppDraft } from './draft.ts';
import { type AppMember, activeActorsOf, type MemberInput } from './member.ts';
import { judgeStep } from './properties.ts';
import type { AppState, AppTransition } from './state.ts';
import { type AppStep, isEventStep } from './step.ts';
import { type Deadline, effectiveDelay, type StepTiming, TimeZone } from './zone.ts';

/** The sender of outside events in a deployed app. */
const CLIENT = 'client@outside';

/** How to take a step in one state. */
interface StepPlan {
  readonly timing?: StepTiming;
  readonly input?: Omit<MemberInput, 'atMs'>;
  apply(draft: AppDraft): void;
}

export function startApp(app: App, input: unknown): AppTransition {
  const empty = { worlds: new Map(), calls: [], messages: [], awaited: new Map(), zone: TimeZone.initial };
  const state = { ...empty, input, shared: app.options.shared, left: app.limits };
  const draft = new AppDraft(app, state);
  for (const member of app.inputs.keys()) draft.start(member);
  return finish(app, state, draft, undefined, {});
}

/** Takes a step. Returns undefined if it is not possible in this state. */
export function takeAppStep(app: App, state: AppState, step: AppStep): AppTransition | undefined {
  const plan = planStep(app, state, step);
  const timing = { ...plan?.timing, atMs: step.atMs };
  const zone = plan && state.zone.advance(timing);
  if (!plan || !zone) return undefined;
  const draft = new AppDraft(app, { ...state, zone });
  if (isEventStep(step)) draft.spend('events');
  plan.apply(draft);
  return finish(app, state, draft, step, timing);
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
    const judged = judgeStep(app, before, state, step);
    violations.push(...judged.violations);
    state.awaited = judged.awaited;
    state.zone = state.zone.with(deadlinesOf(state));
  }
  app.coverage.add(members, step !== undefined, VirtualEnvironment.clockReads > draft.clockReads);
  return { step, timing, state, members, violations, isFatal };
}

function deadlinesOf({ worlds, awaited }: AppState): readonly Deadline[] {
  const deadlines: Deadline[] = [];
  // No time passes in the pure machine, so `dueMs` is still the whole delay.
  for (const [{ name }, { open, status }] of worlds)
    for (const { token, dueMs } of status === 'active' ? open.timers : [])
      deadlines.push({ token, delayMs: effectiveDelay(dueMs), owner: name });
  for (const property of awaited.keys())
    if (property.kind === 'leadsTo' && Number.isFinite(property.withinMs))
      deadlines.push({ token: property, delayMs: Math.floor(property.withinMs as number) + 1 });
  return deadlines;
}

/** Finds the actor, timer, call or message that a step names. Returns undefined if there is none. */
export function planStep(app: App, state: AppState, step: AppStep): StepPlan | undefined {
  if ('wait' in step) return { timing: { afterMs: step.wait }, apply: () => {} };
  if ('overdue' in step) {
    const fires = state.zone.indexOf(app.properties.find(({ name }) => name === step.overdue));
    return fires < 0 ? undefined : { timing: { fires }, apply: () => {} };
  }
  if ('crash' in step) {
    const apply = (draft: AppDraft) => {
      draft.spend('crashes');
      draft.crash(step.crash);
    };
    return state.left.crashes > 0 ? { apply } : undefined;
  }
  const member = app.members.get(step.on ?? app.main.name);
  if (!member) return undefined;
  if ('from' in step) return planMessage(app, state, member, step);
  if (!('effect' in step)) return planMachineStep(state, member, step);
  const calls = state.calls.filter(
    (call) => call.member === member && call.path === step.effect && !call.outcome && !call.ref === !!step.abandoned,
  );
  // The input may have changed since the run was saved.
  const call =
    calls.filter(({ input }) => canonical(withActorPaths(input)) === canonical(step.input))[step.nth ?? 0] ?? calls[0];
  return call && { apply: (draft) => draft.perform(call) };
}

function planMessage(
  app: App,
  state: AppState,
  to: AppMember,
  step: Extract<AppStep, { from: string }>,
): StepPlan | undefined {
  const { nth = 0, guards } = step;
  const message = state.messages.filter((each) => each.to === to && each.from.name === step.from)[nth];
  if (!message) return undefined;
  const isReliable = to.isEntity || message.from.node === to.node;
  if (nth > 0 && (isReliable || !app.options.reorder)) return undefined;
  if ('deliver' in step) {
    const input = {
      action: { kind: 'send', event: message.event },
      guards,
      sender: step.from,
    } as const;
    return { input, apply: (draft) => draft.deliver(message, input) };
  }
  if (isReliable || (!message.isAtRisk && state.left.drops <= 0)) return undefined;
  return {
    apply: (draft) => {
      if (!message.isAtRisk) draft.spend('drops');
      draft.remove(message);
    },
  };
}

function planMachineStep(
  state: AppState,
  member: AppMember,
  step: Extract<AppStep, Stimulus | { fire: string }>,
): StepPlan | undefined {
  const { nth = 0, guards } = step;
  const world = state.worlds.get(member);
  if (world?.status !== 'active') return undefined;
  if ('fire' in step) {
    const { timers } = world.open;
    const timer = timers.filter(({ event, source }) => event.type === step.fire && pathOf(source) === (step.of ?? ''))[
      nth
    ];
    if (!timer) return undefined;
    const input = { action: { kind: 'fire', index: timers.indexOf(timer) }, guards } as const;
    return { input, timing: { fires: state.zone.indexOf(timer.token) }, apply: (draft) => draft.run(member, input) };
  }
  let action = toPureStepInput(step);
  const path = ('path' in action && action.path) || '';
  const actor = activeActorsOf(world).filter((each) => each.path === path)[nth];
  if (!actor) return undefined;
  const call = 'done' in step || 'fail' in step ? state.calls.find(({ ref }) => ref === actor.ref) : undefined;
  if (call && 'done' in step) {
    if (!call.outcome) return undefined;
    action =
      'error' in call.outcome ? { kind: 'fail', path, ...call.outcome } : { kind: 'done', path, ...call.outcome };
  }
  const input = { action: { ...action, nth }, guards, sender: CLIENT };
  return {
    input,
    apply: (draft) => {
      if (call) draft.state.calls = state.calls.filter((each) => each !== call);
      draft.run(member, input);
    },
  };
}
