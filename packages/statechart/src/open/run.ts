import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { ActorStandIn, nameUnnamed, PARENT, ParentStandIn, parentOf, pathOf } from '../actor.ts';
import { VirtualEnvironment } from '../ambient/environment.ts';
import { assert } from '../assert.ts';
import type { SynodError } from '../errors.ts';
import { type ComputedDeadline, isNamedIn, type WaitingDeadline, watchDeadline } from '../waiting-deadline.ts';
import type { CalledAction } from '../with-executor.ts';
import { type ActionHost, performAction, type TimerRequest } from './actions.ts';
import { ActorTreeDraft } from './draft.ts';
import { eventLoopError, handlesErrorOf, isUserCodeError, MAX_EVENTS_PER_INSTANT, wildcardError } from './failures.ts';
import { dueEventOf } from './hosted.ts';
import type { ActorTreeState, PureActorRef, PureActorState, PureStepInput, PureStepResult } from './open-world.ts';
import type { InternedOutcomes } from './outcomes.ts';
import { machinePlaceOf, PureStepRecorder } from './record.ts';
import { createRootRef, type SharedStepState } from './shared-state.ts';
import { silenced } from './silenced.ts';
import { firstSnapshot, type StartingPoint } from './starting-point.ts';
import { ActorWorkQueue } from './work-queue.ts';

/** XState removes the input from the snapshot of an actor that has ended. */
const NO_INPUT = { input: undefined };

type State = PureActorState['snapshot'];

/**
 * Executes one step of a `PureMachine` until all actors are idle, in the same order as XState 5.33 (checked by
 * packages/testgen/test/world). It never modifies the previous state.
 */
export class StepExecution implements ActionHost {
  readonly #shared: SharedStepState<StepExecution>;
  readonly draft: ActorTreeDraft;
  /** The number of earlier steps that used random numbers. */
  readonly #drawn: number;
  #environment: VirtualEnvironment | undefined;
  readonly #queues = new Map<PureActorRef, ActorWorkQueue>();
  #events = 0;
  #from: StartingPoint | undefined;
  /** The deadline of the next action. */
  #nextDeadline: WaitingDeadline | undefined;
  readonly #record: PureStepRecorder;

  constructor(shared: SharedStepState<StepExecution>, world: ActorTreeState) {
    this.#shared = shared;
    this.draft = new ActorTreeDraft(world);
    this.#drawn = world.drawn;
    this.#record = new PureStepRecorder(shared);
  }

  get environment(): VirtualEnvironment {
    this.#environment ??= new VirtualEnvironment(this.draft, this.#drawn);
    return this.#environment;
  }

  finish(): PureStepResult {
    return this.#record.step(this.draft.finish(this.#environment?.drawn ?? this.#drawn));
  }

  start(machine: AnyStateMachine, input: unknown, from?: StartingPoint): void {
    this.#from = from;
    const tellParent = (event: EventObject) => this.#shared.current.#record.told({ path: PARENT, event });
    const ref = createRootRef(this.#shared, machine, input, tellParent);
    this.adopt(ref);
    this.#initialise(ref);
    this.begin(ref);
  }

  apply(stimulus: PureStepInput): void {
    if (stimulus.kind === 'send') {
      if (stimulus.event.type === '*') throw wildcardError();
      const { ref } = stimulus.path ? this.draft.running(stimulus.path, stimulus.nth) : this.draft.root;
      return this.#deliver(ref, stimulus.event);
    }
    if (stimulus.kind === 'wait') return this.#wait(stimulus.ms, stimulus.lateMs);
    if (stimulus.kind === 'fire') {
      const { target, event } = this.draft.fire(stimulus.index);
      return this.relay(target, event);
    }
    const { ref, snapshot } = this.draft.running(stimulus.path, stimulus.nth);
    switch (stimulus.kind) {
      case 'done':
        return this.#update(ref, { ...snapshot, status: 'done', output: stimulus.output, ...NO_INPUT } as State);
      case 'fail':
        return this.#update(ref, { ...snapshot, status: 'error', error: stimulus.error, ...NO_INPUT } as State);
      case 'relay':
        assert(ref._parent, `${stimulus.path} has a parent`);
        return this.#deliver(ref._parent, stimulus.event);
      case 'next':
        return this.#update(ref, { ...snapshot, context: stimulus.value } as unknown as State);
    }
  }

  /** Takes over a new actor by redirecting its methods to the current step, so that XState never starts it. */
  adopt(ref: PureActorRef): void {
    const shared = this.#shared;
    nameUnnamed(ref, (kind) => this.draft.count(kind));
    const { path } = this.draft.add(ref);
    Object.assign(ref, {
      _initState: () => shared.current.#initialise(ref),
      start: () => shared.current.begin(ref),
      getSnapshot: () => shared.current.draft.snapshotOf(ref),
      send: (event: EventObject) => shared.current.relay(ref, event),
      _send: (event: EventObject) => shared.current.relay(ref, event),
      on: () => ({ unsubscribe: () => {} }),
      subscribe: () => ({ unsubscribe: () => {} }),
      toJSON: () => ({ actor: path }),
    });
  }

  microstep(ref: PureActorRef, transitions: readonly object[]): void {
    this.#record.microstep(
      ref,
      transitions,
      this.#shared.instrumented(ref.logic as AnyStateMachine).internedTransitions,
    );
  }

