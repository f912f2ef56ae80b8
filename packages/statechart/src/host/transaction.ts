// A step changes its actors at once, but holds back their effects. It also logs how to take each change back.
//
// Take `PAY`, which assigns a field, sets a timer, and has the action `sendMail`. The transaction then has the actor's
// earlier snapshot, a function that removes the timer, and `sendMail` among its `effects`. The host stores the step and
// runs the effects as a further transaction. If `sendMail` throws, the host undoes both.

import type { AnyMachineSnapshot, AnyTransitionDefinition, EventObject, Snapshot } from 'xstate';
import { unusedMessageError, watchMessages } from '../authoring/returned-action.ts';
import type { TreeActor } from '../tree/actor.ts';
import { RUNNING } from '../tree/actor.ts';
import { hasEffects } from '../tree/actors.ts';
import type { ActionCopies } from './action-copies.ts';
import { isHostedPromise } from './contained-logic.ts';

interface Before {
  readonly snapshot: Snapshot<unknown>;
  readonly status: number;
  readonly subscribers: TreeActor['subscribers'];
}

/** A side effect that waits until its step is stored. */
export interface DeferredEffect {
  readonly actor: TreeActor;
  readonly kind: 'action' | 'start' | 'other';
  readonly run: () => void;
  /** The copies on which a custom action works. */
  readonly copies?: ActionCopies;
}

/** An event that has reached an actor without effects. */
export interface StepTrigger {
  readonly target: TreeActor;
  readonly event: EventObject;
  readonly before: Snapshot<unknown>;
  /** The transitions of the event's own microstep. */
  selected: readonly AnyTransitionDefinition[] | undefined;
  /** The events that the receiver has sent to other actors without effects. */
  sent: StepTrigger[] | undefined;
}

export const isSnapshotEvent = ({ type }: EventObject): boolean => type.startsWith('xstate.snapshot.');

/**
 * One step of a machine and its children, including all synchronous consequences of an event.
 * The host commits or undoes it.
 */
export class StepTransaction {
  /** The new snapshots of the root actor. */
  readonly snapshots: AnyMachineSnapshot[] = [];
  readonly emitted: { readonly event: EventObject; readonly isRoot: boolean }[] = [];
  /** The events that do not follow from another event of the step. */
  readonly triggers: StepTrigger[] = [];
  /** The event that is being handled. */
  trigger: StepTrigger | undefined;
  /** The event that the root actor has got from outside. */
  outsideEvent: EventObject | undefined;
  readonly effects: DeferredEffect[] = [];
  /** The actors that this step stops. With deferred effects, some of them still run. */
  readonly stopped: TreeActor[] = [];
  /** The children whose deferred actions threw. */
  readonly crashed: TreeActor[] = [];
  /** The error that would have ended the root actor. */
  failure: { readonly error: unknown } | undefined;
  /** Whether custom actions or actors with side effects have run. These cannot be undone. */
  hasActed = false;
  /** Whether a custom action has run. */
  hasRunAction = false;
  /** Whether a deferred action has failed, or a failure has kept a deferred effect from running. */
  isCutShort = false;
  /** Whether a deferred promise, callback or observable has started. */
  hasStarted = false;
  /** Whether an eventless transition was taken. It sees the step's event, even if that is not taken. */
  hasEventless = false;
  /** The path of a NaN that the step has put into a context, in a place that had no number. */
  addedNaN: string | undefined;
  /** Whether stored data other than a snapshot has changed. */
  isDirty = false;
  /** Whether the step has been committed. Only the cells of entities set it. */
  isStored = false;
  /** The number of events delivered in this step, used to detect endless loops. */
  deliveries = 0;
  microsteps = 0;
  readonly #before = new Map<TreeActor, Before>();
  /** The copies of the custom actions that have run since `checkActions`. */
  #unchecked: Set<ActionCopies> | undefined;
  readonly #undos: (() => void)[] = [];
  readonly #keeps: (() => void)[] = [];

