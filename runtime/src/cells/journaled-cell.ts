import { type Address, actorOf, address, type Message, nodeOf, SynodError } from '@synod/protocol';
import { type DurableChange, describeError } from '@synod/protocol/internal';
import { logicKindOf, withCaller } from '@synod/statechart/internal';
import { type HostedTimer, hasEffects, type StepTransaction, type Versions } from '@synod/statechart/internal/host';
import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import type { Timer } from '../clock.ts';
import type { CellHost } from '../host.ts';
import type { ArrivedMessage } from '../mailbox.ts';
import type { Storage } from '../storage/storage.ts';
import { nameTakenError } from '../system-errors.ts';
import { SYSTEM_ACTOR } from '../watches.ts';
import { ActorCell } from './actor-cell.ts';
import type { CellRegistry } from './cells.ts';
import { ACTOR_FIELD, actorFieldChanges, outputsOf, type StepCause } from './hosting-cell.ts';
import { type ActorJournal, causeOf, type JournalCause, type JournalEntry, type JournalReceipt } from './journal.ts';
import type { CellOptions } from './types.ts';

const isPromise = ({ logic }: { readonly logic: AnyActorLogic }): boolean => logicKindOf(logic) === 'promise';

function causesOf(
  step: StepTransaction,
  { entry, start, isTimer }: StepCause,
  followsEffects: boolean,
): JournalCause[] {
  if (followsEffects) return step.triggers.map((trigger) => causeOf(trigger));
  const origin = entry?.receipt ? 'dispatched' : isTimer ? 'timer' : undefined;
  return start ? [] : step.triggers.map((trigger) => causeOf(trigger, origin));
}

/** A persisted machine whose steps go to a journal. System snapshots leave it out. */
export class JournaledCell extends ActorCell {
  /** Unloading and restoring the actor must be invisible to its machine. */
  readonly restoresSilently = true;
  #restarting: SynodError | undefined;
  readonly #journal: ActorJournal;
  readonly #sender = address(SYSTEM_ACTOR, nodeOf(this.address));
  readonly #cells: CellRegistry;
  /** The last step, while it may still be written or undone. */
  #entry: JournalEntry | undefined;
  #changes: readonly DurableChange[] | undefined;
  #isFinal = false;
  /** The causes of the step whose effects have yet to run. */
  #causes: readonly JournalCause[] | undefined;
  /** The cause of the step that is being undone. */
  #failing: JournalCause | undefined;
  /** The starts of the promises that are left to the actor's next host. */
  #unstarted: StepTransaction['effects'] | undefined;

  constructor(
    { host, cells }: { readonly host: CellHost; readonly cells: CellRegistry },
    at: Address,
    machine: AnyStateMachine,
    { journal, input, version, migrate }: Versions & { readonly input: unknown; readonly journal: ActorJournal },
  ) {
    const storage: Pick<Storage, 'recover' | 'write' | 'erase'> = {
      recover: async () => journal.read() && { [ACTOR_FIELD]: journal.read() },
      write: (_, changes) => this.#write(changes),
      erase: () => this.#write(undefined),
    };
    const own: CellHost = {
      ...host,
      storage: storage as Storage,
      send: (from, to, ...rest) => to === journal.ownAddress || host.send(from, to, ...rest),
      crashed: (actor, error, directive) =>
        directive === 'park' ? journal.parked(error) : host.crashed(actor, error, directive),
      terminated(name, reason) {
        cells.services.delete(name);
        host.terminated(name, reason);
      },
    };
    super(own, at, machine, { input, version, migrate, persist: true, hostFields: false } as CellOptions);
    this.#journal = journal;
    this.#cells = cells;
  }

  /** The actors of its promises, callbacks and observables. */
  get effects(): object[] {
    return [...(this.live?.living ?? [])].filter(hasEffects);
  }

  /** The actors of the promises that run, or will once their step is stored. */
  get promises(): object[] {
    return [...(this.live?.living ?? [])].filter(
      (actor) => isPromise(actor) && !this.#unstarted?.some((each) => each.actor === actor),
    );
  }

