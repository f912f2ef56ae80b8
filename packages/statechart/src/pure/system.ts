import type { AnyActorLogic, AnyActorScope, AnyMachineSnapshot, AnyStateMachine, Snapshot } from 'xstate';
import { transitionRefs } from '../chart/chart.ts';
import { isMachine } from '../chart/functions.ts';
import { type DecisionCall, reportEnqueueCalls } from '../guards/decisions.ts';
import { recordGuards } from '../guards/guards.ts';
import { forbidMissingDelays, supplyActors } from '../guards/missing.ts';
import { InternedTransitions } from '../guards/outcomes.ts';
import { ContextMerger } from '../step/contexts.ts';
import type { TreeActor } from '../tree/actor.ts';
import type { ActorSteps } from '../tree/driver.ts';
import { compiledSteps } from '../tree/steps.ts';
import type { ThrownGuardError } from './failures.ts';
import type { WholeAppOptions } from './open-world.ts';
import { type ChartLocation, trackChartLocations } from './places.ts';
import { PureSystem } from './pure-actor.ts';
import type { StepExecution } from './run.ts';
import type { InstrumentedMachine, PrepareMachine, SharedStepState } from './shared-state.ts';

const NOTHING: Snapshot<unknown> = { status: 'active', output: undefined, error: undefined };

/** Placeholder logic for actors without an implementation. */
const PLACEHOLDER_LOGIC = {
  getInitialSnapshot: () => NOTHING,
  transition: (snapshot: unknown) => snapshot,
  getPersistedSnapshot: (snapshot: unknown) => snapshot,
} as unknown as AnyActorLogic;

const stepOf = ({ system }: AnyActorScope) => (system as unknown as PureSystem).driver as StepExecution;
const selfOf = ({ self }: AnyActorScope) => self as unknown as TreeActor;

/** The steps of all machines. The current step takes them on the instrumented copy, and locates their errors. */
const MACHINE_STEPS: ActorSteps = {
  getInitialSnapshot: (scope) => stepOf(scope).initialSnapshot(selfOf(scope)),
  transition: (before, event, scope) => stepOf(scope).transition(selfOf(scope), before, event),
  start: (snapshot: AnyMachineSnapshot) => snapshot.machine.start(snapshot),
};

const compile = (machine: AnyStateMachine): ActorSteps => compiledSteps(machine, new ContextMerger());

/** State shared by the steps of one `PureMachine`. */
export class PureActorSystem implements SharedStepState {
  readonly wholeApp: WholeAppOptions | undefined;
  readonly hosted: boolean;
  readonly system: PureSystem;
  guard: ThrownGuardError | undefined;
  place: ChartLocation | undefined;
  isMuted = false;
  #tracksLocations = false;
  readonly #machines = new Map<AnyStateMachine, InstrumentedMachine>();
  readonly #prepare: PrepareMachine;

  constructor(hosted: boolean, prepare: PrepareMachine, wholeApp?: WholeAppOptions) {
    this.wholeApp = wholeApp;
    this.hosted = hosted;
    this.system = new PureSystem((systemId) => wholeApp?.outerActor?.(systemId));
    this.#prepare = prepare;
  }

  /** No logic but a machine is started. */
  stepsOf(logic: AnyActorLogic): ActorSteps {
    if (isMachine(logic)) return MACHINE_STEPS;
    return {
      getInitialSnapshot: (scope, input) => logic.getInitialSnapshot(scope, input),
      transition: (before, event, scope) => logic.transition(before, event, scope),
    };
  }

  /** Enables tracking of error locations. Returns false if it was already enabled. */
  trackLocations(): boolean {
    if (this.#tracksLocations) return false;
    this.#tracksLocations = true;
    for (const [machine, { machine: copy, internedTransitions }] of this.#machines) {
      this.#track(copy);
      this.#machines.set(machine, { machine: copy, internedTransitions, steps: compile(copy) });
    }
    return true;
  }

  /** Returns a cached copy of a machine that records guard outcomes and reports missing implementations. */
  instrumented(machine: AnyStateMachine): InstrumentedMachine {
    const known = this.#machines.get(machine);
    if (known) return known;
    const copy = this.#prepare(machine).provide({});
    const decided = this.wholeApp?.onDecision && ((call: DecisionCall) => this.#report(call));
    if (decided) reportEnqueueCalls(copy, decided);
    recordGuards(copy, {
      ...(decided && { decided }),
      asked: (outcomes, outcome) => (this.system.driver as StepExecution).asked(outcomes, outcome),
      threw: (transition, condition, error) => {
        this.guard ??= { transition, condition, error };
      },
    });
    forbidMissingDelays(copy);
    supplyActors(copy, PLACEHOLDER_LOGIC);
    if (this.#tracksLocations) this.#track(copy);
    const made = {
      machine: copy,
      internedTransitions: new InternedTransitions(transitionRefs(copy)),
      steps: compile(copy),
    };
    this.#machines.set(machine, made);
    return made;
  }

  #report(call: DecisionCall): void {
    if (this.isMuted) return;
    this.isMuted = true;
    try {
      this.wholeApp?.onDecision?.(call);
    } finally {
      this.isMuted = false;
    }
  }

  #track(copy: AnyStateMachine): void {
    trackChartLocations(copy, (place) => {
      this.place = place;
    });
  }
}
