import type { Address } from '@synod/protocol';
import type { TimerEffect } from '@synod/protocol/internal/host';
import type { EventObject } from 'xstate';
import { Mismatch } from '../misfit.ts';

interface Armed {
  readonly event: EventObject;
  readonly delayMs: number;
  /** The machine's time in the step that set the timer; undefined if it was set at the start. */
  readonly machineAt: number | undefined;
  /** The time of the `timer.set` record. */
  recordedAt: number | undefined;
}

/** How early a timer may fire, because clocks round. */
const TOLERANCE_MS = 2;

/** Tracks one actor's active timers, and the timer effects that the trace has yet to show. */
export class TimerTracker {
  readonly #self: Address;
  readonly #armed = new Map<string, Armed>();
  #due: TimerEffect[] = [];
  /** Whether the actor started before the trace, and so may have unknown timers. */
  #isPartial = false;
  /** The ids of the timers that have appeared in the trace. */
  readonly #seen = new Set<string>();

  constructor(self: Address) {
    this.#self = self;
  }

  get ids(): Iterable<string> {
    return this.#armed.keys();
  }

  /** The next timer effect that the trace must show. */
  get next(): TimerEffect | undefined {
    return this.#due[0];
  }

  reset(isPartial: boolean): void {
    this.#armed.clear();
    this.#seen.clear();
    this.#due = [];
    this.#isPartial = isPartial;
  }

  /** Applies a step's timer effects. `machineAt` is the machine's time in that step. */
  take(timers: readonly TimerEffect[], machineAt: number | undefined): void {
    for (const timer of timers) {
      if (timer.kind === 'setTimer') {
        const { event, delayMs } = timer;
        this.#armed.set(timer.id, { event, delayMs, machineAt, recordedAt: undefined });
        this.#due.push(timer);
      } else if (this.#armed.delete(timer.id)) this.#due.push(timer);
      else if (this.#isUnknown(timer.id)) this.#due.push({ ...timer });
    }
  }

  set(id: string, delayMs: number, recordedAt: number): void {
    const next = this.#shift('setTimer', id);
    if (next?.kind !== 'setTimer' || next.id !== id) throw this.#differs(`sets timer ${id}`, next);
    if (next.delayMs !== delayMs)
      throw new Mismatch(
        'TIMER_DIFFERS',
        `${this.#self} sets timer ${id} to ${delayMs} ms, but its machine sets it to ${next.delayMs} ms.`,
        { actor: this.#self, told: `${delayMs} ms`, machine: `${next.delayMs} ms` },
      );
    this.#seen.add(id);
    const armed = this.#armed.get(id);
    if (armed) armed.recordedAt = recordedAt;
  }

  cancelled(id: string): void {
    const next = this.#shift('cancelTimer', id);
    if (next?.kind !== 'cancelTimer' || next.id !== id) throw this.#differs(`cancels timer ${id}`, next);
    this.#seen.add(id);
  }

  /** Removes and returns a timer that fires. Returns undefined if it was set before the trace began. */
  fire(id: string): Armed | undefined {
    const armed = this.#armed.get(id);
    if (!armed) {
      if (!this.#isUnknown(id))
        throw new Mismatch('TIMER_NOT_ARMED', `Timer ${id} of ${this.#self} fires, but is not set.`, {
          actor: this.#self,
        });
      this.#seen.add(id);
      return undefined;
    }
    this.#armed.delete(id);
    return armed;
  }

  /**
   * Checks that a timer did not fire early. `now` is the machine's time; `recordedAt` is the trace's, if both use one
   * clock.
   */
  checkDue(id: string, armed: Armed, now: number, recordedAt: number | undefined): void {
    const [since, until] = armed.machineAt === undefined ? [armed.recordedAt, recordedAt] : [armed.machineAt, now];
    if (since === undefined || until === undefined || until - since >= armed.delayMs - TOLERANCE_MS) return;
    throw new Mismatch(
      'TIMER_EARLY',
      `Timer ${id} of ${this.#self} fires ${Math.round((until - since) * 1_000) / 1_000} ms after it was set to ${armed.delayMs} ms.`,
      { actor: this.#self },
    );
  }

  /** Skips cancellations of unknown timers: the trace shows them only if the timer was active. */
  skipUnknown(): void {
    while (this.#due[0]?.kind === 'cancelTimer' && this.#isUnknown(this.#due[0].id)) {
      this.#seen.add(this.#due[0].id);
      this.#due.shift();
    }
  }

  #shift(kind: TimerEffect['kind'], id: string): TimerEffect | undefined {
    const next = this.#due[0];
    if (next?.kind !== kind || next.id !== id) this.skipUnknown();
    return this.#due.shift();
  }

  #isUnknown(id: string): boolean {
    return this.#isPartial && !this.#seen.has(id);
  }

  #differs(told: string, next: TimerEffect | undefined): Mismatch {
    const machine = next
      ? `its machine next ${next.kind === 'setTimer' ? 'sets' : 'cancels'} timer ${next.id}`
      : 'its step changes no further timer';
    return new Mismatch('TIMER_DIFFERS', `${this.#self} ${told}, but ${machine}.`, {
      actor: this.#self,
      told,
      machine,
    });
  }
}
