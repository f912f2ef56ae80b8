import {
  activeStates,
  type PureActorRef,
  type PureActorState,
  type PureStepResult,
  parentOf,
} from '@synod/statechart/internal';
import type { App } from '../app/model/app.ts';
import { type AppMember, activeActorsOf } from '../app/model/member.ts';
import type { AppState } from '../app/model/state.ts';
import { lastOf, type TakenRun } from '../app/search/confirm.ts';
import { tryAppStep } from '../app/search/search.ts';
import { allChoices } from '../app/steps/choices.ts';
import type { ChartPart } from '../load/chart-source.ts';
import type { AppStep } from '../steps/app-step.ts';
import { actorTitle } from '../targets/titles.ts';
import { memoizeWeak } from '../values/memoize.ts';

/** A warning that XState has not repeated yet. */
export interface Suspicion {
  readonly message: string;
  readonly run: TakenRun;
  /** The dropped events, or the changed fields. */
  readonly subjects: readonly string[];
}

/** Returns the transitions of a run's last step. */
export const transitionsOf = (run: TakenRun): PureStepResult['transitions'] =>
  lastOf(run).members.flatMap(({ result }) => result?.transitions ?? []);

const MAX_NAMES = 6;

/** Lists the first names, and counts the others. */
export const listNames = (names: readonly string[]): string =>
  names.slice(0, MAX_NAMES).join(', ') + (names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '');

interface Invocation extends ChartPart {
  readonly definition: { readonly input?: unknown } | undefined;
}

/** Returns the `invoke` of an active state that started a child. Undefined for a spawned child. */
export function invocationOf(parent: PureActorState | undefined, { id }: PureActorRef): Invocation | undefined {
  for (const state of parent ? activeStates(parent.snapshot) : []) {
    const index = state.invoke.findIndex((each) => each.id === id);
    if (index >= 0) return { state, keys: ['invoke', index], definition: state.invoke[index] };
  }
  return undefined;
}

/** The most steps that one probe takes. */
const MAX_STEPS = 150;

/** Tries continuations of a run, at whose end a promise is running. */
export class PromiseProbe {
  readonly run: TakenRun;
  readonly promise: PureActorState;
  /** The index of the step that started the promise. */
  readonly startedAt: number;
  readonly title: string;
  readonly invocation: Invocation | undefined;
  readonly #app: App;
  readonly #member: AppMember;
  readonly #choices = memoizeWeak((state: AppState) => allChoices(this.#app, state));
  readonly #first: readonly AppStep[];
  #steps = 0;

  /** `first` are steps to try before those that the app offers. */
  constructor(app: App, run: TakenRun, member: AppMember, promise: PureActorState, first: readonly AppStep[] = []) {
    this.#first = first;
    this.#app = app;
    this.#member = member;
    this.run = run;
    this.promise = promise;
    this.startedAt = run.findIndex(({ state }) => state.worlds.get(member)?.open.actors.has(promise.ref));
    this.title = /^(xstate\.|\(|$)/.test(promise.src) ? actorTitle(promise.ref.id) : promise.src;
    this.invocation = invocationOf(this.ownerAfter(run), promise.ref);
  }

  /** Whether the probe takes no further steps. */
  get isExhausted(): boolean {
    return this.#steps >= MAX_STEPS;
  }

  /** Returns the machine that started the promise. */
  ownerAfter(run: TakenRun): PureActorState | undefined {
    const actors = run.at(-1)?.state.worlds.get(this.#member)?.open.actors;
    return actors?.get(parentOf(this.promise.ref) as PureActorRef);
  }

  contextAfter(run: TakenRun): unknown {
    return this.ownerAfter(run)?.snapshot.context;
  }

  /** Returns the owner's running promises that have the same code, oldest first. */
  callsAfter(run: TakenRun): readonly PureActorState[] {
    const own = this.promise.ref;
    return this.#actorsAfter(run).filter(({ ref }) => ref.logic === own.logic && parentOf(ref) === parentOf(own));
  }

  /** Lists the possible steps of the promise's machine and its relatives. */
  stepsAfter(run: TakenRun): readonly AppStep[] {
    if (this.isExhausted) return [];
    return [...this.#first, ...this.#choices(lastOf(run).state)].filter(({ on = '' }) => on === this.#member.name);
  }

  /** Adds a step to a run. Undefined if the step is impossible or throws. */
  take(run: TakenRun, step: AppStep): TakenRun | undefined {
    const taken = this.#steps++ < MAX_STEPS ? tryAppStep(this.#app, lastOf(run).state, step).taken : undefined;
    return taken?.members.every(({ world }) => world) ? [...run, taken] : undefined;
  }

  /** Returns a run for each value with which a promise can resolve next. A fake takes effect first. */
  resolve(run: TakenRun, { ref, path } = this.promise): readonly TakenRun[] {
    const index = this.#actorsAfter(run)
      .filter((each) => each.path === path)
      .findIndex((each) => each.ref === ref);
    if (index < 0) return [];
    const effect = this.stepsAfter(run).find((step) => 'effect' in step && step.effect === path && !step.abandoned);
    const ready = (effect && this.take(run, effect)) ?? run;
    return this.stepsAfter(ready)
      .filter((step) => 'done' in step && step.done === path && (step.nth ?? 0) === index)
      .map((step) => this.take(ready, step))
      .filter((each) => each !== undefined);
  }

  /** Returns a run, and its continuations by up to `count` timers and results. */
  withFollowUps(run: TakenRun, count = 2): readonly TakenRun[] {
    for (const step of count > 0 ? this.stepsAfter(run) : []) {
      const next = ('fire' in step || 'done' in step) && this.take(run, step);
      if (next) return [run, ...this.withFollowUps(next, count - 1)];
    }
    return [run];
  }

  #actorsAfter(run: TakenRun): readonly PureActorState[] {
    const world = lastOf(run).state.worlds.get(this.#member);
    return world ? activeActorsOf(world) : [];
  }
}
