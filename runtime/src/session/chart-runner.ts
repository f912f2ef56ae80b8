import type { Protocol } from '@synod/protocol';
import { type ActorOutput, type HostStep, Stepper } from '@synod/protocol/internal/host';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { Clock } from '../clock.ts';
import { ActorTimers } from '../timers.ts';

/** Runs one end of a session as a pure function, without a mailbox or a trace. */
export class ChartRunner<TContext, TEvent extends EventObject> {
  readonly #stepper: Stepper;
  readonly #timers: ActorTimers;
  readonly #concluded: (outputs: readonly ActorOutput[]) => void;
  /** The event that is being handled, and those that its outputs have caused. */
  readonly #events: EventObject[] = [];
  #snapshot: AnyMachineSnapshot;
  #isStopped = false;

  /** `concluded` carries out the outputs of each step. */
  constructor(protocol: Protocol, input: object, clock: Clock, concluded: (outputs: readonly ActorOutput[]) => void) {
    this.#stepper = new Stepper(protocol);
    this.#timers = new ActorTimers(clock);
    this.#concluded = concluded;
    this.#snapshot = this.#stepper.start({ ...input }).snapshot;
  }

  get context(): TContext {
    return this.#snapshot.context;
  }

  /** The name of the top-level state. */
  get state(): string {
    const { value } = this.#snapshot;
    return typeof value === 'string' ? value : (Object.keys(value)[0] as string);
  }

  /** Whether the outputs of a step are being carried out. A further event then waits. */
  get isBusy(): boolean {
    return this.#events.length > 0;
  }

  take(event: TEvent): void {
    const events = this.#events;
    if (events.push(event) > 1) return;
    try {
      for (const next of events) if (!this.#isStopped) this.#conclude(this.#stepper.take(this.#snapshot, next));
    } finally {
      events.length = 0;
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#timers.clear();
  }

  #conclude({ snapshot, timers, outputs }: HostStep): void {
    this.#snapshot = snapshot;
    for (const timer of timers) {
      if (timer.kind === 'cancelTimer') this.#timers.cancel(timer.id);
      else this.#timers.set(timer.id, timer.delayMs, () => this.take(timer.event as TEvent));
    }
    this.#concluded(outputs);
  }
}
