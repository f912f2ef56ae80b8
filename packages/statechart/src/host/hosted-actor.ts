import type { AnyMachineSnapshot, AnyStateMachine, EventObject, InspectionEvent, Snapshot } from 'xstate';
import { nameUnnamed } from '../actors/stand-ins.ts';
import { inRealTime, withWallClock } from '../ambient/wall-clock.ts';
import { setHost } from '../authoring/place.ts';
import { assert } from '../base/assert.ts';
import { SynodError } from '../base/errors.ts';
import { refuseXState6 } from '../chart/supported.ts';
import { MAX_HOSTED_STEPS } from '../step/step.ts';
import { setDueTime } from '../time/due-time.ts';
import { asRef, RUNNING, STOP, STOPPED, TreeActor } from '../tree/actor.ts';
import { descendantAt, hasEffects, isMachineSnapshot } from '../tree/actors.ts';
import type { ActorSteps, CalledAction } from '../tree/driver.ts';
import { stepsOf } from '../tree/steps.ts';
import { type ActorDelivery, restartLogic, type TreeDriver, TreeSystem } from '../tree/system.ts';
import { thrownObjects } from '../values/salvage.ts';
import { shallowCopyOf } from '../values/watched-object.ts';
import type { ActorHost } from './actor-host.ts';
import { eventForChild } from './child-schemas.ts';
import { type Container, containedLogic, isHostedPromise, type PromiseStart } from './contained-logic.ts';
import { ContextKeeper } from './context-keeper.ts';
import { type ActionListener, asOfNow, placeAction, runAtOnce, warnOfStop } from './custom-actions.ts';
import type { ActorTree } from './save.ts';
import { type HostedTimer, UndoableScheduler } from './scheduler.ts';
import { connectSuccessor, type Forward, type Successor } from './successor.ts';
import { type DeferredEffect, isSnapshotEvent, StepTransaction } from './transaction.ts';

/** The input or snapshot to start from. `unnamed` counts the children spawned without an id so far. */
export type HostedStart = { readonly input: unknown } | { readonly snapshot: object; readonly unnamed: number };

/**
 * Drives a machine and its children in steps that a host can store before their effects run, or undo.
 * An event between two machines is delivered within its step, and one for a callback becomes an effect of the step.
 * An event that arrives between steps, such as the output of a promise, goes to the host, which takes a step for it.
 */
export class HostedActor implements TreeDriver, ActorTree, Container, ActionListener {
  readonly root: TreeActor;
  readonly scheduler: UndoableScheduler;
  readonly keeper: ContextKeeper | undefined;
  /** The actors that have not ended. */
  readonly living = new Set<TreeActor>();
  unnamed: number;
  readonly #host: ActorHost;
  /** The step that is being taken. An actor computes its first snapshot while it is constructed. */
  #step: StepTransaction | undefined = new StepTransaction();
  /** Collects the events that deferred effects send while they run. */
  #sent: ActorDelivery[] | undefined;
  /** Set if the first snapshot was computed with a mistake that XState does not see. */
  #startFailure: StepTransaction['failure'];
  /** True while actors are being stopped silently. */
  isMuted = false;
  #skipsSnapshots = false;
  /** Set once the actors take no more steps, if another machine continues them. */
  #forward: Forward | undefined;

  constructor(machine: AnyStateMachine, id: string, start: HostedStart, host: ActorHost) {
    this.#host = host;
    this.scheduler = new UndoableScheduler(host);
    this.keeper = host.defersEffects ? new ContextKeeper(this, 'snapshot' in start, !!host.isShortLived) : undefined;
    this.unnamed = 'unnamed' in start ? start.unnamed : 0;
    const { input, snapshot } = start as { input?: unknown; snapshot?: Snapshot<unknown> };
    const system = new TreeSystem(this, this.scheduler);
    setHost(system, host);
    const first = this.#step as StepTransaction;
    this.root = this.#run(first, machine, () => system.createActor(machine, { id, input, snapshot }));
    this.#startFailure = first.failure;
    this.#step = undefined;
  }

  get snapshot(): AnyMachineSnapshot {
    return this.root._snapshot as AnyMachineSnapshot;
  }

  /** Whether the app's code has called `subscribe` or `on` of the root actor. */
  get isObserved(): boolean {
    return this.root.subscribers?.isEmpty === false;
  }

  get timers(): readonly HostedTimer[] {
    return this.scheduler.timers;
  }

  get fired(): ActorTree['fired'] {
    return this.scheduler.fired;
  }

  get positions(): ActorTree['positions'] {
    return this.scheduler.positions;
  }

