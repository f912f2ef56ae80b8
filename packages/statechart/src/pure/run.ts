import type { AnyMachineSnapshot, AnyStateMachine, EventObject, InspectionEvent, Snapshot } from 'xstate';
import { takenTransitionsOf } from '../actors/inspection.ts';
import { ActorStandIn, nameUnnamed, PARENT, ParentStandIn, parentOf, pathOf } from '../actors/stand-ins.ts';
import { VirtualEnvironment } from '../ambient/environment.ts';
import { assert } from '../base/assert.ts';
import type { SynodError } from '../base/errors.ts';
import { checkSupported } from '../chart/supported.ts';
import type { InternedOutcomes } from '../guards/outcomes.ts';
import { STOP, type TreeActor } from '../tree/actor.ts';
import type { ActorSteps, CalledAction } from '../tree/driver.ts';
import { compiledSteps } from '../tree/steps.ts';
import type { ActorDelivery, TreeDriver } from '../tree/system.ts';
import { ActorTreeDraft } from './draft.ts';
import {
  eventLoopError,
  handlesErrorOf,
  isUserCodeError,
  MAX_EVENTS_PER_INSTANT,
  notAnActorError,
  wildcardError,
} from './failures.ts';
import { dueEventOf } from './hosted.ts';
import type { ActorTreeState, PureActorState, PureStepInput, PureStepResult } from './open-world.ts';
import { actorOf, loadActor, refOf } from './pure-actor.ts';
import { machinePlaceOf, PureStepRecorder } from './record.ts';
import type { SharedStepState } from './shared-state.ts';
import { silenced } from './silenced.ts';
import { firstSnapshot, type StartingPoint } from './starting-point.ts';

/** XState removes the input from the snapshot of an actor that has ended. */
const NO_INPUT = { input: undefined };

/** The event of a change that the step's input makes to a promise or an observable. */
const SETTLED: EventObject = { type: 'xstate.settled' };

type State = PureActorState['snapshot'];

/**
 * Drives one step of a `PureMachine` until all actors are idle. It loads the actors from the previous state, and
 * writes their changes into a draft of the next one. It records effects in place of running them.
 */
export class StepExecution implements TreeDriver {
  readonly keeper = undefined;
  readonly #shared: SharedStepState;
  readonly draft: ActorTreeDraft;
  /** The number of earlier steps that used random numbers. */
  readonly #drawn: number;
  #environment: VirtualEnvironment | undefined;
  #events = 0;
  #from: StartingPoint | undefined;
  /** The errors of the machines that have thrown, with their places in the chart. */
  #failures: Map<TreeActor, SynodError> | undefined;
  readonly #record: PureStepRecorder;

  constructor(shared: SharedStepState, world: ActorTreeState) {
    this.#shared = shared;
    this.draft = new ActorTreeDraft(world);
    this.#drawn = world.drawn;
    this.#record = new PureStepRecorder(shared);
    for (const state of world.actors.values()) loadActor(state);
  }

  get environment(): VirtualEnvironment {
    this.#environment ??= new VirtualEnvironment(this.draft, this.#drawn);
    return this.#environment;
  }

  finish(): PureStepResult {
    return this.#record.step(this.draft.finish(this.#environment?.drawn ?? this.#drawn));
  }

  start(machine: AnyStateMachine, input: unknown, from?: StartingPoint): void {
    const { system, wholeApp } = this.#shared;
    this.#from = from;
    const tell = (event: EventObject) => (system.driver as StepExecution).#record.told({ path: PARENT, event });
    const parent = new ParentStandIn(tell) as unknown as TreeActor;
    system.createActor(machine, { id: wholeApp?.id ?? machine.id, input, parent }).start();
  }

  apply(stimulus: PureStepInput): void {
    if (stimulus.kind === 'send') {
      if (stimulus.event.type === '*') throw wildcardError();
      const { ref } = stimulus.path ? this.draft.running(stimulus.path, stimulus.nth) : this.draft.root;
      return this.#deliver(actorOf(ref), stimulus.event);
    }
    if (stimulus.kind === 'wait') return this.#wait(stimulus.ms, stimulus.lateMs);
    if (stimulus.kind === 'fire') {
      const { target, event } = this.draft.fire(stimulus.index);
      return this.onRelay({ source: undefined, target: actorOf(target), event });
    }
    const { ref, snapshot } = this.draft.running(stimulus.path, stimulus.nth);
    const settle = (change: object) => this.onUpdate(actorOf(ref), { ...snapshot, ...change }, SETTLED);
    switch (stimulus.kind) {
      case 'done':
        return settle({ status: 'done', output: stimulus.output, ...NO_INPUT });
      case 'fail':
        return settle({ status: 'error', error: stimulus.error, ...NO_INPUT });
      case 'relay':
        assert(ref._parent, `${stimulus.path} has a parent`);
        return this.#deliver(actorOf(ref._parent), stimulus.event);
      case 'next':
        return settle({ context: stimulus.value });
    }
  }

  asked(outcomes: InternedOutcomes, outcome: boolean): void {
    this.#record.asked(outcomes, outcome);
  }

