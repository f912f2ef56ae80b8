import type { VectorClock } from '@synod/clocks';
import { type Address, nodeOf, type TraceRecord } from '@synod/protocol';
import type { TraceBase, TraceEvent } from '@synod/protocol/internal/trace';
import { Observable, Subject } from 'rxjs';
import type { Clock } from './clock.ts';
import { ClockPruner } from './clock-pruner.ts';
import { relayTo } from './relay.ts';

/**
 * Each incarnation of a node gets this many values of its vector clock entry, so that values do not repeat after a
 * restart.
 */
const EVENTS_PER_INCARNATION = 1e11;

const PRUNED: TraceEvent = {
  type: 'note',
  code: 'CLOCK_PRUNED',
  text: 'The vector clock of this node omits nodes that are gone.',
};

/**
 * A node's vector clock and trace. Records are built only while there is a subscriber. Events are always counted,
 * because envelopes carry the clock; the clock object is built lazily.
 */
export class Tracer {
  readonly trace$: Observable<TraceRecord>;
  /** Emits just before a subscriber joins `trace$`, and completes with it. */
  readonly subscribed$ = new Subject<void>();
  readonly pruner: ClockPruner;
  /** The functions that may add `BEFORE_ENCODING` to a record, by the name of their entities. */
  readonly markers = new Map<string, (event: TraceEvent) => TraceEvent>();
  readonly #records = new Subject<TraceRecord>();
  readonly #node: string;
  readonly #time: Clock;
  /** This node's entry may be outdated; `#own` has its current value. */
  #vector: Record<string, number> = {};
  /** Whether `#vector` has been handed out, so that a change needs a copy. A run of messages then costs only one. */
  #isShared = false;
  #own: number;
  #seq = 0;
  #isPruned = false;
  readonly #hide: (event: TraceEvent) => TraceEvent;

  /**
   * `present` yields the current state of each actor for a late subscriber. `hide` removes the secrets from a record.
   */
  constructor(
    node: string,
    clock: Clock,
    incarnation: number,
    present: () => Iterable<TraceEvent>,
    hide = (event: TraceEvent) => event,
  ) {
    this.#hide = (event) => {
      let shown = hide(event);
      for (const mark of this.markers.values()) shown = mark(shown);
      return shown;
    };
    this.#node = node;
    this.#time = clock;
    this.pruner = new ClockPruner(node);
    this.#own = (incarnation - 1) * EVENTS_PER_INCARNATION;
    this.trace$ = new Observable((subscriber) => {
      // Only the new subscriber sees these records, so offset only its sequence numbers. No subscriber then sees a gap.
      let more = 0;
      for (const event of present()) subscriber.next(Object.assign(this.#stamp(this.#seq + ++more), this.#hide(event)));
      if (this.#isPruned) subscriber.next(Object.assign(this.#stamp(this.#seq + ++more), PRUNED));
      this.subscribed$.next();
      if (more === 0) return this.#records.subscribe(subscriber);
      const next = (record: TraceRecord) => subscriber.next({ ...record, seq: record.seq + more });
      return this.#records.subscribe(relayTo(subscriber, next));
    });
  }

  /** Whether the trace has a subscriber. Check this before building a record. */
  get watched(): boolean {
    return this.#records.observed;
  }

  /** The vector clock of this node. */
  get clock(): VectorClock {
    if ((this.#vector[this.#node] ?? 0) !== this.#own) this.#set(this.#node, this.#own);
    this.#isShared = true;
    return this.#vector;
  }

  /** Counts an event of this node. Returns how many there have been. */
  tick(): number {
    return ++this.#own;
  }

  /**
   * Merges a received message's vector clock into this node's, and counts the receive event.
   * With `from`, the clock may be pruned. That reads the time, so a message that `follows` another in one run skips it.
   */
  receive(stamp: VectorClock, from?: Address, follows = false): void {
    const pruned = from && !follows && this.pruner.prune(this.#vector, this.#time.now());
    if (pruned) {
      this.#vector = pruned;
      this.#isPruned = true;
      this.record(PRUNED);
    }
    const admitted = from && this.#isPruned ? this.pruner.admit(this.clock, stamp, nodeOf(from)) : stamp;
    for (const node in admitted) {
      const count = admitted[node] ?? 0;
      if (node !== this.#node && count > (this.#vector[node] ?? 0)) this.#set(node, count);
    }
    this.#own++;
  }

  /** Formats a message id. Local ids stay numbers until their text is needed. */
  idOf(id: string | number): string {
    return typeof id === 'number' ? `${this.#node}:${id}` : id;
  }

  /** Adds a record to the trace. */
  record(event: TraceEvent): void {
    if (this.#records.observed) this.#records.next(Object.assign(this.#stamp(++this.#seq), this.#hide(event)));
  }

  complete(): void {
    this.#records.complete();
    this.subscribed$.complete();
  }

  #set(node: string, count: number): void {
    if (this.#isShared) this.#vector = { ...this.#vector };
    this.#isShared = false;
    this.#vector[node] = count;
  }

  #stamp(seq: number): TraceBase {
    return { seq, at: this.#time.now(), node: this.#node, clock: this.clock };
  }
}
