import { type Address, actorOf, isSynodError } from '@synod/protocol';
import { type ActorOutput, type DurableChange, type TraceEvent, toEmitEffect } from '@synod/protocol/internal';
import { type ActorRecord, type HostedActor, type StepTransaction, saveActor } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { Cell } from '../cell.ts';
import type { CellHost } from '../host.ts';
import type { ArrivedMessage } from '../mailbox.ts';
import { actorCrashedError } from '../system-errors.ts';
import { ActorTrace } from './actor-trace.ts';
import { bareProtocol, normaliseAppEffect } from './machine-cell.ts';
import { SavePolicy } from './save-policy.ts';
import type { CellOptions } from './types.ts';

/** The durable field that holds a persisted machine. */
export const ACTOR_FIELD = 'actor';

/** The cause of a step, and the caller that waits for it. */
export interface StepCause {
  /** The event type. Unset for timers and promise results: refusing those would leave the machine waiting for ever. */
  readonly type?: string | undefined;
  readonly entry?: ArrivedMessage | undefined;
  readonly isTimer?: boolean;
  /** Set for the first step after a start: the stored record that was restored, if any. */
  readonly start?: { readonly record: unknown };
  /** Settles the promise of `spawn`. */
  readonly spawn?: { resolve(): void; reject(error: unknown): void } | undefined;
}

/** A stored step whose effects have just run. */
interface Stored {
  readonly step: StepTransaction;
  /** Whether the step was written. `hasChanged` cannot tell, because an effect that fails changes its actor. */
  readonly isWritten: boolean;
  readonly release: (isKept?: boolean) => void;
}

export const actorFieldChanges = (value: unknown): readonly DurableChange[] => [
  { field: ACTOR_FIELD, kind: 'value', value },
];

/**
 * Commits or undoes the steps of an app's machine. With `persist`, the order is: take the step, store it, run its
 * effects, send its messages. While effects wait, the actor handles no other event, so events sent by the effects come
 * first, as under `createActor`.
 */
export abstract class HostingCell extends Cell {
  override readonly isProtocol = false;
  protected readonly options: CellOptions;
  protected live: HostedActor | undefined;
  protected trace: ActorTrace | undefined;
  /** The step whose effects wait for the disk. */
  #waiting: StepTransaction | undefined;
  #isStopping = false;
  readonly #name = actorOf(this.address);
  readonly #policy: SavePolicy;
  #isAudited = true;

  constructor(host: CellHost, address: Address, machine: AnyStateMachine, options: CellOptions) {
    super(host, address, bareProtocol(machine), options.persist === true, options);
    this.options = options;
    this.#policy = SavePolicy.of(host, machine);
  }

  /** Whether the actor is about to start or restart from its stored state. */
  get isStarting(): boolean {
    return this.phase === 'starting' || this.phase === 'backingOff';
  }

  present(): Iterable<TraceEvent> {
    if (this.phase !== 'running') return [];
    this.trace ??= new ActorTrace(this.host.tracer, this.address, this.recovered, this.live);
    return this.trace.present();
  }

  /** Stops gracefully: effects that wait for the disk still run, and queued messages are still handled. */
  override stop(): Promise<void> {
    if (!this.isHeld) return super.stop();
    this.#isStopping = true;
    this.post({ kind: 'task', run: () => void super.stop() });
    return this.snapshots.ended();
  }

  /** Stops without another step or effect, so that nothing is written after an erasure. */
  stopNow(): Promise<void> {
    return super.stop();
  }

  override kill(): void {
    const isAwaited = this.#isStopping || this.hasEnded;
    super.kill();
    if (isAwaited) this.snapshots.complete();
  }

