import { type Address, describeError, GuardRecorder } from '@synod/statechart/internal';
import type { AnyEventObject, EventObject } from 'xstate';
import { actorOf } from '../define/address.ts';
import type { TraceEvent } from '../trace/trace.ts';
import { EndRecorder } from './end-recorder.ts';
import { presentRecords, spawnRecord, timerRecords } from './first-records.ts';
import type { ObserverHost } from './host.ts';
import { type ActorLike, participantsOf, type XStateInspectionEvent } from './inspection.ts';
import { ActorAddresses, asName } from './names.ts';
import { describeLogic, type ObservedActor, type PendingEvent, preferredActorName } from './observed.ts';
import {
  childrenOf,
  hasUnseenSteps,
  isAtRest,
  isRunning,
  RunningActors,
  unknownRelativesOf,
} from './running-actors.ts';
import { STOP_EVENT, StepRecorder } from './step-recorder.ts';

const INIT = 'xstate.init';

/** The maximum length of the parent's name within a child's name. */
const MAX_PREFIX = 140;

const failureNote = (error: unknown): TraceEvent => ({
  type: 'note',
  code: 'INSPECTION_FAILED',
  text: describeError(error),
});

/**
 * Converts XState's inspection events to trace records. Without a listener, it only tracks which actors are running.
 *
 * XState reports a microstep's actions first, then the microstep, and finally the snapshot, interleaved with the events
 * of other actors. A trace needs another order: the received event, then each microstep followed by its effects.
 */
export class ActorObserver {
  readonly #names: ActorAddresses;
  readonly #host: ObserverHost;
  readonly #steps: StepRecorder;
  readonly #actors = new WeakMap<ActorLike, ObservedActor>();
  readonly #running: RunningActors;
  readonly #ends: EndRecorder;
  /** The events that an app sent to an actor before its start. */
  readonly #early = new WeakMap<ActorLike, PendingEvent[]>();

