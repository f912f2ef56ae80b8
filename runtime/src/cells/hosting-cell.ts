import { isSynodError, SynodError } from '@synod/protocol';
import { ENTITY_OUTBOX } from '@synod/protocol/internal/define';
import type { DurableChange, DurableState } from '@synod/protocol/internal/host';
import {
  type ActorRecord,
  type DroppedFields,
  type HostedActor,
  type PromiseStart,
  type RestoreResult,
  resolvePromise,
  type StepTransaction,
} from '@synod/statechart/internal/host';
import { withoutAsyncContext } from '../async-context.ts';
import { actorCrashedError } from '../system-errors.ts';
import { ActorCell } from './actor-cell.ts';
import { ACTOR_FIELD, actorFieldChanges } from './actor-field.ts';
import { KeptOutputs } from './kept-outputs.ts';
import { type RecordedActor, toStoredActor } from './recorded-actor.ts';
import { outputsOf, refuseUnsendable } from './step-outputs.ts';
import type { StepCause } from './types.ts';

/** The durable field that holds what migrations have dropped. */
export const DROPPED_FIELD = 'synod.dropped';

export const droppedFieldChange = (value: readonly DroppedFields[] = []): DurableChange => ({
  field: DROPPED_FIELD,
  kind: 'value',
  value,
});

/** A stored step whose effects have just run. */
interface Stored {
  readonly step: StepTransaction;
  /** Whether the step was written. `hasChanged` cannot tell, because an effect that fails changes its actor. */
  readonly isWritten: boolean;
  readonly release: (isKept?: boolean) => void;
}

/** Only an entity has an outbox, so the step of another actor would lose these messages. */
function refuseEntityMessages(step: StepTransaction): void {
  if (step.failure || !step.emitted.some(({ event }) => 'to' in event && event.to === ENTITY_OUTBOX)) return;
  const text = 'sendToEntity works only in an entity; run this machine with entities().';
  step.failure = { error: new SynodError('ENTITY_REQUIRED', text) };
}

/**
 * Commits or undoes the steps of an app's machine. With `persist`, the order is: take the step, store it, run its
 * effects, send its messages. While effects wait, the actor handles no other event, so events sent by the effects come
 * first, as under `createActor`.
 */
export class HostingCell extends ActorCell {
  readonly defersEffects = this.isDurable;
  /** Set while the machine starts, if its migration changes the dropped fields. */
  #dropped: { readonly before: readonly DroppedFields[]; readonly after: readonly DroppedFields[] } | undefined;
  readonly #outputs = this.isDurable ? new KeptOutputs() : undefined;

  /** Whether the actor is about to start or restart from its stored state. */
  get isStarting(): boolean {
    return this.phase === 'starting' || this.phase === 'backingOff';
  }

  /** A kept output is a part of the restart's first step, so it precedes timers, requests and other promises. */
  override runPromise(start: PromiseStart): PromiseLike<unknown> {
    const outputs = this.#outputs;
    if (!outputs) return super.runPromise(start);
    const { actor, args, create } = start;
    const kept = outputs.outputOf(actor);
    if (kept) {
      resolvePromise(actor, kept.output);
      return new Promise(() => {});
    }
    const call = () => super.runPromise({ ...start, create: (given) => outputs.follow(actor, create(given)) });
    const turn = outputs.isEmpty ? undefined : this.dueTimers(true);
    return turn ? turn.then(() => args.signal.aborted || withoutAsyncContext(call)) : call();
  }

  protected begin(seed: number, state: DurableState | undefined): Promise<void> | undefined {
    const record = state?.[ACTOR_FIELD] as ActorRecord | undefined;
    const dropped = state?.[DROPPED_FIELD] as readonly DroppedFields[] | undefined;
    return this.#start(record, () => this.instantiate(seed, record, dropped));
  }

  protected override restored({ actor, contexts }: RestoreResult, before: readonly DroppedFields[] = []): void {
    this.#outputs?.moveTo(actor);
    this.#dropped = contexts && before.length + contexts.kept.length > 0 ? { before, after: contexts.kept } : undefined;
  }

  protected resume(seed: number, recorded: RecordedActor): Promise<void> | undefined {
    const record = toStoredActor(recorded, this.wallTime());
    return this.#start(undefined, () => this.instantiate(seed, record, undefined, true));
  }