  snapshotOf(actor: TreeActor): Snapshot<unknown> {
    return actor._snapshot;
  }

  /** Starts the root actor, and returns the resulting step. */
  start(): StepTransaction {
    return this.transact((step) => {
      step.isDirty = true;
      step.failure = this.#startFailure;
      this.root.start();
    });
  }

  /** Starts the restored actors. Call it inside `transact`. */
  startRestored(): void {
    this.#skipsSnapshots = this.#host.restoresSilently === true;
    this.root.start();
    this.#skipsSnapshots = false;
  }

  /** Whether an actor belongs to this machine, and not to another system. */
  has(actor: object): boolean {
    return actor instanceof TreeActor && actor.system.driver === this;
  }

  /** The living actor that has these ids from the root. */
  actorAt(path: readonly string[]): TreeActor | undefined {
    const actor = descendantAt(this.root, path);
    return actor && this.living.has(actor) ? actor : undefined;
  }

  /**
   * Sends an event to the root, or to the actor at `path`. The step is empty if there is no such actor.
   * A stored machine may change the fields of the event, so it takes a copy, unless the event `isCopy` already.
   */
  send(given: EventObject, path?: readonly string[], isCopy = false): StepTransaction {
    const target = path ? this.actorAt(path) : this.root;
    const event = this.keeper && !isCopy ? shallowCopyOf(given) : given;
    return this.transact((step) => {
      this.keeper?.handles(event);
      if (!path) step.outsideEvent = event;
      if (target) this.onRelay({ source: undefined, target, event });
    });
  }

  /**
   * Takes the step of a timer that is due, with the copy of its event that `eventOf` returns.
   * The step is empty if the timer was cancelled.
   */
  fire(timer: HostedTimer, eventOf: () => EventObject): StepTransaction {
    const { source, target } = timer;
    return this.transact((step) => {
      if (!this.scheduler.take(timer)) return;
      const event = setDueTime(eventOf(), timer.time ?? timer.dueAt);
      this.keeper?.takeStoredFormOf(event);
      this.onRelay({ source, target, event });
      if (!step.failure) this.scheduler.repeatSchedule(timer, event);
    });
  }

  /** Runs the deferred effects of a step. The events that they send synchronously make up the returned step. */
  runEffects({ effects, deliveries }: Pick<StepTransaction, 'effects' | 'deliveries'>): StepTransaction {
    return this.transact((step) => {
      const sent: ActorDelivery[] = [];
      this.#sent = sent;
      step.deliveries = deliveries;
      for (const effect of effects) if (!this.isMuted) step.runEffect(effect);
      step.checkActions();
      this.#sent = undefined;
      const copies = effects.find((each) => each.copies)?.copies;
      for (const each of sent) this.onRelay(copies ? { ...each, event: copies.withOriginals(each.event) } : each);
    });
  }

  /** Undoes the given steps, latest first. If they stopped promises or callbacks, returns a step that restarts them. */
  undo(...steps: readonly StepTransaction[]): (() => StepTransaction) | undefined {
    this.isMuted = true;
    const stopped = steps.flatMap((step) => step.undo(this.living)).filter((actor) => this.living.has(actor));
    this.isMuted = false;
    this.keeper?.undone();
    for (const actor of this.living)
      if (actor.options.systemId && actor._processingStatus === RUNNING)
        actor.system._set(actor.options.systemId, actor);
    return stopped.length === 0
      ? undefined
      : () => this.transact(() => inRealTime(() => stopped.forEach(restartLogic)));
  }

  /** Stops all actors: promises are aborted, and callbacks clean up. Later events for them go to `successor`. */
  end(successor?: Successor): void {
    this.isMuted = true;
    const last = new Map(Array.from(this.living, (actor) => [actor, actor._snapshot]));
    for (const actor of last.keys()) actor._stop();
    this.scheduler.clear();
    // Promises and callbacks end here, because their successors are new runs.
    for (const actor of last.keys()) if (hasEffects(actor)) last.delete(actor);
    this.#forward = successor && connectSuccessor(last, successor);
  }

  /** From now on, passes the events that the app's code sends to `forward`, and takes no step for them. */
  forwardTo(forward: Forward): void {
    this.#forward = forward;
  }

  /** Tells the host's inspection that the actors have stopped, without changing their snapshots. */
  reportEnd(): void {
    const stop = { type: '@xstate.snapshot', rootId: this.root.sessionId, event: STOP } as const;
    for (const actor of [...this.living].reverse())
      this.#host.inspect({ ...stop, actorRef: asRef(actor), snapshot: actor._snapshot });
  }

