import { snapshotOf, VirtualEnvironment } from '@synod/statechart/internal';
import type { RunEnd } from '../property/explain.ts';
import { evaluateProperty } from '../property/monitor.ts';
import type { MachineViolation } from '../property/property.ts';
import type { Stimulus } from '../test-case.ts';
import type { LazySubjectState } from '../world/world.ts';
import type { App } from './app.ts';
import type { AppProperty, AppSnapshot } from './options.ts';
import type { AppState, AppTransition } from './state.ts';
import type { AppStep } from './step.ts';

/** The view of one machine that properties get. Most read few fields, so the costly ones are getters. */
class SnapshotView implements AppSnapshot {
  readonly value: AppSnapshot['value'];
  readonly context: unknown;
  readonly status: AppSnapshot['status'];
  readonly output: unknown;
  readonly shared: unknown;
  readonly #state: AppState;
  readonly #world: LazySubjectState;

  constructor(state: AppState, world = state.worlds.values().next().value as LazySubjectState) {
    this.#state = state;
    this.#world = world;
    this.value = world.value;
    this.context = snapshotOf(world.open).context;
    this.status = world.status;
    this.output = world.output;
    this.shared = state.shared;
  }

  get actors(): AppSnapshot['actors'] {
    return this.#world.actors;
  }

  get matches(): AppSnapshot['matches'] {
    return (state) => snapshotOf(this.#world.open).matches(state);
  }

  get hasTag(): AppSnapshot['hasTag'] {
    return (tag) => snapshotOf(this.#world.open).hasTag(tag);
  }

  get atMs(): number {
    VirtualEnvironment.clockReads++;
    return this.#state.zone.nowMs;
  }

  get machines(): AppSnapshot['machines'] {
    return Object.fromEntries(
      [...this.#state.worlds].map(([{ name }, world]) => [name, new SnapshotView(this.#state, world)]),
    );
  }
}

/** Converts a step for `step` properties. Those that a single machine cannot have appear as the time that has passed. */
function stimulusOfAppStep(step: AppStep, wait: number): Stimulus {
  if ('deliver' in step) return { send: step.deliver };
  return 'send' in step || 'done' in step || 'fail' in step || 'relay' in step || 'next' in step ? step : { wait };
}

/** Returns the end of a run as its properties see it. */
export function runEndOf({ state, step }: AppTransition, before = state): RunEnd {
  const stimulus = step && stimulusOfAppStep(step, state.zone.nowMs - before.zone.nowMs);
  return { after: new SnapshotView(state), step: stimulus && { before: new SnapshotView(before), stimulus } };
}

/** Evaluates the properties after a step, or at the start. */
export function judgeStep(
  app: App,
  before: AppState,
  after: AppState,
  step: AppStep | undefined,
): Pick<AppState, 'awaited'> & { readonly violations: readonly MachineViolation[] } {
  const view = new SnapshotView(after);
  const awaited = new Map<AppProperty, number>();
  const violations: MachineViolation[] = [];
  for (const property of app.properties) {
    const ask = (predicate: () => boolean) => evaluateProperty(property.name, predicate);
    const violate = (message: string) => violations.push({ property: property.name, kind: property.kind, message });
    if (property.kind === 'step') {
      if (!step || 'overdue' in step) continue;
      app.used.add(property);
      const stimulus = stimulusOfAppStep(step, after.zone.nowMs - before.zone.nowMs);
      if (!ask(() => property.holds(new SnapshotView(before), view, stimulus))) violate('The last step violates it.');
      continue;
    }
    const steps = before.awaited.get(property);
    if (steps === undefined && property.kind === 'eventually' && step) continue;
    if (steps === undefined && property.kind === 'leadsTo' && !ask(() => property.when(view))) continue;
    if (ask(() => property.holds(view))) app.used.add(property);
    else if (property.kind === 'always') violate('It does not hold in the last state.');
    else if (property.kind === 'eventually') awaited.set(property, 0);
    else if (property.kind === 'leadsTo') {
      const { withinSteps, withinMs } = property;
      const count = steps === undefined || withinSteps === undefined ? 0 : steps + 1;
      if (step && 'overdue' in step && step.overdue === property.name)
        violate(`It did not hold within ${withinMs} ms.`);
      else if (count >= (withinSteps ?? Infinity)) violate(`It did not hold within ${withinSteps} steps.`);
      else awaited.set(property, count);
    }
  }
  return { awaited: awaited.size + before.awaited.size === 0 ? before.awaited : awaited, violations };
}