  asked(outcomes: InternedOutcomes, outcome: boolean): void {
    this.#record.asked(outcomes, outcome);
  }

  defer(ref: PureActorRef, task: () => void): void {
    const queue = this.#queueOf(ref);
    if (queue.deferred) queue.deferred.push(task);
    else queue.deferred = [task];
  }

  emit(ref: PureActorRef, event: EventObject): void {
    this.#record.emitted({ path: pathOf(ref), event });
  }

  followNextTimer(started: ComputedDeadline, context: unknown): void {
    if (isNamedIn(Object(started.self).logic, started)) this.#nextDeadline = watchDeadline(started, context);
  }

  /** Executes an action, or defers it until its actor has started. */
  act(ref: PureActorRef, { type, params, exec, info }: CalledAction): void {
    const runs = exec && !type.startsWith('xstate.') && this.#shared.wholeApp?.runsAction(exec, [info, params]);
    const waiting = this.#nextDeadline;
    this.#nextDeadline = undefined;
    const task = () => {
      if (type.startsWith('xstate.')) return performAction(this, ref, type, params as Record<string, unknown>, waiting);
      const { context } = info as Pick<AnyMachineSnapshot, 'context'>;
      this.#record.action({ path: pathOf(ref), type, params, context, ...(runs && { hasRun: true }) });
      if (runs) silenced(exec)(info as never, params);
    };
    if (this.isStarted(ref)) task();
    else this.defer(ref, task);
  }

  relay(target: PureActorRef, event: EventObject): void {
    if (this.#shared.isMuted) return;
    const other: unknown = target;
    if (other instanceof ParentStandIn) return other.send(event);
    if (other instanceof ActorStandIn) return this.#record.told({ path: other.id, event });
    if (this.#shared.wholeApp && !event.type.startsWith('xstate.'))
      this.#record.sent({ path: pathOf(target), event, isStopped: this.draft.snapshotOf(target).status !== 'active' });
    this.#deliver(target, event);
  }

  #deliver(target: PureActorRef, event: EventObject): void {
    const actor = this.draft.get(target);
    if (actor?.snapshot.status !== 'active') return;
    if (actor.kind === 'transition' && this.#shared.wholeApp)
      return this.#update(target, target.logic.transition(actor.snapshot, event, this.#shared.scopeOf(target)));
    if (actor.kind !== 'machine') return this.#record.told({ path: actor.path, event });
    const queue = this.#queueOf(target);
    if (queue.mailbox) queue.mailbox.push(event);
    else queue.mailbox = [event];
    if (actor.started) this.#drain(target, queue);
  }

  #queueOf(ref: PureActorRef): ActorWorkQueue {
    let queue = this.#queues.get(ref);
    if (!queue) {
      queue = new ActorWorkQueue();
      this.#queues.set(ref, queue);
    }
    return queue;
  }

  isStarted(ref: PureActorRef): boolean {
    return this.draft.get(ref)?.started === true;
  }

  stop(ref: PureActorRef): void {
    const actor = this.draft.get(ref);
    if (!actor) return;
    if (actor.kind === 'machine' && actor.started && actor.snapshot.status === 'active')
      return this.relay(ref, { type: 'xstate.stop' });
    this.#remove(ref);
  }

  arm(source: PureActorRef, timer: TimerRequest): void {
    this.draft.arm(source, timer);
  }

  cancel(source: PureActorRef, id: string): void {
    this.draft.cancel(source, id);
  }

  unregister(ref: PureActorRef): void {
    this.draft.unregisterStopped(ref);
  }

  #wait(ms: number, lateMs = 0): void {
    assert(ms >= 0, `a wait of ${ms} ms goes back in time`);
    this.draft.suspend(lateMs);
    for (let left = ms; ;) {
      const { passedMs, timer } = this.draft.pass(left);
      if (!timer) return;
      if (passedMs > 0) this.#events = 0;
      left -= passedMs;
      this.relay(timer.target, dueEventOf(timer.event, this.#shared.hosted, lateMs));
    }
  }

  #initialise(ref: PureActorRef): void {
    const { logic, options } = ref;
    const actor = this.draft.get(ref);
    const scope = this.#shared.scopeOf(ref);
    assert(actor, 'an actor is adopted before it has a state');
    let snapshot: State;
    if (actor.kind === 'machine') {
      const own = this.#shared.instrumented(logic as AnyStateMachine);
      const made = this.#record.attempt(ref, () => firstSnapshot(own, scope, options.input, this.#from));
      if (made.failure && !parentOf(ref)) throw made.failure;
      if (made.failure) this.#queueOf(ref).startError = made.failure;
      snapshot = made.snapshot;
    } else snapshot = logic.getInitialSnapshot(scope, options.input);
    this.draft.set(ref, { snapshot });
    // XState's actor constructor reads `_snapshot` after this call.
    (ref as { _snapshot?: unknown })._snapshot = snapshot;
  }

  begin(ref: PureActorRef): void {
    const actor = this.draft.get(ref);
    if (!actor || actor.started) return;
    if (ref.options.systemId !== undefined) this.draft.register(ref.options.systemId, ref);
    this.#record.born(ref);
    this.draft.set(ref, { started: true });
    const failure = this.#queues.get(ref)?.startError;
    if (failure) return this.#fail(ref, actor.snapshot, failure);
    this.#update(ref, actor.snapshot);
    this.#drain(ref, this.#queueOf(ref));
  }

  #drain(ref: PureActorRef, queue: ActorWorkQueue): void {
    if (queue.isBusy) return;
    queue.isBusy = true;
    try {
      for (let event = queue.mailbox?.shift(); event; event = queue.mailbox?.shift()) this.#process(ref, event);
    } finally {
      queue.isBusy = false;
    }
  }

