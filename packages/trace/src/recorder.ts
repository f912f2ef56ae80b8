import { type VectorClock, vectorMerge, vectorTick } from '@synod/clocks';
import { type Address, type Envelope, type Message, nodeOf, type Protocol, type TraceRecord } from '@synod/protocol';
import {
  type DropReason,
  eventRecord,
  redactRecord,
  spawnRecord,
  stepRecord,
  type TracedSnapshot,
  type TraceEvent,
} from '@synod/protocol/internal/trace';
import type { GuardOutcome, TransitionRef } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';

/** An event that an actor receives, and for a message its envelope. */
export interface IncomingEvent {
  readonly event: EventObject;
  readonly envelope?: Envelope;
}

/** An actor after a start, a step or a crash. Unlike a record, it has the whole context, with its secrets. */
export interface ActorChange {
  /** The index of the latest record. */
  readonly record: number;
  readonly actor: Address;
  readonly up: boolean;
  readonly snapshot: TracedSnapshot;
  /** The event of a step. */
  readonly event?: EventObject;
  /** The ids of the running timers. Only in a model's run, whose records do not show them. */
  readonly timers?: readonly string[];
}

/**
 * Writes the trace of a cluster that runs in one process, as in a simulation or a counterexample.
 * It maintains each node's vector clock and numbers its records. Times are milliseconds of the caller's clock.
 */
export class Recorder {
  readonly #sink: (record: TraceRecord) => void;
  readonly #nodes = new Map<string, { vector: VectorClock; seq: number }>();
  readonly #secrets = new Map<string, readonly string[] | undefined>();
  readonly #secretsOf = (actor: string) => this.#secrets.get(actor);
  readonly #onChange: ((change: ActorChange) => void) | undefined;
  #latest = -1;

  constructor(sink: (record: TraceRecord) => void, onChange?: (change: ActorChange) => void) {
    this.#onChange = onChange;
    this.#sink = sink;
  }

  /** Records that an actor started, with or without recovered state. `input`: the input of its machine. */
  spawn(
    at: number,
    actor: Address,
    protocol: Protocol,
    snapshot: TracedSnapshot,
    recovered: boolean,
    input?: Readonly<Record<string, unknown>>,
  ): void {
    this.#secrets.set(actor, protocol.secrets);
    this.#tick(nodeOf(actor));
    this.#add(at, nodeOf(actor), spawnRecord(actor, protocol, snapshot, recovered, input));
    this.#onChange?.({ record: this.#latest, actor, up: true, snapshot });
  }

  /** Reports an event on which a machine threw, and the state before it. Writes no record. */
  threw(actor: Address, snapshot: TracedSnapshot, event: EventObject): void {
    this.#onChange?.({ record: this.#latest, actor, up: true, snapshot, event });
  }

  /** Reports the state in which a crashed actor would restart. Writes no record. */
  crashed(actor: Address, snapshot: TracedSnapshot): void {
    this.#onChange?.({ record: this.#latest, actor, up: false, snapshot });
  }

  /**
   * Records an event that an actor received, and the step it caused. `guards`: the guards evaluated, if the runtime
   * collects them.
   */
  step(
    at: number,
    actor: Address,
    { event, envelope }: IncomingEvent,
    before: TracedSnapshot,
    after: TracedSnapshot,
    transitions: readonly TransitionRef[],
    guards?: readonly GuardOutcome[],
  ): void {
    const node = nodeOf(actor);
    const own = this.#node(node);
    if (envelope) own.vector = vectorMerge(own.vector, envelope.clock);
    this.#tick(node);
    this.#add(at, node, eventRecord(actor, event, envelope));
    this.#add(at, node, stepRecord(actor, event.type, before, after, transitions, guards));
    this.#onChange?.({ record: this.#latest, actor, up: true, snapshot: after, event });
  }

  /** Records that a message was sent. Returns its envelope. */
  send(at: number, from: Address, to: Address, message: Message): Envelope {
    const node = nodeOf(from);
    const clock = this.#tick(node);
    const envelope: Envelope = { id: `${node}:${clock[node]}`, from, to, message, clock };
    this.#add(at, node, { type: 'send', id: envelope.id, from, to, message });
    return envelope;
  }

  deliver(at: number, { id, from, to, message }: Envelope): void {
    this.#add(at, nodeOf(to), { type: 'deliver', id, from, to, message: message.type });
  }

  drop(at: number, { id, from, to, message }: Envelope, reason: DropReason): void {
    this.#add(at, nodeOf(to), { type: 'drop', reason, id, from, to, message: message.type });
  }

  /** Records an event that does not advance the vector clock: timers, durable writes, emits, crashes, notes. */
  record(at: number, node: string, event: TraceEvent): void {
    this.#add(at, node, event);
  }

  #node(node: string): { vector: VectorClock; seq: number } {
    const known = this.#nodes.get(node);
    if (known) return known;
    const fresh = { vector: {}, seq: 0 };
    this.#nodes.set(node, fresh);
    return fresh;
  }

  #tick(node: string): VectorClock {
    const own = this.#node(node);
    own.vector = vectorTick(own.vector, node);
    return own.vector;
  }

  #add(at: number, node: string, event: TraceEvent): void {
    const own = this.#node(node);
    this.#latest++;
    this.#sink({ seq: ++own.seq, at, node, clock: own.vector, ...redactRecord(event, this.#secretsOf) });
  }
}
