import { printable } from '@synod/runtime/internal/wire';
import type * as v from 'valibot';
import type { OfferReply } from './messages.ts';

/** A worker that leaves this many offers in a row unanswered is gone. */
const MISSED_OFFERS = 5;

/** A job reports that it has no workers after this many offers. */
const FIRST_OFFERS = 2;

const MAX_WORKERS = 10_000;

export interface WorkerEvents {
  /**
   * Called when the number of workers on the job changes. Called with 0 if none has answered after about two seconds.
   */
  onWorkers?(count: number): void;
  /** Called once for each worker that cannot take the job. */
  onRefusal?(worker: string, reason: string): void;
}

/** The workers that answer the offers of a job. */
export class WorkerRegistry {
  readonly #events: WorkerEvents;
  readonly #workers = new Map<string, { readonly slots: number; readonly heardAt: number }>();
  readonly #refused = new Set<string>();
  #offers = 0;
  #reported: number | undefined;
  #slots = 0;

  constructor(events: WorkerEvents) {
    this.#events = events;
  }

  /** How many tasks the workers can run at once, as of the last offer. */
  get slots(): number {
    return this.#slots;
  }

  answered({ worker, slots, refusal }: v.InferOutput<typeof OfferReply>): void {
    const isNew = !this.#workers.has(worker) && !this.#refused.has(worker);
    if (isNew && this.#workers.size + this.#refused.size >= MAX_WORKERS) return;
    if (refusal === undefined) {
      this.#workers.set(worker, { slots, heardAt: this.#offers });
      this.#report();
    } else if (isNew) {
      this.#refused.add(worker);
      this.#events.onRefusal?.(printable(worker), printable(refusal, 1_000));
    }
  }

  offered(): void {
    this.#offers++;
    for (const [worker, { heardAt }] of this.#workers)
      if (this.#offers - heardAt > MISSED_OFFERS) this.#workers.delete(worker);
    this.#slots = [...this.#workers.values()].reduce((sum, { slots }) => sum + slots, 0);
    if (this.#offers > FIRST_OFFERS) this.#report();
  }

  #report(): void {
    if (this.#reported === this.#workers.size) return;
    this.#reported = this.#workers.size;
    this.#events.onWorkers?.(this.#reported);
  }
}