  protected override fail(error: unknown, entry?: ArrivedMessage): void {
    super.fail(error, entry);
    if (this.#isStopping) void super.stop();
  }

  protected release(): void {
    const { live } = this;
    if (live && !this.#isAudited) this.#policy.audit(this.host, () => this.save());
    this.#waiting?.keep();
    this.live = this.#waiting = undefined;
    this.isHeld = false;
    live?.end();
    this.trace = undefined;
  }

  /** @throws SynodError `NOT_SERIALISABLE`. */
  protected save(step = this.#waiting): ActorRecord {
    return saveActor(this.#name, this.live as HostedActor, this.options.version, step?.stopped, this.#policy.options);
  }

  /** Returns the changes to store for a step. If it throws, the step is undone. */
  protected changesOf(
    step: StepTransaction,
    _: StepCause,
    _followsEffects: boolean,
  ): readonly DurableChange[] | undefined {
    return step.hasChanged ? actorFieldChanges(this.save(step)) : undefined;
  }

  /** Called before a failed step is undone. */
  protected undoing?(step: StepTransaction, cause: StepCause, followsEffects: boolean): void;

  /** Takes a step, and commits or undoes it. If `take` runs the effects of a stored step, `before` is that step. */
  protected run(take: () => StepTransaction, cause: StepCause, before?: Stored): void {
    const { live } = this;
    this.isHeld = true;
    const step = take();
    let changes: readonly DurableChange[] | undefined;
    try {
      if (this.live === live && !step.failure && this.isDurable)
        changes = this.#policy.fit(this.host, () => this.changesOf(step, cause, before !== undefined));
      if (changes) this.#isAudited = this.#policy.hasAudited;
    } catch (error) {
      step.failure = { error };
    }
    if (!live || this.live !== live) return this.#interrupted(step, cause, before);
    if (step.failure) return this.#undo(live, step, cause, before);
    this.phase = 'running';
    this.#waiting = step;
    if (before) this.#keep(before, cause);
    for (const snapshot of step.snapshots) this.snapshots.next(snapshot);
    // Once the effects of an event have run, it can no longer be refused.
    const rest = before ? { entry: cause.entry } : cause;
    if (this.live === live) this.#commit(live, step, changes, rest);
    else this.#interrupted(step, rest);
  }

  #commit(
    live: HostedActor,
    step: StepTransaction,
    changes: readonly DurableChange[] | undefined,
    cause: StepCause,
  ): void {
    const { entry, spawn } = cause;
    const outputs = outputsOf(step);
    const lost = (error: unknown) => this.#lost(error, cause);
    if (step.effects.length > 0 || (spawn && changes)) {
      const stored = (release: Stored['release']) =>
        this.live === live
          ? this.run(() => live.runEffects(step), cause, { step, isWritten: !!changes, release })
          : this.#interrupted(step, cause, { step, isWritten: !!changes, release });
      return this.conclude({ outputs, changes, isActive: true, stored, lost });
    }
    const { snapshot } = live;
    this.#settle(step, cause);
    this.#waiting = undefined;
    this.conclude({ outputs, changes, isActive: true, lost });
    if (entry?.receipt) this.writer.outbox.push(() => entry.receipt?.resolve(snapshot));
    spawn?.resolve();
    // If the last write fails, the actor must restart like any other.
    if (snapshot.status !== 'active') return this.writer.outbox.push(() => void this.stopNow());
    this.isHeld = false;
    this.schedule();
  }

  /** Makes a step final, so that it can no longer be undone. */
  #settle(step: StepTransaction, { start }: StepCause): void {
    step.keep();
    if (this.supervisor && !start && step.hasChanged) this.supervisor.progressed();
  }

  #keep({ step, release }: Stored, cause: StepCause): void {
    this.#settle(step, cause);
    cause.spawn?.resolve();
    const outputs = cause.spawn ? outputsOf(step) : [];
    if (!outputs.some(({ kind }) => kind === 'emit')) return release();
    // Delay the outputs, so that the caller of `spawn` can subscribe before the first events are emitted.
    this.writer.outbox.push(() => release(), new Promise((resolve) => this.host.later(resolve)), outputs);
  }