  #process(ref: PureActorRef, event: EventObject): void {
    const actor = this.draft.get(ref);
    if (actor?.snapshot.status !== 'active') return;
    if (++this.#events > MAX_EVENTS_PER_INSTANT)
      throw eventLoopError(machinePlaceOf(this.draft.root.ref), this.#record.transitions);
    const { logic } = this.#shared.instrumented(ref.logic as AnyStateMachine);
    const scope = this.#shared.scopeOf(ref);
    const before = actor.snapshot as AnyMachineSnapshot;
    const { snapshot, failure } = this.#record.attempt(
      ref,
      () => logic.transition(before, event, scope),
      event,
      before,
    );
    if (failure) return this.#fail(ref, snapshot, failure);
    this.#update(ref, snapshot);
    if (event.type === 'xstate.stop') this.#remove(ref);
  }

  /** Like XState's `update`: stores the snapshot, runs deferred tasks, and notifies the parent. */
  #update(ref: PureActorRef, snapshot: State): void {
    this.draft.set(ref, { snapshot });
    const tasks = this.#queues.get(ref)?.deferred;
    for (let task = tasks?.shift(); task; task = tasks?.shift()) task();
    if (snapshot.status === 'active') this.draft.moveDeadlines(ref);
    const parent = parentOf(ref) as PureActorRef | undefined;
    const { id } = ref;
    if (snapshot.status === 'active') {
      if (parent && ref.options.syncSnapshot) this.relay(parent, { type: `xstate.snapshot.${id}`, snapshot } as never);
      return;
    }
    if (snapshot.status === 'stopped') return;
    this.#forget(ref);
    this.draft.end(ref);
    if (!parent) return;
    const { output, error } = snapshot;
    if (snapshot.status === 'done')
      this.relay(parent, { type: `xstate.done.actor.${id}`, output, actorId: id } as never);
    else this.relay(parent, { type: `xstate.error.actor.${id}`, error, actorId: id } as never);
  }

  /** Passes a machine's error to its parent if the parent handles it. Otherwise throws it. */
  #fail(ref: PureActorRef, snapshot: State, failure: SynodError): void {
    const parent = ref._parent && this.draft.get(ref._parent);
    if (!isUserCodeError(failure) || !handlesErrorOf(parent, ref.id)) throw failure;
    this.#queueOf(ref).deferred = undefined;
    this.#update(ref, snapshot);
  }

  #remove(ref: PureActorRef): void {
    for (const gone of this.draft.remove(ref)) this.#forget(gone);
  }

  /** Discards the queued events of an actor that has ended. */
  #forget(ref: PureActorRef): void {
    const queue = this.#queues.get(ref);
    if (queue) queue.mailbox = undefined;
  }
}
