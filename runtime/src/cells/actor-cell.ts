import { type Address, actorOf, type Message, senderOf, withSender } from '@synod/protocol';
import type { MessageValidation } from '@synod/protocol/internal/host';
import type { TraceEvent } from '@synod/protocol/internal/trace';
import { type ActorPlace, describeError, withCaller } from '@synod/statechart/internal';
import {
  type ActorHost,
  type ActorRecord,
  type DroppedFields,
  HostedActor,
  type HostedTimer,
  inRealTime,
  isNewWarning,
  outcomeOfStep,
  type PromiseStart,
  type RestoreResult,
  restoreActor,
  SaveMemory,
  type StepTransaction,
  type Successor,
  saveActor,
  schemasOf,
  warnOfAdditions,
  warnOfRestore,
} from '@synod/statechart/internal/host';
import type { AnyStateMachine, EventObject, InspectionEvent } from 'xstate';
import { isAskAddress } from '../asks.ts';
import { withoutAsyncContext } from '../async-context.ts';
import { Cell } from '../cell.ts';
import { setTimerAt, type Timer, wallClockOf, wallTime } from '../clock.ts';
import type { CellHost } from '../host.ts';
import type { ArrivedMessage, MailboxEntry, MailboxTask } from '../mailbox.ts';
import { isPromise } from './actor-step.ts';
import { ActorTrace, runLogAction } from './actor-trace.ts';
import type { JournalReceipt } from './journal.ts';
import { bareProtocol } from './machine-cell.ts';
import { noteOutcome } from './outcomes.ts';
import { type RecordedActor, recordActor } from './recorded-actor.ts';
import { SavePolicy } from './save-policy.ts';
import type { CellOptions, StepCause } from './types.ts';
import { validateEvent } from './validate-event.ts';

const MANY_FINISHED = 200;

const hasFinished = (actor: HostedActor['root']): boolean => actor.getSnapshot().status !== 'active';

/** Runs any machine as a tree of actors, and feeds it messages, timers and the events of its effects. */
export abstract class ActorCell extends Cell implements ActorHost {
  override readonly isProtocol = false;
  abstract readonly defersEffects: boolean;
  place: ActorPlace | undefined;
  protected live: HostedActor | undefined;
  protected trace: ActorTrace | undefined;
  /** The step whose effects wait for the disk. */
  protected waiting: StepTransaction | undefined;
  protected readonly name = actorOf(this.address);
  readonly #options: CellOptions;
  readonly #policy: SavePolicy;
  readonly #schemas = schemasOf(this.protocol.machine);
  #memory: SaveMemory | undefined;
  #isAudited = true;
  /** The number of events from effects that wait in the mailbox. Later ones must not overtake them. */
  #queued = 0;
  /** During a shutdown: the starts of the promises that are left to the actor's next spawn. */
  #leftPromises: (() => void)[] | undefined;
  /** The promises that a shutdown has waited for, each with the function that ends that wait. */
  #awaitedPromises: Map<object, () => void> | undefined;

  constructor(host: CellHost, address: Address, machine: AnyStateMachine, options: CellOptions) {
    super(host, address, bareProtocol(machine), options.persist === true, options);
    this.#options = options;
    this.#policy = SavePolicy.of(host, machine);
  }

  /** The `system` of the machine's actors, while it runs. */
  get system(): object | undefined {
    return this.live?.root.system;
  }

  get services(): CellHost['services'] {
    return this.host.services;
  }

  /** The actors of the promises that run, or will once their step is stored. */
  get promises(): object[] {
    return [...(this.live?.living ?? [])].filter(isPromise);
  }

  /** Whether an event or the effects of a step wait. */
  get hasBacklog(): boolean {
    return this.phase === 'running' && (this.isHeld || this.mailbox.length > 0);
  }

  /** Resolves when the actor has taken the events that wait now and run their effects, or has ended or was parked. */
  caughtUp(): Promise<unknown> {
    return new Promise<void>((run) => {
      this.snapshots.parked$.subscribe({ next: () => run(), complete: run });
      this.post({ kind: 'task', run });
    });
  }

