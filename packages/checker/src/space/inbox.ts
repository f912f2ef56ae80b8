import type { NetworkOrder } from '@synod/protocol/internal/verify';
import { Interner } from './interner.ts';
import { PairMap } from './pair-map.ts';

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
  readonly #puts = new PairMap();
  readonly #takes = new PairMap();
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
    return this.#intern(this.#normal(events));
  }

  put(id: number, event: number): number {
    const known = this.#puts.get(id, event);
    return known >= 0 ? known : this.#puts.add(id, event, this.#with(this.at(id), event));
  }

  /** Returns the inbox after `event` is delivered. The event must be in `next`. */
  take(id: number, event: number): number {
    if (this.#order === 'duplicating') return id;
    return this.remove(id, event);
  }

  /** Returns the inbox without one copy of `event`, even in a duplicating network. */
  remove(id: number, event: number): number {
    const known = this.#takes.get(id, event);
    return known >= 0 ? known : this.#takes.add(id, event, this.#without(this.at(id), event));
  }

  #with({ id, all }: Inbox, event: number): number {
    const isSet = this.#capacity < Number.POSITIVE_INFINITY || this.#order === 'duplicating';
    return all.length >= this.#capacity || (isSet && all.includes(event)) ? id : this.of([...all, event]);
  }

  #without({ all }: Inbox, event: number): number {
    const at = all.indexOf(event);
    return this.#intern(all.filter((_, index) => index !== at));
  }

  #intern(all: readonly number[]): number {
    return this.#inboxes.id(all.join(), (id) => ({ id, all, next: this.#next(all) }));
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
