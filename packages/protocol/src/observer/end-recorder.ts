import { describeError } from '@synod/statechart/internal';
import { isHostedRootActor, type ObserverHost } from './host.ts';
import type { ActorLike, SnapshotLike } from './inspection.ts';
import { type ObservedActor, preferredActorName } from './observed.ts';
import type { StepRecorder } from './step-recorder.ts';

interface Observer {
  forget(observed: ObservedActor): void;
  fail(error: unknown): void;
}

/**
 * Records the ends of actors, and two things that XState does not report: steps that threw,
 * and events sent to a stopped actor.
 */
export class EndRecorder {
  readonly #host: ObserverHost;
  readonly #steps: StepRecorder;
  readonly #observer: Observer;
  /** The actors that were sent an event in this turn of the event loop. */
  readonly #pending = new Set<ObservedActor>();
  /**
   * The actors that stopped with their root in this turn, by system. Their stops are recorded after the turn, because
   * React's StrictMode and Fast Refresh start the same actors again at once.
   */
  readonly #stopped = new Map<unknown, { readonly root: ActorLike; readonly actors: Set<ObservedActor> }>();

  constructor(host: ObserverHost, steps: StepRecorder, observer: Observer) {
    this.#host = host;
    this.#steps = steps;
    this.#observer = observer;
  }

  /** Checks after this turn whether an actor has handled its events. */
  check(observed: ObservedActor): void {
    if (this.#host.app && observed.hasEnded && observed.actor.getSnapshot().status !== 'active')
      return this.#settle(observed);
    if (this.#pending.size === 0) queueMicrotask(() => this.#settleAll());
    this.#pending.add(observed);
  }

  /** Records a machine's crash now if it has thrown, so that the crash precedes its consequences. */
  recordFailure(observed: ObservedActor | undefined): void {
    if (observed?.logic.machine && observed.actor.getSnapshot().status === 'error') this.#settle(observed);
  }

  /** Call when a machine begins to stop, before its children do. */
  stopping(observed: ObservedActor): void {
    if (!this.#host.app || observed.parent) return;
    this.#recordStops(observed.actor.system);
    this.#stopped.set(observed.actor.system, { root: observed.actor, actors: new Set() });
    this.check(observed);
  }

  /** Cancels the stop of an actor that starts again. Returns false if it has not just stopped. */
  resume(observed: ObservedActor): boolean {
    if (!this.#stopped.get(observed.actor.system)?.actors.delete(observed)) return false;
    observed.actions = [];
    return true;
  }

  /** Frees the names of the stopped actors that a new root replaces. */
  replaceWith(actor: ActorLike): void {
    for (const [system, { root }] of this.#stopped)
      if (preferredActorName(root) === preferredActorName(actor)) this.#recordStops(system);
  }

  /** Records an actor's end, if the snapshot is its last. */
  ended(observed: ObservedActor, { status, error }: SnapshotLike, wasStopped: boolean): void {
    if (observed.hasEnded || (status === 'active' && !wasStopped)) return;
    const stopped = wasStopped && this.#stopped.get(observed.actor.system);
    if (stopped && stopped.root.getSnapshot().status === 'stopped') return void stopped.actors.add(observed);
    const { address: actor, event, isStepping } = observed;
    if (!isHostedRootActor(this.#host, observed)) {
      if (status !== 'error') this.#host.record({ type: 'stop', actor });
      else {
        const details = this.#host.app && {
          error,
          guards: event && isStepping ? observed.guards.failed() : [],
        };
        this.#host.record({ type: 'crash', actor, reason: describeError(error), ...details });
      }
    }
    this.#observer.forget(observed);
  }

  #recordStops(system: unknown): void {
    const actors = this.#stopped.get(system)?.actors ?? [];
    this.#stopped.delete(system);
    for (const observed of actors) this.ended(observed, { status: 'stopped' }, true);
  }

  #settleAll(): void {
    const pending = [...this.#pending];
    this.#pending.clear();
    try {
      for (const system of this.#stopped.keys()) this.#recordStops(system);
      if (this.#host.watched) for (const observed of pending) this.#settle(observed);
    } catch (error) {
      this.#observer.fail(error);
    }
  }

  #settle(observed: ObservedActor): void {
    const { app } = this.#host;
    const snapshot = observed.actor.getSnapshot();
    // The actor of an unmounted React component has stopped, but keeps an active snapshot.
    if (snapshot.status === 'active' && !(app && observed.hasEnded)) return;
    if (!observed.hasEnded && snapshot.status === 'error') {
      observed.isStarting = false;
      this.#steps.open(observed);
    }
    this.ended(observed, snapshot, snapshot.status === 'stopped');
    for (const { id, from, event, sentFrom } of observed.waiting.splice(0)) {
      const message = { ...(id !== undefined && { id }), ...(from && { from }), message: event.type };
      const details = app && { event, ...(sentFrom && { sentFrom }) };
      this.#host.record({ type: 'drop', reason: 'dead-letter', to: observed.address, ...message, ...details });
    }
  }
}
