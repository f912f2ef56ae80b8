import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import { isXStatesStep, observeSteps } from '../actors/own-steps.ts';
import { replaceProperty } from '../base/replace-property.ts';
import { guardName, type TransitionRef, transitionRefs } from '../chart/chart.ts';
import type { GuardExplainer } from './guards.ts';
import { builtInGuard, type ConditionResult, evaluateLiveGuard, guardTypeOf } from './live-guard.ts';

export interface GuardResult extends ConditionResult {
  readonly transition: TransitionRef;
}

/** Follows the guards in the steps of one actor. Its methods must not throw. */
export interface StepListener {
  readonly explain: GuardExplainer | undefined;
  /** Returns false to skip this step. */
  begin(snapshot: AnyMachineSnapshot): boolean;
  /** Receives each search for an event's transitions, also by `snapshot.can`. `found` is undefined if a guard threw. */
  selected(snapshot: AnyMachineSnapshot, results: readonly GuardResult[], found: readonly object[] | undefined): void;
  /** Receives each evaluation of the guard of an `always` transition. `outcome` is undefined if it threw. */
  eventless(snapshot: AnyMachineSnapshot, results: readonly GuardResult[], outcome: boolean | undefined): void;
  end(): void;
}

interface Replacement {
  readonly definition: { guard?: unknown };
  readonly wrapper: unknown;
}

const hooked = new WeakMap<AnyStateMachine, GuardHooks>();

/** Reports the guards of an actor's next steps. Returns a function that ends the reports. */
export function listenToGuards(machine: AnyStateMachine, actor: object, listener: StepListener): () => void {
  // The compiled steps of a tree's actor report their guards themselves.
  if ('guardListeners' in actor && isXStatesStep(machine.root.machine, 'transition')) {
    const own = new Set(actor.guardListeners as Set<StepListener> | undefined).add(listener);
    Object.assign(actor, { guardListeners: own });
    return () => (actor.guardListeners as Set<StepListener>).delete(listener);
  }
  const hooks = hooked.get(machine) ?? new GuardHooks(machine);
  hooked.set(machine, hooks);
  const listeners = hooks.byActor.get(actor) ?? new Set();
  hooks.byActor.set(actor, listeners.add(listener));
  return () => listeners.delete(listener);
}

/**
 * Wraps a machine's `transition` and `getTransitionData`, because XState reports no guards. The guards themselves are
 * wrapped only during the step of an actor that has a listener.
 */
class GuardHooks {
  readonly byActor = new WeakMap<object, Set<StepListener>>();
  readonly #byState = new Map<object, readonly Replacement[]>();
  readonly #eventless: Replacement[] = [];
  /** The listeners of the innermost running step. Undefined while no guard is wrapped. */
  #listeners: readonly StepListener[] | undefined;
  #system: unknown;
  /** The current search for an event's transitions. `failed` names the guard that threw. */
  #search: { readonly results: GuardResult[]; failed?: string | undefined } | undefined;

  constructor(machine: AnyStateMachine) {
    this.#visit(machine.root, transitionRefs(machine));
    const { transition, getTransitionData } = machine;
    const observed: Pick<AnyStateMachine, 'transition' | 'getTransitionData'> = {
      transition: (snapshot, event, scope) =>
        this.#step(snapshot, scope?.self, () => transition.call(machine, snapshot, event, scope)),
      getTransitionData: (snapshot, event) =>
        this.#select(snapshot, () => getTransitionData.call(machine, snapshot, event)),
    };
    observeSteps(machine, 'transition', observed.transition);
    replaceProperty(machine, 'getTransitionData', observed.getTransitionData);
  }

  #visit(node: AnyStateNode, refOf: (definition: object) => TransitionRef): void {
    const wrap = (definitions: readonly Replacement['definition'][], isEventless: boolean) =>
      definitions
        .filter(({ guard }) => guard)
        .map((definition) => ({ definition, wrapper: this.#wrap(definition.guard, refOf(definition), isEventless) }));
    this.#byState.set(node, wrap([...node.transitions.values()].flat(), false));
    this.#eventless.push(...wrap(node.always ?? [], true));
    for (const child of Object.values(node.states)) this.#visit(child, refOf);
  }

  #wrap(guard: unknown, transition: TransitionRef, isEventless: boolean): unknown {
    const name = guardName(guard);
    return builtInGuard((snapshot, args) => {
      const listeners = this.#listeners ?? [];
      const search = isEventless ? undefined : this.#search;
      const results = search?.results ?? [];
      const explain = listeners.find((listener) => listener.explain)?.explain;
      const report = ({ condition, outcome, threw, call }: ConditionResult) =>
        results.push({ transition, condition: condition || name, outcome, threw, call });
      let outcome: boolean | undefined;
      try {
        outcome = evaluateLiveGuard(guard, { snapshot, args, system: this.#system, explain, report });
        return outcome;
      } finally {
        if (search && outcome === undefined) search.failed = guardTypeOf(guard);
        if (isEventless) for (const listener of listeners) listener.eventless(snapshot, results, outcome);
      }
    });
  }

  #step<T>(snapshot: AnyMachineSnapshot, actor: object, step: () => T): T {
    const outer = this.#listeners;
    const outerSystem = this.#system;
    const listeners = [...(this.byActor.get(actor) ?? [])].filter((listener) => listener.begin(snapshot));
    if (listeners.length === 0 && !outer) return step();
    this.#listeners = listeners;
    this.#system = Object(actor).system;
    try {
      return withWrappers(this.#eventless, step);
    } finally {
      this.#listeners = outer;
      this.#system = outerSystem;
      for (const listener of listeners) listener.end();
    }
  }

  #select<T extends readonly object[]>(snapshot: AnyMachineSnapshot, select: () => T): T {
    if (!this.#listeners) return select();
    const outer = this.#search;
    const replacements: Replacement[] = [];
    for (const node of snapshot._nodes) replacements.push(...(this.#byState.get(node) ?? []));
    this.#search = { results: [] };
    let found: T | undefined;
    try {
      found = withWrappers(replacements, select);
      return found;
    } catch (error) {
      if (this.#search.failed) restoreGuardName(error as Error, this.#search.failed);
      throw error;
    } finally {
      const { results } = this.#search;
      this.#search = outer;
      for (const listener of this.#listeners) listener.selected(snapshot, results, found);
    }
  }
}

function withWrappers<T>(replacements: readonly Replacement[], run: () => T): T {
  const guards = replacements.map(({ definition }) => definition.guard);
  for (const { definition, wrapper } of replacements) definition.guard = wrapper;
  try {
    return run();
  } finally {
    for (const [at, { definition }] of replacements.entries()) definition.guard = guards[at];
  }
}

/** XState's error names the guard that threw, but a wrapper has no name. */
function restoreGuardName(error: Error, name: string): void {
  for (const key of ['stack', 'message'] as const)
    error[key] = String(error[key]).replace('Unable to evaluate guard ', (start) => `${start}'${name}' `);
}