  /** The first snapshot of a machine. If it has an error, that is reported when the machine starts. */
  initialSnapshot(actor: TreeActor): State {
    const { machine, steps } = this.#shared.instrumented(actor.logic as AnyStateMachine);
    const stepsOf = (each: AnyStateMachine) => (each === machine ? steps : compiledSteps(each));
    const compute = () => firstSnapshot(machine, actor._actorScope, actor.options.input, this.#from, stepsOf);
    const { snapshot, failure } = this.#record.attempt(refOf(actor), compute);
    if (failure) this.#noteFailure(actor, failure);
    return snapshot;
  }

  /** The next snapshot of a machine. */
  transition(actor: TreeActor, before: AnyMachineSnapshot, event: EventObject): State {
    if (++this.#events > MAX_EVENTS_PER_INSTANT)
      throw eventLoopError(machinePlaceOf(this.draft.root.ref), this.#record.transitions);
    const { steps } = this.#shared.instrumented(actor.logic as AnyStateMachine);
    const compute = () => steps.transition(before, event, actor._actorScope);
    const { snapshot, failure } = this.#record.attempt(refOf(actor), compute, event, before);
    if (!failure) return snapshot;
    this.#noteFailure(actor, failure);
    throw snapshot.error;
  }

  onCreate(actor: TreeActor): void {
    checkSupported(actor.logic, 'The logic of a child');
    nameUnnamed(refOf(actor), (kind) => this.draft.count(kind));
    this.draft.add(refOf(actor));
  }

  stepsOf(actor: TreeActor): ActorSteps {
    return this.#shared.stepsOf(actor.logic);
  }

  onInitialised(actor: TreeActor): void {
    const { _snapshot: snapshot } = actor;
    const failure = this.#failures?.get(actor);
    if (failure && !parentOf(refOf(actor))) throw failure;
    if (!failure && snapshot.status === 'error') throw snapshot.error;
    this.draft.set(refOf(actor), { snapshot });
  }

  onStart(actor: TreeActor): void {
    const ref = refOf(actor);
    if (this.draft.get(ref)?.started !== false) return;
    this.#record.born(ref);
    this.draft.set(ref, { started: true });
    actor.begin();
  }

  onRelay({ source, target, event }: ActorDelivery): void {
    if (this.#shared.isMuted) return;
    const other: unknown = target;
    if (other instanceof ParentStandIn) return other.send(event);
    if (other instanceof ActorStandIn) return this.#record.told({ path: other.id, event });
    if (source && typeof Object(other)._send !== 'function') throw notAnActorError(source.id, event.type);
    const ref = refOf(target);
    if (this.#shared.wholeApp && !event.type.startsWith('xstate.'))
      this.#record.sent({ path: pathOf(ref), event, isStopped: this.draft.snapshotOf(ref).status !== 'active' });
    this.#deliver(target, event);
  }

  onUpdate(actor: TreeActor, snapshot: Snapshot<unknown>, event: EventObject): void {
    const ref = refOf(actor);
    this.draft.set(ref, { snapshot });
    actor.update(snapshot, event);
    if (event.type === STOP.type) this.#remove(actor);
    else if (snapshot.status === 'active') this.draft.moveDeadlines(ref);
  }

  /** An error that a machine throws goes to its parent only if that handles it. Otherwise it ends the step. */
  onError(actor: TreeActor, error: unknown): void {
    const ref = refOf(actor);
    const failure = this.#failures?.get(actor);
    const { status, error: own } = this.draft.snapshotOf(ref);
    if (!failure && !(status === 'error' && Object.is(own, error))) throw error;
    const parent = ref._parent && this.draft.get(ref._parent);
    if (failure && !(isUserCodeError(failure) && handlesErrorOf(parent, actor.id))) throw failure;
    this.draft.set(ref, { snapshot: actor._snapshot });
    actor.fail(error, false);
  }

  onStop(actor: TreeActor): void {
    const state = this.draft.get(refOf(actor));
    if (!state) return;
    if (state.kind !== 'machine' || !state.started || state.snapshot.status !== 'active') this.#remove(actor);
    else if (!this.#shared.isMuted) actor.halt();
  }

  onEmit(actor: TreeActor, event: EventObject): void {
    this.#record.emitted({ path: pathOf(refOf(actor)), event });
  }

  prepareAction(actor: TreeActor, { type, params, exec, info }: CalledAction): () => void {
    const runs = exec && this.#shared.wholeApp?.runsAction(exec, [info, params]);
    return () => {
      const { context } = info;
      this.#record.action({ path: pathOf(refOf(actor)), type, params, context, ...(runs && { hasRun: true }) });
      if (runs) silenced(exec)(info, params);
    };
  }

  onInspection(inspection: InspectionEvent): void {
    if (inspection.type !== '@xstate.microstep') return;
    const ref = refOf(inspection.actorRef as never);
    this.#shared.wholeApp?.onEvent?.(ref, inspection.event);
    const { internedTransitions } = this.#shared.instrumented(ref.logic as AnyStateMachine);
    this.#record.microstep(ref, takenTransitionsOf(inspection), internedTransitions);
  }

  onLog(): void {}

  /** An actor that the state does not have is ignored: it may hold a snapshot from another branch of a search. */
  #deliver(target: TreeActor, event: EventObject): void {
    const state = this.draft.get(refOf(target));
    if (state?.snapshot.status !== 'active') return;
    if (state.kind === 'machine' || (state.kind === 'transition' && this.#shared.wholeApp)) target.receive(event);
    else this.#record.told({ path: state.path, event });
  }

  #wait(ms: number, lateMs = 0): void {
    assert(ms >= 0, `a wait of ${ms} ms goes back in time`);
    this.draft.suspend(lateMs);
    for (let left = ms; ;) {
      const { passedMs, timer } = this.draft.pass(left);
      if (!timer) return;
      if (passedMs > 0) this.#events = 0;
      left -= passedMs;
      const event = dueEventOf(timer.event, this.#shared.hosted, lateMs);
      this.onRelay({ source: undefined, target: actorOf(timer.target), event });
    }
  }

  #noteFailure(actor: TreeActor, failure: SynodError): void {
    this.#failures = (this.#failures ?? new Map()).set(actor, failure);
  }

  #remove(actor: TreeActor): void {
    for (const gone of this.draft.remove(refOf(actor))) actorOf(gone).end();
  }
}
