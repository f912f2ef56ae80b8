import type { NetworkOrder } from '@synod/protocol/internal';
import { Interner } from './interner.ts';

/** The messages in flight to one actor, as event numbers. */
export interface Inbox {
  readonly id: number;
  /** The distinct messages that may be delivered next. */
  readonly next: readonly number[];
  /** All messages, including copies and those that must wait. */
  readonly all: readonly number[];
}

/**
 * Interns the inboxes of one actor, so that a global state stores an inbox as one number. `put` and `take` return the
 * number of the resulting inbox, and are memoized.
 */
export class Inboxes {
  readonly #order: NetworkOrder;
  readonly #capacity: number;
  /** Returns an event's sender. FIFO order holds per sender. */
  readonly #senderOf: (event: number) => string;
  readonly #inboxes = new Interner<Inbox>();
  readonly #puts: Map<number, number>[] = [];
  readonly #takes: Map<number, number>[] = [];
  /** The number of the empty inbox. */
  readonly empty: number;

  constructor(order: NetworkOrder, capacity: number, senderOf: (event: number) => string) {
    this.#capacity = capacity;
    this.#order = order;
    this.#senderOf = senderOf;
    this.empty = this.of([]);
  }

  [Symbol.iterator](): Iterator<Inbox> {
    return this.#inboxes[Symbol.iterator]();
  }

  at(id: number): Inbox {
    return this.#inboxes.at(id);
  }

  /** The inbox with these events; for `fifo` in the order in which they were sent. */
  of(events: readonly number[]): number {
    const all = this.#normal(events);
    return this.#inboxes.id(all.join(), (id) => ({ id, all, next: this.#next(all) }));
  }

  put(id: number, event: number): number {
    return (
      this.#puts[id]?.get(event) ??
      this.#remember(this.#puts, id, event, (all) =>
        all.length >= this.#capacity || (this.#capacity < Number.POSITIVE_INFINITY && all.includes(event))
          ? all
          : [...all, event],
      )
    );
  }

  /** Returns the inbox after `event` is delivered. The event must be in `next`. */
  take(id: number, event: number): number {
    if (this.#order === 'duplicating') return id;
    return this.remove(id, event);
  }

  /** Returns the inbox without one copy of `event`, even in a duplicating network. */
  remove(id: number, event: number): number {
    return (
      this.#takes[id]?.get(event) ??
      this.#remember(this.#takes, id, event, (all) => {
        const at = all.indexOf(event);
        return all.filter((_, index) => index !== at);
      })
    );
  }

  #remember(
    memo: Map<number, number>[],
    id: number,
    event: number,
    change: (all: readonly number[]) => readonly number[],
  ): number {
    const known = memo[id] ?? new Map<number, number>();
    memo[id] = known;
    const result = this.of(change(this.at(id).all));
    known.set(event, result);
    return result;
  }

  #normal(events: readonly number[]): readonly number[] {
    if (this.#order === 'fifo') {
      // Only the order per sender matters, so group the messages by sender.
      const senders = [...new Set(events.map(this.#senderOf))].sort();
      return senders.flatMap((sender) => events.filter((event) => this.#senderOf(event) === sender));
    }
    const sorted = [...events].sort((a, b) => a - b);
    return this.#order === 'duplicating' ? [...new Set(sorted)] : sorted;
  }

  #next(all: readonly number[]): number[] {
    if (this.#order !== 'fifo') return [...new Set(all)];
    const seen = new Set<string>();
    return all.filter((event) => {
      const sender = this.#senderOf(event);
      return !seen.has(sender) && seen.add(sender);
    });
  }
}
