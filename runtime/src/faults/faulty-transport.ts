import { type Envelope, nodeOf } from '@synod/protocol';
import {
  affectsLink,
  checkNodeOptions,
  isPartitioned,
  type LinkFault,
  type NetworkFaults,
  noNetworkFaults,
} from '@synod/protocol/internal/host';
import type { DropReason } from '@synod/protocol/internal/trace';
import { seedFrom } from '@synod/statechart/internal';
import { type Clock, systemClock } from '../clock.ts';
import { createSeededRandom } from '../random.ts';
import type { Transport, TransportEvents } from '../transport/transport.ts';
import { DelayQueue } from './delay-queue.ts';

/** The options of `createFaultyTransport`. */
export interface FaultyTransportOptions {
  /** Seed for the random faults. The same seed and messages give the same faults. Default: random. */
  readonly seed?: number;
  /** The clock for delays. Default: the system clock. */
  readonly clock?: Clock;
}

/** A transport with faults that can be changed while it runs. */
export interface FaultyTransport extends Transport {
  /** The active faults. */
  readonly faults: NetworkFaults;
  /** Replaces the active faults. Messages that are already delayed keep their delay. */
  setFaults(faults: NetworkFaults): void;
}

/**
 * Wraps a transport and injects faults into the messages that its node sends. A partition also drops messages on
 * arrival. The trace shows lost messages as `drop` with the reason `fault`, and delayed or duplicated ones as notes
 * (`DELAYED`, `DUPLICATED`).
 * Messages between two nodes stay in order unless a `reorder` fault affects the link. Heartbeats of the inner transport
 * are not affected.
 * Without faults, messages pass at once.
 */
export function createFaultyTransport(inner: Transport, options: FaultyTransportOptions = {}): FaultyTransport {
  checkNodeOptions('createFaultyTransport', options, 'clock seed');
  return new Faulty(inner, options);
}

class Faulty implements FaultyTransport {
  readonly #inner: Transport;
  readonly #clock: Clock;
  readonly #queues = new Map<string, DelayQueue<Envelope>>();
  readonly #seed: number;
  #random = createSeededRandom(0);
  #node = '';
  #events: TransportEvents | undefined;
  #faults: NetworkFaults = noNetworkFaults;
  #isQuiet = true;

  constructor(inner: Transport, { seed, clock = systemClock }: FaultyTransportOptions) {
    this.#inner = inner;
    this.#clock = clock;
    this.#seed = seed ?? Math.floor(Math.random() * 2 ** 32);
  }

  get faults(): NetworkFaults {
    return this.#faults;
  }

  get url(): string | undefined {
    return this.#inner.url;
  }

  setFaults(faults: NetworkFaults): void {
    this.#faults = faults;
    this.#isQuiet = faults.groups.length === 0 && faults.links.length === 0;
  }

  async start(node: string, events: TransportEvents): Promise<void> {
    this.#node = node;
    this.#events = events;
    // Each node has its own random generator.
    this.#random = createSeededRandom(seedFrom(`${this.#seed}/${node}`));
    await this.#inner.start(node, {
      ...events,
      receive: (envelope) => this.#receive(envelope, events),
      drop: (reason, envelope, detail) => events.drop(reason, envelope, detail),
      note: (text, code) => events.note(text, code),
    });
  }

  send(envelope: Envelope): void {
    const to = nodeOf(envelope.to);
    const queue = this.#queues.get(to);
    if (this.#isQuiet && (queue === undefined || queue.isEmpty)) return this.#inner.send(envelope);
    if (isPartitioned(this.#faults.groups, this.#node, to)) return this.#drop('fault', envelope, PARTITIONED);
    this.#decide(envelope, to);
  }

  learn(node: string, url: string, incarnation?: number): void {
    this.#inner.learn?.(node, url, incarnation);
  }

  release(node: string, seedUrl?: string): void {
    this.#inner.release?.(node, seedUrl);
  }

  forget(node: string): void {
    if (this.#queues.get(node)?.isEmpty) this.#queues.delete(node);
    this.#inner.forget?.(node);
  }

  releaseOf(node: string): string | undefined {
    return this.#inner.releaseOf?.(node);
  }

  async stop(): Promise<void> {
    for (const queue of this.#queues.values())
      for (const held of queue.clear())
        this.#drop('stopped', held, 'NODE_STOPPED: This node stopped while a fault delayed the message.');
    await this.#inner.stop();
  }

  #receive(envelope: Envelope, events: TransportEvents): void {
    if (isPartitioned(this.#faults.groups, this.#node, nodeOf(envelope.from)))
      events.drop('fault', envelope, PARTITIONED);
    else events.receive(envelope);
  }

  /** Applies the faults of the link to a message. */
  #decide(envelope: Envelope, to: string): void {
    let delayMs = 0;
    let overtakes = false;
    let isTwice = false;
    for (const fault of this.#faults.links) {
      if (!affectsLink(fault, this.#node, to)) continue;
      if (fault.kind === 'drop') {
        if (this.#chance(fault)) return this.#drop('fault', envelope, LOST);
      } else if (fault.kind === 'delay') delayMs += this.#between(...fault.addMs);
      else if (fault.kind === 'duplicate') isTwice = this.#chance(fault) || isTwice;
      else if (this.#chance(fault)) {
        overtakes = true;
        delayMs += this.#between(0, fault.withinMs);
      }
    }
    this.#pass(envelope, to, delayMs, overtakes);
    const name = `${envelope.message.type} ${envelope.id} to ${envelope.to}`;
    if (delayMs > 0) this.#events?.note(`${name} is held for ${delayMs.toFixed(1)} ms by a fault`, 'DELAYED');
    if (!isTwice) return;
    this.#events?.note(`${name} is sent twice by a fault`, 'DUPLICATED');
    this.#pass(envelope, to, delayMs, overtakes);
  }

  #pass(envelope: Envelope, to: string, delayMs: number, overtakes: boolean): void {
    const known = this.#queues.get(to);
    if (delayMs === 0 && (known === undefined || known.isEmpty)) return this.#inner.send(envelope);
    const queue = known ?? new DelayQueue<Envelope>(this.#clock, (held) => this.#inner.send(held));
    if (!known) this.#queues.set(to, queue);
    if (!queue.add(envelope, delayMs, overtakes)) this.#drop('queue-full', envelope, FULL);
  }

  #drop(reason: DropReason, envelope: Envelope, detail: string): void {
    this.#events?.drop(reason, envelope, detail);
  }

  #chance({ chance }: Exclude<LinkFault, { kind: 'delay' }>): boolean {
    return this.#random() < chance;
  }

  #between(least: number, most: number): number {
    return least + this.#random() * (most - least);
  }
}

const PARTITIONED = 'PARTITIONED: A partition was made between the two nodes; heal it.';
const LOST = 'LINK_FAULT: A fault on this link drops messages; clear it.';
const FULL = 'LINK_FULL: A fault delays this link, and its queue is full.';