  /** Runs `work` as one step. */
  transact(work: (step: StepTransaction) => unknown): StepTransaction {
    const step = new StepTransaction();
    this.#step = this.scheduler.transaction = step;
    this.keeper?.beginStep(step);
    try {
      this.#run(step, this.root.logic as AnyStateMachine, () => work(step));
      this.scheduler.moveDeadlines(step);
      if (!step.failure) this.#host.endStep?.(this, step);
    } catch (error) {
      step.failure ??= { error };
    }
    this.keeper?.endStep(step);
    this.#step = this.scheduler.transaction = this.#sent = undefined;
    return step;
  }

  onRelay(delivery: ActorDelivery): void {
    const step = this.#step;
    const { source, target, event } = delivery;
    if (this.#forward && !source) return this.#forward(target, event);
    if (this.isMuted || step?.failure) return;
    if (this.#skipsSnapshots && isSnapshotEvent(event)) return;
    if (!step) return this.#request(source, event, () => this.onRelay(delivery));
    const isEffect = !this.has(target) || (this.#hasEffects(target) && (source !== target || !!this.#sent));
    if (isEffect) this.#effect({ actor: target, kind: 'other', run: () => inRealTime(() => this.#deliver(delivery)) });
    else if (this.#sent) this.#sent.push(delivery);
    else this.#deliver(delivery);
  }

  onCreate(actor: TreeActor): void {
    const { unnamed } = this;
    refuseXState6(actor.logic, 'The logic of a child');
    if (this.keeper) actor.logic = containedLogic(actor.logic);
    nameUnnamed(asRef(actor), () => ++this.unnamed);
    this.living.add(actor);
    this.#step?.onUndo(() => {
      this.unnamed = unnamed;
      actor.system._unregister(actor);
      actor._stop();
    });
  }

  stepsOf({ logic }: TreeActor): ActorSteps {
    return stepsOf(logic);
  }

  onInitialised(actor: TreeActor): void {
    if (this.keeper && !isMachineSnapshot(actor._snapshot))
      actor._snapshot = this.keeper.reduced(actor, actor._snapshot);
  }

  onStart(actor: TreeActor): void {
    if (this.isMuted || this.#step?.failure) return;
    this.#step?.touch(actor);
    if (!hasEffects(actor)) return actor.begin();
    if (!this.#host.defersEffects || !this.#hasEffects(actor)) {
      if (this.#step) this.#step.hasActed = true;
      return inRealTime(() => actor.begin());
    }
    if (actor._processingStatus === RUNNING) return;
    // For the rest of the step, the actor counts as started.
    actor._processingStatus = RUNNING;
    this.#effect({ actor, kind: 'start', run: () => inRealTime(() => actor.beginLate()) });
  }

  onStop(actor: TreeActor): void {
    const step = this.#step;
    if (this.keeper && !actor._parent && !this.isMuted) return warnOfStop(actor, this.#host);
    if (!step && !this.isMuted) return this.#request(undefined, STOP, () => this.onStop(actor));
    if (step?.failure && !this.isMuted) return;
    const run = () => {
      this.#step?.touch(actor);
      this.living.delete(actor);
      actor.halt();
    };
    if (this.isMuted || actor._processingStatus !== RUNNING || !this.#hasEffects(actor)) run();
    else this.#effect({ actor, kind: 'other', run: () => inRealTime(run) });
    step?.stopped.push(actor);
  }

  onUpdate(actor: TreeActor, snapshot: Snapshot<unknown>, event: EventObject): void {
    if (!actor._parent) {
      if (snapshot.status === 'error') return this.onError(actor, snapshot.error);
      this.#step?.snapshots.push(snapshot as AnyMachineSnapshot);
    }
    if (snapshot.status !== 'active') this.living.delete(actor);
    const own = this.keeper && !isMachineSnapshot(snapshot) ? this.keeper.reduced(actor, snapshot) : snapshot;
    actor.update(own, event);
  }

  /** The error of a child goes to its parent. The root actor does not end, so that the step can be undone. */
  onError(actor: TreeActor, error: unknown): void {
    if (actor._parent) {
      if (typeof error === 'object' && error) thrownObjects.add(error);
      if (this.isMuted) this.#host.effectFailed?.(error);
      this.living.delete(actor);
      // A subscriber without a handler must not end a process that holds other stored machines.
      return actor.fail(error, !this.#host.defersEffects);
    }
    actor.queue = undefined;
    if (this.#step) this.#step.failure ??= { error };
  }

  onEmit(actor: TreeActor, event: EventObject): void {
    if (this.isMuted || actor._processingStatus === STOPPED) return;
    if (!this.#step) return this.#request(actor, event, () => this.onEmit(actor, event));
    this.#step.emitted.push({ event, isRoot: !actor._parent });
    actor.subscribers?.emit(event);
  }

  prepareAction(actor: TreeActor, action: CalledAction): () => void {
    const copies = action.exec && this.keeper?.copies;
    if (!copies) return () => runAtOnce(actor, action, this);
    const run = placeAction(actor, action, copies, this);
    return () => this.#effect({ actor, kind: 'action', run: asOfNow(actor, run, copies), copies });
  }

  onLog(values: readonly unknown[]): void {
    this.#host.log(values);
  }

  /** Gives the call of a promise that the host holds its place among the step's effects. */
  deferCall(actor: TreeActor, call: () => void): void {
    this.#effect({ actor, kind: 'start', run: () => inRealTime(call) });
  }

  onActionReturned(text: string, isLate: boolean): void {
    if (isLate || !this.keeper || !this.#step) this.#host.warn?.('ACTION_RETURNED', text);
    else this.#step.failure ??= { error: new SynodError('ACTION_RETURNED', text) };
  }

  onLateChange(text: string): void {
    this.#host.warn?.('CONTEXT_MUTATED', text, { once: true });
  }

  onActionPending(action: Promise<unknown>): void {
    this.#host.actionPending?.(action);
  }

  onPromise(start: PromiseStart): PromiseLike<unknown> {
    return this.#host.runPromise ? this.#host.runPromise(start) : start.create(start.args);
  }

  onStrayError(actor: TreeActor, error: unknown, isFatal: boolean): void {
    if (!isFatal || !this.living.has(actor)) return this.#host.effectFailed?.(error);
    this.#request(actor, { type: 'xstate.error' }, () => this.living.has(actor) && this.#step?.crash(actor, error));
  }

  /** Runs the machine's functions on the host's clock. */
  #run<T>(step: StepTransaction, machine: AnyStateMachine, work: () => T): T {
    const run = () => withWallClock(this.#host.wallClock, work);
    return this.keeper ? step.refusingUnusedMessages(machine.id, run) : run();
  }

  #hasEffects(actor: TreeActor): boolean {
    return hasEffects(actor) && !(this.#host.holdsPromises && isHostedPromise(actor.logic));
  }

  /** Requests a step from the host. The step is skipped if `source` has stopped by then. */
  #request(source: TreeActor | undefined, event: EventObject, work: () => void): void {
    this.#host.request(() => this.transact(() => source?._snapshot.status === 'stopped' || work()), event);
  }

  #deliver({ source, target, event }: ActorDelivery): void {
    const step = this.#step as StepTransaction;
    // The actions of the step before have run. They have seen its values as XState would show them.
    if (step.deliveries === 0 && !step.hasActed) this.keeper?.settle();
    if (source && event.type.startsWith('xstate.done.actor.')) this.keeper?.handles(event);
    this.keeper?.noteCode();
    step.microsteps = 0;
    if (++step.deliveries > MAX_HOSTED_STEPS)
      return this.onError(this.root, new Error(`${this.root.id}: its actors answer each other without end`));
    const { system } = source ?? target;
    system._sendInspectionEvent({ type: '@xstate.event', sourceRef: source, actorRef: target, event });
    if (!this.has(target)) return target._send(event);
    this.scheduler.watchDeadlines(target);
    try {
      if (event === step.outsideEvent && source) event = eventForChild(this.snapshot.machine, target.logic, event);
    } catch (error) {
      return this.onError(this.root, error);
    }
    step.deliver(target, event);
  }

  #effect(effect: DeferredEffect): void {
    const step = this.#step;
    if (step && this.#host.defersEffects && !this.#sent) return void step.effects.push(effect);
    if (step) step.hasActed = true;
    effect.run();
  }

  onInspection(event: InspectionEvent): void {
    const step = this.#step;
    const actor = event.actorRef as unknown as TreeActor;
    if (event.type === '@xstate.microstep' && step?.trigger?.target === actor)
      step.trigger.selected ??= event._transitions;
    if (event.type === '@xstate.microstep' && step && event._transitions[0]?.eventType === '') step.hasEventless = true;
    if (step && event.type === '@xstate.microstep' && ++step.microsteps > MAX_HOSTED_STEPS)
      assert(false, `${actor.id}: ${MAX_HOSTED_STEPS} microsteps for one event; look for a loop of transitions`);
    else if (step && event.type === '@xstate.action' && !this.keeper && !event.action.type.startsWith('xstate.'))
      step.hasActed = step.hasRunAction = true;
    this.#host.inspect(event);
  }
}