  /** The ends of its running promises, except of those that an earlier call has returned. */
  endsOfPromises(): Promise<void>[] {
    const awaited = this.#awaitedPromises ?? new Map();
    this.#awaitedPromises = awaited;
    const due = this.promises.filter((actor) => !awaited.has(actor));
    return due.map((actor) => new Promise((end) => awaited.set(actor, end)));
  }

  /** Until its next message, a persisted actor stores new promises without calling them. */
  leaveNewPromises(): void {
    if (this.isDurable && !this.hasBacklog) this.#leftPromises ??= [];
  }

  /** The promises that were left start before a message, which may stop them, or whose sender may wait for them. */
  override post(entry: MailboxEntry | MailboxTask): ArrivedMessage | undefined {
    if (this.#leftPromises && entry.kind === 'message') {
      for (const run of this.#leftPromises) super.post({ kind: 'task', run });
      this.#leftPromises = undefined;
    }
    return super.post(entry);
  }

  /** Takes a step, and has it stored or undone. */
  protected abstract run(take: () => StepTransaction, cause: StepCause): void;

  /** Called before the first step of a restored actor. */
  protected restored?(result: RestoreResult, dropped: readonly DroppedFields[] | undefined): void;

  /** Called before the machine ends. The result gets the events that are sent to its actors afterwards. */
  protected successor?(): Successor | undefined;

  /** Called before the step of a timer. */
  protected fired?(timer: HostedTimer): void;

  setTimer(timer: HostedTimer, ms: number): Timer {
    const { clock } = this.host;
    const fire = () => this.postTimer(timer);
    return inRealTime(() => (timer.isDeadline ? setTimerAt(clock, timer.dueAt, fire) : clock.setTimer(fire, ms)));
  }

  /** A promise whose deadline has passed does not start. */
  runPromise({ actor, args, create, hasMachineEnded }: PromiseStart): PromiseLike<unknown> {
    const { signal } = args;
    const left = this.#leftPromises;
    const timers = this.dueTimers();
    if (!timers && !left) return create(args);
    const text = `The machine "${this.protocol.machine.id}" has left the state of its promise "${actor.id}" before the promise could start or restart, as happens if a timer is overdue after downtime.`;
    const report = () => hasMachineEnded() || this.warn('PROMISE_ABANDONED', text);
    signal.addEventListener('abort', report);
    const call = async () => {
      signal.removeEventListener('abort', report);
      return signal.aborted || create(args);
    };
    return timers?.then(call) ?? new Promise((resolve) => left?.push(() => resolve(withoutAsyncContext(call))));
  }

  actionPending(action: Promise<unknown>): void {
    // Without `persist`, a rejection stays unhandled, as under `createActor`.
    if (!this.defersEffects) void action.then();
    this.host.actions.add(action, this.address);
  }

  /**
   * Resolves after the steps of the overdue timers, and with `isLate` after the current step.
   * Returns undefined if there are none.
   */
  dueTimers(isLate = false): Promise<void> | undefined {
    const now = this.wallTime();
    const due = this.live?.timers.filter(({ dueAt, delayMs }) => delayMs > 0 && dueAt < now) ?? [];
    if (due.length === 0 && !(isLate && this.isHeld)) return undefined;
    // The clock may not have posted them yet. A timer that is posted twice fires once.
    for (const timer of due.sort((a, b) => a.dueAt - b.dueAt)) this.postTimer(timer);
    return new Promise((run) => this.post({ kind: 'task', run }));
  }

  request(step: () => StepTransaction, { type }: EventObject): void {
    const { live } = this;
    const cause = { type: String(type).startsWith('xstate.') ? undefined : type };
    if (!this.isHeld && !this.isPaused && this.#queued === 0 && this.phase === 'running' && !this.hasExpired?.())
      return this.run(step, cause);
    this.#queued++;
    const run = () => {
      if (this.live !== live) return;
      this.#queued--;
      this.run(step, cause);
    };
    this.post({ kind: 'task', run });
  }

  present(): Iterable<TraceEvent> {
    if (this.phase !== 'running') return [];
    this.trace ??= new ActorTrace(this.host.tracer, this.address, this.recovered, this.live);
    return this.trace.present();
  }

  validate(message: Message): MessageValidation {
    return validateEvent(message);
  }

  wallTime(): number {
    return inRealTime(() => wallTime(this.host.clock));
  }

  get wallClock(): (() => number) | undefined {
    return wallClockOf(this.host.clock);
  }

  log(values: readonly unknown[]): void {
    runLogAction(this.host.tracer, this.address, values);
  }

  inspect(event: InspectionEvent): void {
    this.trace?.inspect(event);
  }

  effectFailed(thrown: unknown): void {
    const error = this.loggedError(thrown);
    const text = `An async action, a cleanup or a listener of ${this.address} failed: ${describeError(error)}`;
    this.host.warn('EFFECT_FAILED', text, error);
  }

  warn(code: string, text: string, { once = false } = {}): void {
    if (!once || isNewWarning(this.host.tracer, this.protocol.machine, text)) this.host.warn(code, text);
  }

  protected release(): void {
    const { live } = this;
    this.#memory = undefined;
    if (live && !this.#isAudited) this.#policy.audit(this.host, () => this.save());
    const successor = live && this.successor?.();
    this.waiting?.keep();
    this.live = this.waiting = undefined;
    this.isHeld = false;
    live?.end(successor);
    this.#reportEndedPromises();
    this.trace = undefined;
  }

  /** @throws SynodError `NOT_SERIALISABLE`. */
  protected save(step = this.waiting): ActorRecord {
    const live = this.live as HostedActor;
    return saveActor(this.name, live, this.#options, step?.stopped, this.#policy.options, this.#memory);
  }

  /** Saves the actor after a step, in a form that `store` accepts. If there is none, the step fails. */
  protected saveStep<T>(step: StepTransaction, store: (record: ActorRecord) => T): T | undefined {
    try {
      this.#memory ??= new SaveMemory();
      const stored = this.#policy.fit(this.host, () => store(this.save(step)), this.live?.keeper?.mayLoseData);
      // An audit skips the objects that an earlier one has seen, although they may have gained hidden fields.
      this.#isAudited = this.#policy.hasAudited && !this.#memory?.copies;
      if (step.deliveries > 1 && [...step.touched].some(hasFinished)) this.#checkChildren();
      return stored;
    } catch (error) {
      step.failure = { error };
      return undefined;
    }
  }

  protected copy(): RecordedActor {
    return recordActor(this.save(), this.wallTime());
  }

  /**
   * Creates or restores the actor, and returns a function that takes its first step.
   * With `isNew`, the record is not stored yet. An entity has no `seed`.
   */
  protected instantiate(
    seed: number | undefined,
    record: ActorRecord | undefined,
    dropped?: readonly DroppedFields[],
    isNew = false,
  ): () => StepTransaction {
    const { tracer } = this.host;
    this.#queued = 0;
    this.#memory = undefined;
    this.place = seed === undefined ? undefined : { address: this.address, seed };
    this.trace = tracer.watched ? new ActorTrace(tracer, this.address, this.recovered) : undefined;
    const first = record ? this.#restore(record, dropped, isNew) : this.#create();
    tracer.tick();
    return first;
  }

  protected take(entry: ArrivedMessage): void {
    this.host.tracer.tick();
    const receipt = entry.receipt as JournalReceipt | undefined;
    const by = receipt?.by;
    const refusal = receipt?.refusal?.();
    if (refusal) return receipt?.reject(refusal);
    let message: Message;
    try {
      message = this.parsedMessage(entry);
    } catch (error) {
      return this.refuse(entry.message.type, error, entry, false)();
    }
    const from = receipt?.from ?? entry.from;
    const received = withSender(message, from, this.host.clock.now());
    const event = by === undefined ? received : withCaller(received, by);
    this.trace?.taking(event, entry);
    const send = () => {
      const live = this.live as HostedActor;
      const before = live.snapshot;
      const step = live.send(event, receipt?.path, true);
      const isAsked = isAskAddress(from);
      const outcome = (isAsked || receipt?.handled) && !step.failure && outcomeOfStep(step);
      if (outcome) noteOutcome(entry, before, outcome, isAsked && !step.hasEventless);
      return step;
    };
    this.run(send, { type: String(event.type), entry });
  }

  /** Returns the output of the message's schema. @throws SynodError `MESSAGE_INVALID`. */
  protected parsedMessage({ message }: ArrivedMessage): Message {
    return this.#schemas ? this.#schemas.parseEvent(this.address, message) : message;
  }

  protected parsedInput(input: unknown): unknown {
    return this.#schemas ? this.#schemas.parseInput(this.address, input) : input;
  }

  protected postTimer(timer: HostedTimer): void {
    const eventOf = () => {
      this.fired?.(timer);
      this.trace?.observer.fired(timer.source as never, timer.event);
      return withSender(timer.event, senderOf(timer.event), this.host.clock.now());
    };
    const run = () => {
      this.host.tracer.tick();
      this.run(() => (this.live as HostedActor).fire(timer, eventOf), { isTimer: true });
    };
    this.post({ kind: 'task', run });
  }

  /** Makes a step final, so that it can no longer be undone. */
  protected settle(step: StepTransaction, isStart: boolean): void {
    step.keep();
    this.#reportEndedPromises();
    if (this.supervisor && !isStart && step.hasChanged) this.supervisor.progressed();
  }

  /**
   * Whether a restart after this failed step would repeat an action or a failed call, or go on as if no action had
   * failed. The event of an `entry` does not come again. Ask before the undo.
   */
  protected wouldRepeat(step: StepTransaction, undone: StepTransaction | undefined, { entry }: StepCause): boolean {
    // An actor that is not stored begins anew, so its promises are new ones.
    if (this.defersEffects && (step.hasRejection || undone?.hasRejection)) return true;
    return step.hasStarted ? step.isCutShort : step.hasRunAction && !entry;
  }

  /** Restarts tracing after a refusal. If the trace has parts of an undone step, the current state is recorded. */
  protected retrace(failed: StepTransaction, isAfterEffects: boolean): void {
    this.trace = undefined;
    if (!this.host.tracer.watched) return;
    const isOutdated = isAfterEffects || failed.microsteps > 0 || failed.deliveries > 1;
    for (const record of this.present()) if (isOutdated) this.host.tracer.record(record);
  }

  #reportEndedPromises(): void {
    if (!this.#awaitedPromises) return;
    const running = new Set(this.promises);
    for (const [actor, end] of this.#awaitedPromises) if (!running.has(actor)) end();
  }

  #checkChildren(): void {
    const { snapshot, living } = this.live as HostedActor;
    if (Object.keys(snapshot.children).length < living.size + MANY_FINISHED) return;
    const text = `An actor of the machine "${snapshot.machine.id}" stores over ${MANY_FINISHED} finished children with each step; remove them with stopChild, or give entities() the option finishedChildren: 'drop'.`;
    this.host.warn('CHILDREN_ACCUMULATE', text);
  }

  #create(): () => StepTransaction {
    const input = this.parsedInput(this.#options.input);
    this.live = new HostedActor(this.protocol.machine, this.name, { input }, this);
    return () => (this.live as HostedActor).start();
  }

  #restore(record: ActorRecord, dropped: readonly DroppedFields[] | undefined, isNew: boolean): () => StepTransaction {
    const { machine } = this.protocol;
    const restored = restoreActor(this.name, machine, record, this.#options, this, dropped);
    this.live = restored.actor;
    this.restored?.(restored, dropped);
    const isSameVersion = (record.machineVersion ?? 1) === (this.#options.version ?? 1);
    if (isSameVersion && !this.#options.shapes) warnOfAdditions(machine.id, restored, this.host);
    warnOfRestore(this.name, restored, this.host, this.host.tracer);
    return () => {
      const step = restored.start();
      step.isDirty ||= isNew;
      this.trace?.observer.restored();
      return step;
    };
  }
}