  /** Whether the step must be stored. */
  get hasChanged(): boolean {
    if (this.isDirty) return true;
    // Ignore stopped children. The step that stopped them already removed them from their parent's snapshot.
    for (const [actor, { snapshot }] of this.#before)
      if (actor._snapshot !== snapshot && !(actor._parent && actor._snapshot.status === 'stopped')) return true;
    return false;
  }

  /** The actors that the step may have changed. */
  get touched(): Iterable<TreeActor> {
    return this.#before.keys();
  }

  /** Undefined for an actor that the step has not touched. */
  snapshotBefore(actor: TreeActor): Snapshot<unknown> | undefined {
    return this.#before.get(actor)?.snapshot;
  }

  /** Whether a promise has failed in the step. Ask before the undo. */
  get hasRejection(): boolean {
    return this.#before.keys().some(({ logic, _snapshot }) => _snapshot.status === 'error' && isHostedPromise(logic));
  }

  /** Lets an actor of the machine handle an event. */
  deliver(target: TreeActor, event: EventObject): void {
    const outer = this.trigger;
    this.touch(target);
    if (!hasEffects(target)) {
      this.trigger = { target, event, before: target._snapshot, selected: undefined, sent: undefined };
      if (outer) outer.sent ??= [];
      (outer?.sent ?? this.triggers).push(this.trigger);
    }
    target.receive(event);
    this.trigger = outer;
  }

  /**
   * Runs a deferred effect, unless the step has failed. As under `createActor`, an action that throws ends its
   * actor. That actor's remaining actions and child starts are skipped. With `isFinal`, no actor can take a further
   * step, so the error fails this one.
   */
  runEffect({ actor, kind, run, copies }: DeferredEffect, isFinal = false): void {
    // A step that has started a promise can no longer be undone.
    if (kind === 'start' && !this.hasStarted) this.checkActions();
    this.isCutShort ||= !!this.failure;
    if (this.failure) return;
    const owner = kind === 'start' ? actor._parent : actor;
    if (kind !== 'other' && this.crashed.includes(owner as TreeActor)) return;
    this.hasActed = true;
    this.hasRunAction ||= kind === 'action';
    if (copies && !this.#unchecked?.has(copies)) {
      copies.watchContexts();
      this.#unchecked = (this.#unchecked ?? new Set()).add(copies);
    }
    if (kind !== 'other') this.touch(actor);
    try {
      run();
      if (kind === 'start' && actor._snapshot.status !== 'error') this.hasStarted = true;
    } catch (error) {
      if (isFinal) {
        this.failure = { error };
        return;
      }
      // The parent of an actor that has ended cannot handle its error any more.
      if (kind !== 'action' || actor._processingStatus !== RUNNING) throw error;
      this.crashed.push(actor);
      this.crash(actor, error);
    }
    this.isCutShort ||= kind === 'action' && (!!this.failure || this.crashed.length > 0);
  }

  /** Fails the step if the custom actions that have run have changed their context. */
  checkActions(): void {
    for (const copies of this.#unchecked ?? []) {
      const error = !this.failure && copies.refusal();
      if (!error) continue;
      this.failure = { error };
      this.isCutShort = true;
    }
    this.#unchecked = undefined;
  }

  /** Runs `work`. The step fails if that makes a `sendToEntity` and never uses it. */
  refusingUnusedMessages<T>(machineId: string, work: () => T): T {
    return watchMessages(work, () => {
      this.failure ??= { error: unusedMessageError(`A step of the machine "${machineId}"`) };
    });
  }

  /** Ends an actor with an error. */
  crash(actor: TreeActor, error: unknown): void {
    this.touch(actor);
    actor.crash(error);
  }

  /** Remembers the state of an actor. Call it before the actor changes. */
  touch(actor: TreeActor): void {
    if (this.#before.has(actor)) return;
    const { _snapshot: snapshot, _processingStatus: status, subscribers } = actor;
    this.#before.set(actor, { snapshot, status, subscribers });
  }

  onUndo(undo: () => void): void {
    this.#undos.push(undo);
  }

  onKeep(keep: () => void): void {
    this.#keeps.push(keep);
  }

  keep(): void {
    for (const keep of this.#keeps) keep();
  }

  /** Restores all actors and timers. Adds the revived actors to `living`, and returns those with stopped effects. */
  undo(living: Set<TreeActor>): readonly TreeActor[] {
    for (const undo of this.#undos.toReversed()) undo();
    const stopped: TreeActor[] = [];
    for (const [actor, { snapshot, status, subscribers }] of this.#before) {
      if (status !== RUNNING) continue;
      if (actor._snapshot.status === 'stopped' && hasEffects(actor)) stopped.push(actor);
      actor._snapshot = snapshot;
      actor.deferred = undefined;
      living.add(actor);
      if (actor._processingStatus === RUNNING) continue;
      actor._processingStatus = RUNNING;
      actor.isOpen = true;
      actor.subscribers = subscribers;
    }
    return stopped;
  }
}