  constructor(node: string, host: ObserverHost) {
    this.#names = new ActorAddresses(node);
    this.#host = host;
    this.#running = new RunningActors(host.app !== undefined);
    this.#steps = new StepRecorder(host);
    this.#ends = new EndRecorder(host, this.#steps, {
      forget: (observed) => this.#forget(observed),
      fail: (error) => this.fail(error),
    });
  }

  /** Yields the current state of all running actors, for a new listener. */
  *present(): Generator<TraceEvent> {
    for (const observed of this.#running) {
      try {
        if (observed.actor.getSnapshot().status === 'active') yield* presentRecords(this.#host, observed);
        else this.#forget(observed);
      } catch (error) {
        yield failureNote(error);
      }
    }
  }

  /** Records the timers that the host has restored, which no step reports. */
  restored(): void {
    if (!this.#host.watched) return;
    for (const observed of this.#running) for (const timer of timerRecords(observed)) this.#record(timer);
  }

  /** Observes an actor that is already running. Adopt its parent first. */
  adopt(actor: ActorLike, parent: ActorLike | undefined): void {
    this.#observe(actor, parent && this.#actors.get(parent));
  }

  /**
   * Call when the host rolls back a step of `actor`. Records the step's event, which XState does not report if the
   * machine throws.
   */
  abandon(actor: ActorLike): void {
    const observed = this.#actors.get(actor);
    if (observed && this.#host.watched) this.#steps.open(observed);
    for (const { guards } of this.#running) guards.rest();
  }

  /** Records that a timer of `actor` fired. Call when the host delivers a copy of the timer's event. */
  fired(actor: ActorLike, event: EventObject): void {
    const observed = this.#actors.get(actor);
    if (observed && this.#host.watched) this.#steps.fired(observed, event);
  }

  /** Stops observing the actors of a system, which go on running. `text` says why. */
  release(system: object, text: string): void {
    for (const observed of this.#running) {
      if (observed.actor.system !== system) continue;
      if (!observed.parent) this.#record({ type: 'note', actor: observed.address, text });
      this.#forget(observed);
      observed.waiting.length = 0;
      this.#actors.delete(observed.actor);
    }
  }

  next(inspection: XStateInspectionEvent): void {
    if (this.#host.app && !participantsOf(inspection).every(this.#catchUp)) return;
    const observed = this.#actors.get(inspection.actorRef);
    if (inspection.type === '@xstate.event') return this.#sent(inspection, observed);
    if (!observed) {
      if (inspection.type === '@xstate.microstep') this.#steps.beforeStart(inspection);
      return;
    }
    if (!this.#host.watched) {
      if (inspection.type === '@xstate.snapshot' && inspection.snapshot.status !== 'active') this.#forget(observed);
      return;
    }
    if (inspection.type === '@xstate.microstep' && inspection.event.type === STOP_EVENT) this.#ends.stopping(observed);
    else if (inspection.type === '@xstate.action') this.#steps.action(observed, inspection.action);
    else if (inspection.type === '@xstate.microstep') this.#steps.microstep(observed, inspection);
    else if (inspection.type === '@xstate.snapshot') this.#snapshot(observed, inspection);
  }

  /** The address that an actor has, or had when it ended. */
  addressOf(actor: ActorLike): Address | undefined {
    return this.#actors.get(actor)?.address;
  }

  /** Sends an external event to a running actor. */
  deliver(to: string, event: EventObject): void {
    if (this.#running.wasCollected(to as Address))
      this.fail(`${event.type} was not sent: the app dropped ${to}, and it was garbage-collected`);
    this.#running.get(to as Address)?.actor.send(event);
  }

  /** Records a failure of the observer as a note, so that it does not affect the actors. */
  fail(error: unknown): void {
    this.#record(failureNote(error));
  }

  #record(event: TraceEvent): void {
    this.#host.record(event);
  }

  /** Observes an app's actor that started before the inspection. False if that must wait for the end of a step. */
  readonly #catchUp = (actor: ActorLike): boolean => {
    const known = this.#actors.get(actor);
    if (known && this.#host.watched && hasUnseenSteps(known)) this.#resume(known);
    if (known) return true;
    const relatives = unknownRelativesOf(actor, this.#actors);
    for (const [each, parent] of relatives ?? []) {
      const observed = this.#observe(each, parent && this.#actors.get(parent));
      if (this.#host.watched) for (const event of presentRecords(this.#host, observed)) this.#record(event);
    }
    if (!relatives) this.#retry(actor).catch((error) => this.fail(error));
    return relatives !== undefined;
  };

  /** Marks a time in which the app had unsubscribed, and records the present state of the actor's system. */
  #resume({ actor, address }: ObservedActor): void {
    const text = 'events are missing here, because the inspector was not subscribed';
    this.#record({ type: 'note', code: 'TRACE_SKIPPED', actor: address, text });
    const relatives = [...this.#running].filter((each) => each.actor.system === actor.system);
    for (const each of relatives) if (!isRunning(each.actor)) this.#ends.ended(each, { status: 'stopped' }, false);
    const resting = relatives.filter((each) => isAtRest(each.actor));
    for (const each of resting) for (const event of presentRecords(this.#host, each)) this.#record(event);
    for (const child of resting.flatMap((each) => childrenOf(each.actor))) this.#catchUp(child);
  }

  async #retry(actor: ActorLike): Promise<void> {
    await Promise.resolve();
    if (unknownRelativesOf(actor, this.#actors)) this.#catchUp(actor);
  }

  /** Handles a sent event: `xstate.init` starts observing the actor, and any other event is queued. */
  #sent(
    { actorRef, sourceRef, event }: XStateInspectionEvent & { type: '@xstate.event' },
    observed: ObservedActor | undefined,
  ): void {
    const source = sourceRef && this.#actors.get(sourceRef);
    const { app } = this.#host;
    if (event.type === INIT) {
      if (!observed || (app && observed.hasEnded && actorRef.getSnapshot().status === 'active'))
        return this.#begin(actorRef, source, event);
      if (this.#ends.resume(observed)) return;
    }
    if (!this.#host.watched) return;
    const sender = app?.describeSender(actorRef, sourceRef);
    if (!observed) {
      const early = { event, ...sender, ...(source && { from: source.address }) };
      if (app && !isRunning(actorRef)) this.#keepUntilStart(actorRef, early);
      return;
    }
    if (app) for (const each of [source, observed]) this.#ends.recordFailure(each);
    if (source) this.#steps.fired(source, event);
    // XState reports the end of an actor's step only after its parent has reacted to it.
    if (source && source !== observed && !source.logic.refs) this.#steps.step(source, source.actor.getSnapshot());
    if (app && source?.logic.protocol === 'callback' && !source.logic.refs && !source.hasEnded)
      this.#steps.open(source);
    const isMessage = source && source !== observed;
    const origin = isMessage ? this.#message(source, observed, event) : this.#host.system?.originOf(event);
    observed.waiting.push({ event, ...origin, ...sender });
    this.#ends.check(observed);
  }

  /** Keeps an event for an actor that has not started, and says so if that still holds after this turn. */
  #keepUntilStart(actor: ActorLike, early: PendingEvent): void {
    this.#early.set(actor, [...(this.#early.get(actor) ?? []), early]);
    const report = () => {
      if (this.#actors.has(actor) || isRunning(actor)) return;
      const to = this.#names.take(this.#nameOf(actor, undefined), true);
      this.#names.free(to);
      const { event, sentFrom } = early;
      // The record has no payload, because the actor's options for secrets are not known under this address.
      this.#record({ type: 'drop', reason: 'not-started', to, message: event.type, ...(sentFrom && { sentFrom }) });
    };
    Promise.resolve()
      .then(report)
      .catch((error) => this.fail(error));
  }

  #message({ address: from }: ObservedActor, { address: to }: ObservedActor, event: AnyEventObject): PendingEvent {
    const id = this.#host.messageId();
    this.#record({ type: 'send', id, from, to, message: event });
    this.#record({ type: 'deliver', id, from, to, message: event.type });
    return { event, id, from };
  }

  #observe(actor: ActorLike, parent: ObservedActor | undefined): ObservedActor {
    const logic = describeLogic(actor);
    const observed: ObservedActor = {
      actor,
      address: this.#names.take(this.#nameOf(actor, parent), true),
      logic,
      parent: parent?.address,
      recorded: actor.getSnapshot(),
      isStarting: true,
      hasEnded: false,
      waiting: (this.#actors.get(actor)?.waiting ?? this.#early.get(actor))?.splice(0) ?? [],
      guards: new GuardRecorder(logic.machine, actor, {
        explain: this.#host.app?.guardExplainer(actor),
        isWatched: () => this.#host.watched,
        fail: (error) => this.fail(error),
      }),
      isStepping: false,
      actions: [],
      effects: [],
      timers: new Map(),
    };
    this.#actors.set(actor, observed);
    this.#running.add(observed);
    return observed;
  }

  #begin(actor: ActorLike, parent: ObservedActor | undefined, event: AnyEventObject): void {
    const isRunning = this.#actors.has(actor);
    if (!parent) this.#ends.replaceWith(actor);
    const observed = this.#observe(actor, parent);
    if (!this.#host.watched) return;
    this.#record(
      spawnRecord(
        this.#host,
        observed,
        isRunning,
        this.#host.system && !parent && !this.#host.system.recovered ? { ...Object(event.input) } : event.input,
      ),
    );
    // Check the actor again later: XState reports no snapshot if it fails during its start.
    this.#ends.check(observed);
  }

  #nameOf(actor: ActorLike, parent: ObservedActor | undefined): string {
    const { system } = this.#host;
    if (!system) return asName(preferredActorName(actor));
    return parent
      ? `${[...actorOf(parent.address)].slice(0, MAX_PREFIX).join('')}.${asName(preferredActorName(actor))}`
      : system.name;
  }

  /** Handles the snapshot that ends a step. */
  #snapshot(observed: ObservedActor, { event, snapshot }: XStateInspectionEvent & { type: '@xstate.snapshot' }): void {
    if (observed.hasEnded) return;
    const isUnchanged = observed.settled === snapshot;
    observed.settled = observed.actor.getSnapshot();
    if (event.type === INIT) {
      this.#steps.begun(observed, event, snapshot);
    } else if (!observed.logic.refs) {
      this.#steps.step(observed, snapshot, event);
      // An event that leaves the snapshot as it is has a record only in an app, but never counts as lost.
      const isWaiting = observed.waiting[0]?.event === event;
      if (isWaiting && !this.#host.app) observed.waiting.shift();
      else if (isWaiting && isUnchanged) this.#steps.open(observed);
    }
    observed.isStepping = false;
    observed.guards.rest();
    this.#ends.ended(observed, snapshot, event.type === STOP_EVENT);
  }

  #forget(observed: ObservedActor): void {
    observed.hasEnded = true;
    observed.guards.stop();
    this.#running.delete(observed);
    this.#names.free(observed.address);
  }
}
