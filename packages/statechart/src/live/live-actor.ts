import type { AnyActorRef, AnyMachineSnapshot, AnyStateMachine, EventObject, InspectionEvent, Snapshot } from 'xstate';
import { nameUnnamed } from '../actor.ts';
import { assert } from '../assert.ts';
import { MAX_MICROSTEPS } from '../step.ts';
import { createActor } from '../xstate.ts';

/** If one event causes more events than this between a machine's actors, they are assumed to loop forever. */
const MAX_RELAYED = 100_000;

/** The clock and callbacks that a host provides to a `LiveActor`. */
export interface LiveHost {
  readonly clock: { setTimeout(fn: () => void, ms: number): unknown; clearTimeout(id: never): void };
  /** Called when the root actor has a new snapshot. */
  next(snapshot: AnyMachineSnapshot): void;
  /** Called when the root actor or a descendant emits an event. */
  emitted(event: EventObject, actor: AnyActorRef): void;
  /** Called when an event, such as a promise's result, has been processed completely. */
  settled(): void;
  /** Receives the arguments of XState's `log`. */
  log(...args: unknown[]): void;
  /** Receives XState's inspection events for all actors. */
  inspect?(event: InspectionEvent): void;
}

/** Starts an actor from an input or a snapshot. `unnamed` counts the descendants that were spawned without an id. */
export type LiveStart =
  | { readonly input: unknown }
  | { readonly snapshot: Snapshot<unknown>; readonly unnamed: number };

interface System {
  _relay(source: AnyActorRef | undefined, target: AnyActorRef, event: EventObject): void;
}

/**
 * Runs a machine and its descendants as XState actors. It notifies the host when an event has been processed
 * completely, so that the host can store the whole tree and then release messages.
 * @deprecated Kept for programs of 0.2.0. The runtime uses `HostedActor`, which can undo a step.
 */
export class LiveActor {
  readonly actor: AnyActorRef;
  /** Counts the actors spawned without an id. XState's generated ids are unique only within a process. */
  unnamed: number;
  readonly #host: LiveHost;
  readonly #running = new Set<AnyActorRef>();
  #isBusy = false;
  #microsteps = 0;
  #relayed = 0;
  /** The last snapshot of each actor, to tell whether anything has changed. */
  readonly #last = new WeakMap<AnyActorRef, unknown>();
  #hasChanged = true;

  constructor(machine: AnyStateMachine, id: string, start: LiveStart, host: LiveHost) {
    this.#host = host;
    this.unnamed = 'unnamed' in start ? start.unnamed : 0;
    const inspect = (event: InspectionEvent) => this.#inspect(event);
    const from = 'snapshot' in start ? { snapshot: start.snapshot } : { input: start.input };
    const logger = (...args: unknown[]) => host.log(...args);
    this.actor = createActor(machine, { ...from, id, clock: this.#clock() as never, logger, inspect });
    this.actor.subscribe({ next: (snapshot) => host.next(snapshot), error: () => {} });
    const system = this.actor.system as unknown as System;
    const relay = system._relay;
    system._relay = (source, target, event) => {
      assert(++this.#relayed <= MAX_RELAYED, `${machine.id}: its actors answer each other without end`);
      if (this.#isBusy) relay(source, target, event);
      else {
        this.#during(() => relay(source, target, event));
        host.settled();
      }
    };
  }

  /** Starts the machine, then calls `restored` within the same step. This step does not trigger `settled`. */
  start(restored?: () => void): void {
    this.#during(() => {
      this.actor.start();
      restored?.();
    });
  }

  /** Whether a snapshot or a timer of any actor has changed since the last call. */
  takeChange(): boolean {
    const hasChanged = this.#hasChanged;
    this.#hasChanged = false;
    return hasChanged;
  }

  /** Ends all actors, as XState stops them: promises are aborted, callbacks clean up. */
  end(): void {
    this.#isBusy = true;
    for (const actor of this.#running) (actor as unknown as { _stop(): void })._stop();
    this.#running.clear();
  }

  /** Wraps the host's clock, so that setting, firing or clearing a timer counts as a change. */
  #clock(): LiveHost['clock'] {
    const { clock } = this.#host;
    const changed = (then: () => unknown) => {
      this.#hasChanged = true;
      return then();
    };
    return {
      setTimeout: (fn, ms) => changed(() => clock.setTimeout(() => changed(fn), ms)),
      clearTimeout: (id) => changed(() => clock.clearTimeout(id)),
    };
  }

  #during(run: () => void): void {
    this.#isBusy = true;
    this.#microsteps = this.#relayed = 0;
    try {
      run();
    } finally {
      this.#isBusy = false;
    }
  }

  #inspect(event: InspectionEvent): void {
    const actor = event.actorRef as AnyActorRef;
    if (event.type === '@xstate.actor') {
      nameUnnamed(actor, () => ++this.unnamed);
      this.#running.add(actor);
      actor.on('*', (emitted: EventObject) => this.#host.emitted(emitted, actor));
    } else if (event.type === '@xstate.event') this.#microsteps = 0;
    else if (event.type === '@xstate.microstep') {
      const text = `${actor.id}: ${MAX_MICROSTEPS} microsteps for one event; look for a loop of transitions`;
      assert(++this.#microsteps <= MAX_MICROSTEPS, text);
    } else if (event.type === '@xstate.snapshot') {
      if (event.snapshot.status !== 'active') this.#running.delete(actor);
      if (this.#last.get(actor) !== event.snapshot) this.#hasChanged = true;
      this.#last.set(actor, event.snapshot);
    }
    this.#host.inspect?.(event);
  }
}
