import { type Address, type Envelope, type Message, SynodError } from '@synod/protocol';
import TinyQueue from 'tinyqueue';
import { type Micros, millis } from './time.ts';

export type ScheduledEventKind =
  | 'deliver'
  | 'timer'
  | 'synced'
  | 'diskNews'
  | 'request'
  | 'probe'
  | 'copyDisks'
  | 'faultBegins'
  | 'faultEnds'
  | 'cancelled';

/**
 * An event in the simulator's queue. All kinds share one class, so that the JavaScript engine sees one object shape.
 */
export class ScheduledEvent {
  readonly at: Micros;
  kind: ScheduledEventKind;
  /** The index of the event's actor, node, request or fault. */
  readonly target: number;
  /** The insertion order, which breaks ties between equal times. */
  order = 0;
  /** For a delivery: the message, its sender, and the index of the sender's node. */
  message: Message | undefined = undefined;
  from: Address | undefined = undefined;
  source = -1;
  /** For a delivery: the run's step count when the message was sent. */
  sentAfter = 0;
  /** For a delivery: the time when the message was sent. */
  sentAt: Micros = 0;
  /** For a delivery, if a trace is recorded. */
  envelope: Envelope | undefined = undefined;
  /** For a timer: its id. */
  id: string | undefined = undefined;

  constructor(kind: ScheduledEventKind, at: Micros, target: number) {
    this.at = at;
    this.kind = kind;
    this.target = target;
  }
}

const sooner = (a: ScheduledEvent, b: ScheduledEvent): number => a.at - b.at || a.order - b.order;

/** A priority queue of future events, earliest first. */
export class EventQueue {
  #heap = new TinyQueue<ScheduledEvent>([], sooner);
  #order = 0;

  get length(): number {
    return this.#heap.length;
  }

  push(scheduled: ScheduledEvent): void {
    scheduled.order = ++this.#order;
    this.#heap.push(scheduled);
  }

  peek(): ScheduledEvent | undefined {
    return this.#heap.peek();
  }

  pop(): ScheduledEvent | undefined {
    return this.#heap.pop();
  }

  remove(scheduled: ScheduledEvent): void {
    this.#heap = new TinyQueue(
      this.#heap.data.filter((each) => each !== scheduled),
      sooner,
    );
  }

  /** Returns all queued events, in insertion order. */
  all(): ScheduledEvent[] {
    return [...this.#heap.data].sort((a, b) => a.order - b.order);
  }
}

/** The error for a run whose time no longer advances. */
export const simulationStuckError = (now: Micros, { kind, target, id }: ScheduledEvent, most: number): SynodError =>
  new SynodError(
    'SIMULATION_STUCK',
    `The simulation is stuck at ${millis(now)} ms: more than ${most} events at the same time (last: ${kind} of ${id ?? target}). Look for a timer with a delay of 0.`,
  );
