import type { EventObject } from 'xstate';
import type { NodeClock } from './clock.ts';
import type { Host } from './host.ts';
import { Happening } from './queue.ts';
import { micros } from './time.ts';

interface Timer {
  readonly id: string;
  readonly event: EventObject;
  /** On the node's own clock, in microseconds. */
  readonly deadline: number;
  happening: Happening;
}

/** The timers of one actor. There are few, so a list is faster than a map. */
export class Timers {
  readonly #actor: number;
  readonly #host: Host;
  readonly #clock: NodeClock;
  #timers: Timer[] = [];

  constructor(actor: number, host: Host, clock: NodeClock) {
    this.#actor = actor;
    this.#host = host;
    this.#clock = clock;
  }

  /** Sets a timer. It replaces one with the same id. */
  set(id: string, delayMs: number, event: EventObject): void {
    const at = this.#indexOf(id);
    const old = this.#timers[at];
    if (old) old.happening.kind = 'cancelled';
    const deadline = this.#clock.local(this.#host.now) + micros(delayMs);
    this.#timers[at] = { id, event, deadline, happening: this.#schedule(id, deadline) };
  }

  /** Cancels a timer. Returns whether it was set. */
  cancel(id: string): boolean {
    const [old] = this.#timers.splice(this.#indexOf(id), 1);
    if (old) old.happening.kind = 'cancelled';
    return old !== undefined;
  }

  /** Removes and returns the timer that is due, unless it was cancelled or set again while the node was paused. */
  expire(happening: Happening): Timer | undefined {
    const at = this.#indexOf(happening.id as string);
    return this.#timers[at]?.happening === happening ? this.#timers.splice(at, 1)[0] : undefined;
  }

  /** Schedules all timers again after a change of the node's clock. */
  reschedule(): void {
    for (const timer of this.#timers) {
      timer.happening.kind = 'cancelled';
      timer.happening = this.#schedule(timer.id, timer.deadline);
    }
  }

  copyFrom(other: Timers): void {
    this.#timers = other.#timers.map((timer) => ({ ...timer, happening: this.#schedule(timer.id, timer.deadline) }));
  }

  clear(): void {
    for (const { happening } of this.#timers) happening.kind = 'cancelled';
    this.#timers.length = 0;
  }

  /** The index of a timer; the length of the list if it is not set. */
  #indexOf(id: string): number {
    let at = 0;
    while (at < this.#timers.length && (this.#timers[at] as Timer).id !== id) at++;
    return at;
  }

  #schedule(id: string, deadline: number): Happening {
    const { now, queue } = this.#host;
    const happening = new Happening('timer', this.#clock.when(deadline, now), this.#actor);
    happening.id = id;
    queue.push(happening);
    return happening;
  }
}