  /**
   * Adds the actor to its system and starts it. Call `remove` if that fails. With `isRestart`, a first step or an
   * effect that throws leads to further restarts instead.
   */
  add(isRestart = false): Promise<void> {
    const name = actorOf(this.address);
    if (this.#cells.has(name)) throw nameTakenError(name, nodeOf(this.address));
    this.#cells.set(name, this).services.add(name);
    if (isRestart) this.phase = 'backingOff';
    return this.start();
  }

  /** Ends the actor at once, and frees its name. */
  remove(): void {
    const name = actorOf(this.address);
    this.kill();
    if (this.#cells.get(name) !== this) return;
    this.host.tracer.record({ type: 'stop', actor: this.address });
    this.snapshots.complete();
    this.host.terminated(name, 'stopped');
  }

  dispatch(event: Message, receipt: JournalReceipt): void {
    if (this.phase === 'backingOff' && this.#restarting) return receipt.reject(this.#restarting);
    if (this.#unstarted) this.post({ kind: 'task', run: () => this.#startPromises() });
    const { host, address: to } = this;
    const from = this.#sender;
    // The router's lookups are slow with many actors. It is needed only to trace the event or to refuse it.
    if (host.tracer.watched || host.instruments.spans || this.phase !== 'running' || this.mailbox.length > 0)
      return host.send(from, to, event, undefined, receipt);
    this.post({ kind: 'message', id: host.tracer.tick(), from, to, message: event, traceparent: undefined, receipt });
  }

  /** An overdue timer reaches the mailbox before the event that has restored the actor, also under a virtual clock. */
  override setTimer(timer: HostedTimer, ms: number): Timer {
    if (ms > 0 || this.phase === 'running' || !this.recovered) return super.setTimer(timer, ms);
    this.postTimer(timer);
    return { cancel() {} };
  }

  protected override eventOf(entry: ArrivedMessage): Message {
    const by = (entry.receipt as JournalReceipt | undefined)?.by;
    return by === undefined ? super.eventOf(entry) : withCaller(super.eventOf(entry), by);
  }

  protected override undoing(step: StepTransaction, cause: StepCause, followsEffects: boolean): void {
    this.#failing = causesOf(step, cause, followsEffects).at(-1) ?? (followsEffects ? this.#causes?.[0] : undefined);
  }

  #report(error: unknown, entry: ArrivedMessage | undefined): void {
    const cause = this.#failing;
    this.#failing = undefined;
    this.#journal.failed?.({ error, cause, receipt: entry?.receipt });
  }

  /** An undo cannot take back changes in place, so the actor is restored from the journal then. Its mailbox stays. */
  protected override refuse(type: string, error: unknown, entry: ArrivedMessage | undefined, hasActed: boolean) {
    const notify = super.refuse(type, error, entry, hasActed);
    const isIntact = this.#matchesJournal();
    if (isIntact || entry) this.#report(error, entry);
    if (isIntact) return notify;
    // A restarted callback may send the same event again, so its restarts are delayed and counted.
    if (entry) this.#restoreNow();
    else this.fail(error);
    return notify;
  }

  #restoreNow(): void {
    this.phase = 'backingOff';
    this.#restarting = undefined;
    this.release();
    this.start().catch((cause: unknown) => this.hasEnded || this.fail(cause));
  }

  #matchesJournal(): boolean {
    try {
      return this.#journal.matches?.(this.save()) ?? true;
    } catch {
      return false;
    }
  }

  /** Also rejects the waiting callers, because restarts may keep failing for half a minute. */
  protected override fail(cause: unknown, entry?: ArrivedMessage): void {
    this.#report(cause, entry);
    super.fail(cause, entry);
    const text = `${this.address} is restarting; try again later. It failed with: ${describeError(cause)}`;
    this.#restarting = new SynodError('ACTOR_CRASHED', text, { cause });
    for (const waiting of this.mailbox.drain()) {
      if (waiting.receipt) waiting.receipt.reject(this.#restarting);
      else this.post(waiting);
    }
    this.#journal.promisesChanged?.();
  }

  protected override changesOf(step: StepTransaction, cause: StepCause, followsEffects: boolean) {
    const { entry, start } = cause;
    const { hasChanged } = step;
    const causes = causesOf(step, cause, followsEffects);
    this.#causes = step.effects.length > 0 ? causes : undefined;
    // The journal must record a request or a message even if the machine has not changed.
    step.isDirty ||= (entry?.receipt !== undefined && !followsEffects) || step.emitted.length > 0;
    if (!hasChanged && !step.isDirty) {
      this.#entry = undefined;
      return undefined;
    }
    const record = this.save(step);
    let isBusy = false;
    for (const actor of this.live?.living ?? []) isBusy ||= hasEffects(actor) && !step.stopped.includes(actor);
    const isRestore = !!start?.record && !followsEffects && step.deliveries === 0 && step.emitted.length === 0;
    const appended = this.#journal.append({
      record,
      causes,
      hasChanged,
      outputs: outputsOf(step),
      receipt: entry?.receipt,
      isBusy,
      isRestore,
    });
    if (isBusy && this.#journal.isLeaving) this.#leavePromises(step);
    if (appended) step.onKeep(appended.keep);
    this.#entry = appended;
    this.#isFinal = !start && step.effects.length === 0;
    this.#changes = appended && actorFieldChanges(record);
    return this.#changes;
  }

  /** Leaves the new promises of a step unstarted, unless another actor or a waiting event could stop them. */
  #leavePromises({ effects, stopped }: StepTransaction): void {
    const running = [...(this.live?.living ?? [])].filter((actor) => hasEffects(actor) && !stopped.includes(actor));
    const starts = effects.filter(({ kind, actor }) => kind === 'start' && isPromise(actor) && running.includes(actor));
    if (starts.length < running.length || this.mailbox.length > 0) return;
    for (const start of starts) effects.splice(effects.indexOf(start), 1);
    this.#unstarted = starts;
  }

  #startPromises(): void {
    const { live } = this;
    const starts = this.#unstarted?.filter(({ actor }) => live?.living.has(actor)) ?? [];
    this.#unstarted = undefined;
    if (live) this.run(() => live.transact((step) => step.effects.push(...starts)), {});
  }

  /** A cell writes either the step that it has just taken, or the state before that step. */
  #write(changes: readonly DurableChange[] | undefined): Promise<void> {
    // A step that stored nothing has nothing to undo.
    if (!this.#entry) return Promise.resolve();
    const entry = this.#entry;
    // The entry holds the earlier state and the request, which must not stay in memory until the next step.
    if (this.#isFinal) this.#entry = undefined;
    return changes === this.#changes ? entry.written : entry.undo();
  }
}
