import { activeStates } from '@synod/statechart/internal';
import type { RunEnd } from '../../properties/explain.ts';
import { type Judgement, judgeProperties } from '../../properties/monitor.ts';
import { MachineView } from '../../properties/view.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { stimulusForProperties } from '../../steps/step.ts';
import type { Stimulus } from '../../steps/test-case.ts';
import { hasEventless, typesUnhandled } from '../../world/unhandled.ts';
import type { LazySubjectState } from '../../world/world.ts';
import type { App } from '../model/app.ts';
import { type AppMember, activeActorsOf } from '../model/member.ts';
import type { AppSnapshot } from '../model/options.ts';
import type { AppState, AppTransition } from '../model/state.ts';

/** The view of one machine, with the rest of its app. */
class AppView extends MachineView implements AppSnapshot {
  readonly shared: unknown;
  readonly #app: App;
  readonly #state: AppState;

  constructor(app: App, state: AppState, member?: AppMember) {
    // A property may put one question to all of `machines`, so each of them accepts the state names of the others.
    super(
      state.worlds.get(member ?? app.main) as LazySubjectState,
      state.zone.nowMs,
      member ? app.roots : [app.main.machine],
    );
    this.#app = app;
    this.#state = state;
    this.shared = state.shared;
  }

  get machines(): AppSnapshot['machines'] {
    return Object.fromEntries(
      [...this.#state.worlds.keys()].map((member) => [member.name, new AppView(this.#app, this.#state, member)]),
    );
  }
}

/** Converts a step for `step` properties. A step that a single machine cannot have appears as elapsed time. */
function stimulusOfAppStep(step: AppStep, wait: number): Stimulus {
  if ('deliver' in step) return { send: step.deliver };
  return 'send' in step || 'done' in step || 'fail' in step || 'relay' in step || 'next' in step
    ? stimulusForProperties(step)
    : { wait };
}

/** Returns the end of a run as its properties see it. */
export function runEndOf(app: App, { state, step }: Pick<AppTransition, 'state' | 'step'>, before = state): RunEnd {
  const stimulus = step && stimulusOfAppStep(step, state.zone.nowMs - before.zone.nowMs);
  return { after: new AppView(app, state), step: stimulus && { before: new AppView(app, before), stimulus } };
}

/** Whether a step sends an event that its receiver ignores. Shrinking can leave such a step in a run. */
function isIgnoredEvent(app: App, { worlds }: AppState, step: AppStep | undefined): boolean {
  if (!step || !('send' in step)) return false;
  const world = worlds.get(app.members.get(step.on ?? '') ?? app.main);
  const actor = world && activeActorsOf(world).filter(({ path }) => path === (step.to ?? ''))[step.nth ?? 0];
  if (actor?.kind !== 'machine' || actor.ref.options.syncSnapshot) return false;
  const states = activeStates(actor.snapshot);
  return !hasEventless(states) && typesUnhandled(states).includes(step.send.type);
}

/** Evaluates the properties after a step, or at the start. */
export function judgeStep(app: App, before: AppState, after: AppState, step: AppStep | undefined): Judgement {
  if (app.properties.length === 0) return { awaited: before.awaited, violations: [] };
  const overdue = step && 'overdue' in step ? step.overdue : undefined;
  const properties = overdue ? app.properties.filter(({ kind }) => kind !== 'step') : app.properties;
  // The pauses that the check adds by itself do not count towards `withinSteps`.
  const isOwnPause = step !== undefined && 'wait' in step && !app.options.waits;
  const end = runEndOf(app, { state: after, step }, before);
  app.coverage.ruleFields.see(properties, end.after);
  return judgeProperties(properties, end, {
    awaited: before.awaited,
    isIdle: overdue !== undefined || isOwnPause || (before.awaited.size > 0 && isIgnoredEvent(app, before, step)),
    isOverdue: ({ name }) => name === overdue,
    onSatisfied: (property) => app.coverage.used.add(property),
  });
}