  #undo(live: HostedActor, step: StepTransaction, cause: StepCause, before?: Stored): void {
    const error = step.failure?.error;
    // Keep a step once one of its promises has started: it may have had external effects, such as a payment.
    const undone = before && !step.hasStarted ? before.step : undefined;
    if (before && !undone) this.#keep(before, cause);
    else before?.release(false);
    if (this.live !== live) return this.#interrupted(step, cause);
    this.undoing?.(step, cause, before !== undefined);
    this.trace?.observer.abandon(live.root as never);
    this.#waiting = undefined;
    const isRefusable = !before || undone !== undefined;
    if (cause.start && isRefusable) return this.#undoStart(step, cause, before);
    const isStored = undone && before?.isWritten;
    const restart = undone ? live.undo(step, undone) : live.undo(step);
    try {
      if (isStored) this.conclude({ outputs: [], changes: actorFieldChanges(this.save()), isActive: true });
    } catch (unstorable) {
      // An action has changed the earlier context in place.
      return this.fail(unstorable, cause.entry);
    }
    if (live.snapshot !== this.snapshots.latest) this.snapshots.next(live.snapshot);
    if (this.live !== live) return this.#interrupted(undefined, cause);
    // A restarted callback may send the same event again, which would loop forever.
    const mayRepeat = restart && !cause.entry;
    if (cause.type === undefined || mayRepeat || !isRefusable || !this.containsFailures)
      return this.fail(error, cause.entry);
    const notify = this.refuse(cause.type, error, cause.entry, step.hasActed);
    if (isStored) this.writer.outbox.push(notify, undefined, [], (lost) => this.#lost(lost, cause));
    else notify();
    this.#retrace(step.microsteps > 0 || step.deliveries > 1 || undone !== undefined);
    this.isHeld = false;
    if (restart && this.live === live) this.run(restart, {});
    else this.schedule();
  }

  /** Handles a failed first step, and restores the previous content of the storage. */
  #undoStart(step: StepTransaction, { start, spawn }: StepCause, stored: Stored | undefined): void {
    const error = step.failure?.error;
    const [{ storage }, name] = [this.host, this.#name];
    for (const each of [step, stored?.step]) each?.keep();
    if (!spawn) return this.fail(error);
    const isWritten = stored?.isWritten;
    this.kill();
    const reverted =
      isWritten && (start?.record ? storage.write(name, actorFieldChanges(start.record)) : storage.erase(name));
    Promise.resolve(reverted).then(() => spawn.reject(error), spawn.reject);
  }

  /**
   * Restarts tracing after an undo. With `isOutdated`, the trace has parts of the undone step, so the current state is
   * recorded.
   */
  #retrace(isOutdated: boolean): void {
    this.trace = undefined;
    if (!this.host.tracer.watched) return;
    for (const record of this.present()) if (isOutdated) this.host.tracer.record(record);
  }

  /** Handles an actor that was erased or killed during a step. */
  #interrupted(step: StepTransaction | undefined, cause: StepCause, before?: Stored): void {
    step?.keep();
    before?.release();
    const error = actorCrashedError(this.address, 'it was erased or killed during the step');
    if (cause.entry) this.reject(cause.entry, error);
    cause.spawn?.reject(error);
  }

  #lost(error: unknown, { entry, spawn }: StepCause): void {
    const isKilled = isSynodError(error, 'SYSTEM_STOPPED');
    if (entry) this.reject(entry, isKilled ? error : actorCrashedError(this.address, error), !isKilled);
    if (!spawn) return;
    this.kill();
    spawn.reject(error);
  }
}

/** Collects the messages of the root and all its children. As in XState, only the root's other events are emitted. */
export function outputsOf(step: StepTransaction): readonly ActorOutput[] {
  const outputs: ActorOutput[] = [];
  for (const { event, isRoot } of step.emitted) {
    const effect = normaliseAppEffect(toEmitEffect(event));
    if (effect.kind === 'emit' && isRoot) outputs.push(effect);
    if (effect.kind !== 'send') continue;
    const { message, early } = effect;
    for (const to of effect.to) outputs.push({ kind: 'send', to, message, ...(early && { early }) });
  }
  return outputs;
}