  /** At the first start, the promise settles when the first step is stored. */
  #start(record: ActorRecord | undefined, create: () => () => StepTransaction): Promise<void> | undefined {
    const first = this.isDurable ? withoutAsyncContext(create) : create();
    const run = (spawn?: StepCause['spawn']) => void this.run(first, { start: { record }, spawn });
    return this.phase === 'starting' ? new Promise((resolve, reject) => run({ resolve, reject })) : run();
  }

  /** A persisted actor outlives the requests that reach it, so it runs in the async context of none. */
  protected run(take: () => StepTransaction, cause: StepCause, before?: Stored): void {
    if (this.isDurable) withoutAsyncContext(() => this.#step(take, cause, before));
    else this.#step(take, cause, before);
  }

  /** Takes a step, and commits or undoes it. If `take` runs the effects of a stored step, `before` is that step. */
  #step(take: () => StepTransaction, cause: StepCause, before?: Stored): void {
    const { live } = this;
    this.isHeld = true;
    const step = take();
    if (step.emitted.length > 0) {
      refuseEntityMessages(step);
      refuseUnsendable(this.host, step, outputsOf(step), cause);
    }
    const mustSave = this.isDurable && this.live === live && !step.failure && step.hasChanged;
    let changes = mustSave ? this.saveStep(step, actorFieldChanges) : undefined;
    if (changes && cause.start && this.#dropped) changes = [...changes, droppedFieldChange(this.#dropped.after)];
    if (!live || this.live !== live) return this.#interrupted(step, cause, before);
    if (step.failure) return this.#undo(live, step, cause, before);
    this.#outputs?.prune(live);
    this.phase = 'running';
    this.waiting = step;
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
    live.keeper?.takeStoredForm();
    const { snapshot } = live;
    this.#settle(step, cause);
    this.waiting = undefined;
    this.conclude({ outputs, changes, isActive: true, lost });
    if (entry?.receipt || entry?.notTaken) this.writer.outbox.push(() => this.answer(entry, snapshot));
    spawn?.resolve();
    // If the last write fails, the actor must restart like any other.
    if (snapshot.status !== 'active') return this.writer.outbox.push(() => void this.stopNow());
    this.isHeld = false;
    this.schedule();
  }

  #settle(step: StepTransaction, { start }: StepCause): void {
    this.#dropped = undefined;
    this.settle(step, !!start);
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
    const wouldRepeat = this.wouldRepeat(step, undone, cause);
    if (before && !undone && wouldRepeat) cause.spawn?.reject(error);
    if (before && !undone) this.#keep(before, cause);
    else before?.release(false);
    if (this.live !== live) return this.#interrupted(step, cause);
    this.trace?.observer.abandon(live.root as never);
    this.waiting = undefined;
    const isRefusable = !before || undone !== undefined;
    if (cause.start && isRefusable) return this.#undoStart(step, cause, before, wouldRepeat);
    this.#outputs?.keep([...step.touched, ...(undone?.touched ?? [])]);
    const isStored = undone && before?.isWritten;
    const restart = undone ? live.undo(step, undone) : live.undo(step);
    try {
      // Without this write, the restart may have a later run of the promise.
      const lost = () => this.#outputs?.prune();
      if (isStored) this.conclude({ outputs: [], changes: actorFieldChanges(this.save()), isActive: true, lost });
    } catch (unstorable) {
      // The undo has missed a change in place, such as one within an error.
      return this.fail(unstorable, cause.entry, wouldRepeat);
    }
    if (live.snapshot !== this.snapshots.latest) this.snapshots.next(live.snapshot);
    if (this.live !== live) return this.#interrupted(undefined, cause);
    // A restarted callback may send the same event again, which would loop forever.
    const mayRepeat = restart && !cause.entry;
    if (cause.type === undefined || mayRepeat || !isRefusable || !this.containsFailures)
      return this.fail(error, cause.entry, wouldRepeat);
    const notify = this.refuse(cause.type, error, cause.entry, step.hasActed);
    if (isStored) this.writer.outbox.push(notify, undefined, [], (lost) => this.#lost(lost, cause));
    else notify();
    this.retrace(step, undone !== undefined);
    this.isHeld = false;
    if (restart && this.live === live) this.run(restart, {});
    else this.schedule();
  }

  /** Handles a failed first step, and restores the previous content of the storage. */
  #undoStart(step: StepTransaction, cause: StepCause, stored: Stored | undefined, wouldRepeat: boolean): void {
    const { start, spawn } = cause;
    const error = step.failure?.error;
    const { storage } = this.host;
    const name = this.name;
    for (const each of [step, stored?.step]) each?.keep();
    if (!spawn) return this.fail(error, undefined, wouldRepeat);
    const isWritten = stored?.isWritten;
    this.kill();
    const changes = [
      ...actorFieldChanges(start?.record),
      ...(this.#dropped ? [droppedFieldChange(this.#dropped.before)] : []),
    ];
    const reverted = isWritten && (start?.record ? storage.write(name, changes) : storage.erase(name));
    Promise.resolve(reverted).then(() => spawn.reject(error), spawn.reject);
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
