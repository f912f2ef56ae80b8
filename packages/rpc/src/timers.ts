import type { Clock, Timer } from '@synod/runtime/internal/wire';
import type { EventObject } from 'xstate';

const NEVER = Number.POSITIVE_INFINITY;

interface Slot {
  readonly id: string;
  dueAt: number;
  event: EventObject;
}

/**
 * Multiplexes a machine's timers onto one clock timer, which is rarely rescheduled. Each RPC call sets and cancels
 * several timers, but few ever fire.
 */
export class CoalescedTimers {
  readonly #clock: Clock;
  readonly #fire: (id: string, event: EventObject) => void;
  readonly #slots = new Map<string, Slot>();
  #timer: Timer | undefined;
  #wakesAt = NEVER;

  constructor(clock: Clock, fire: (id: string, event: EventObject) => void) {
    this.#clock = clock;
    this.#fire = fire;
  }

  set(id: string, dueAt: number, event: EventObject): void {
    const slot = this.#slots.get(id);
    if (slot) {
      slot.dueAt = dueAt;
      slot.event = event;
    } else this.#slots.set(id, { id, dueAt, event });
    this.#wakeBy(dueAt);
  }

  /** @returns whether it was set. */
  cancel(id: string): boolean {
    const slot = this.#slots.get(id);
    if (!slot || slot.dueAt === NEVER) return false;
    slot.dueAt = NEVER;
    return true;
  }

  /** Stops all timers permanently. */
  stop(): void {
    this.#timer?.cancel();
    this.#wakesAt = -NEVER;
  }

  #wakeBy(at: number): void {
    if (at >= this.#wakesAt) return;
    this.#timer?.cancel();
    this.#wakesAt = at;
    this.#timer = this.#clock.setTimer(() => this.#wake(at), at - this.#clock.now());
  }

  #wake(at: number): void {
    this.#wakesAt = NEVER;
    const first = this.#first();
    if (first.dueAt <= at) {
      first.dueAt = NEVER;
      this.#fire(first.id, first.event);
    }
    this.#wakeBy(this.#first().dueAt);
  }

  #first(): Slot {
    return [...this.#slots.values()].reduce((first, slot) => (slot.dueAt < first.dueAt ? slot : first));
  }
}
