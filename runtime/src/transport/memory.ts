import { assert, type Envelope, isSynodError, nodeOf } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { RELEASE } from '../release.ts';
import { BATCH_OVERHEAD, decodeFrame, encodeBatch, encodeEnvelope } from './codec.ts';
import { deliveryOf, WITHDRAWN } from './delivery.ts';
import type { Transport, TransportEvents } from './transport.ts';

export interface MemoryNetworkOptions {
  /**
   * Whether the receiver gets a copy in the wire format, as on a real network. With `false`, it gets the sender's own
   * object, which is faster, but hides values that cannot be sent. Default true.
   */
  readonly serialise?: boolean;
  /**
   * Schedules the delivery of an envelope; it must not deliver within `send`. Called in the order of sending.
   * Default: the next microtask.
   */
  readonly schedule?: (deliver: () => void) => void;
  /**
   * Decides what happens to each envelope, so that a seeded test can drop, delay, duplicate and reorder messages. Call
   * `deliver` once, later or several times, or call `drop` to report a loss. Without either call, the envelope is lost
   * without a report.
   * Deliveries still go through `schedule`.
   */
  readonly route?: (envelope: Envelope, deliver: () => void, drop: (detail: string) => void) => void;
}

/** A network between nodes in one process. */
export interface MemoryNetwork {
  /** Creates a transport for one node. It can be restarted after it was stopped. */
  transport(): Transport;
}

/**
 * Creates a network within this process. Messages between two nodes stay in order unless `route` changes it.
 * An envelope for a node that is not running on arrival is dropped (`unreachable`).
 */
export function createMemoryNetwork(options: MemoryNetworkOptions = {}): MemoryNetwork {
  checkNodeOptions('createMemoryNetwork', options, 'route schedule serialise');
  const nodes = new Map<string, TransportEvents>();
  return { transport: () => new MemoryTransport(options, nodes) };
}

class MemoryTransport implements Transport {
  readonly #options: MemoryNetworkOptions;
  readonly #nodes: Map<string, TransportEvents>;
  #self: string | undefined;
  #events: TransportEvents | undefined;
  #running = false;

  constructor(options: MemoryNetworkOptions, nodes: Map<string, TransportEvents>) {
    this.#options = options;
    this.#nodes = nodes;
  }

  async start(node: string, events: TransportEvents): Promise<void> {
    assert(!this.#running, 'a transport belongs to one node');
    assert(!this.#nodes.has(node), `there is a node ${node} on this network already`);
    this.#nodes.set(node, events);
    this.#self = node;
    this.#events = events;
    this.#running = true;
  }

  send(envelope: Envelope): void {
    const events = this.#events;
    assert(events, 'the transport was not started');
    if (!this.#running) {
      return events.drop('stopped', envelope, 'NODE_STOPPED: This node has stopped; start it again.');
    }
    const delivery = deliveryOf(envelope);
    if (delivery?.isWithdrawn) {
      delivery.held();
      return events.drop('unreachable', envelope, WITHDRAWN);
    }
    const sent = this.#options.serialise === false ? envelope : overTheWire(envelope, events);
    if (!sent) return;
    const { schedule = queueMicrotask, route } = this.#options;
    const deliver = () => schedule(() => this.#deliver(envelope, sent, events));
    if (route) route(sent, deliver, (detail) => events.drop('fault', envelope, detail));
    else deliver();
  }

  releaseOf(node: string): string | undefined {
    return this.#nodes.has(node) ? RELEASE : undefined;
  }

  async stop(): Promise<void> {
    if (!this.#running || this.#self === undefined) return;
    this.#running = false;
    this.#nodes.delete(this.#self);
  }

  /** `copy` is what arrives of `envelope`. */
  #deliver(envelope: Envelope, copy: Envelope, sender: TransportEvents): void {
    const delivery = deliveryOf(envelope);
    // Another copy was reported as unsent, and the sender relies on that.
    if (delivery?.isUnsent) return sender.drop('unreachable', envelope, WITHDRAWN);
    const node = nodeOf(envelope.to);
    const target = this.#nodes.get(node);
    if (target) {
      delivery?.arrived();
      return target.receive(copy);
    }
    delivery?.held();
    sender.drop('unreachable', envelope, `PEER_UNKNOWN: No node ${node} runs on this network; start it.`);
  }
}

function overTheWire(envelope: Envelope, events: TransportEvents): Envelope | undefined {
  try {
    const bytes = encodeEnvelope(envelope);
    const frame = decodeFrame(encodeBatch([bytes]), bytes.length + BATCH_OVERHEAD);
    assert(frame.kind === 'batch' && frame.envelopes[0], 'a batch of one was encoded');
    return frame.envelopes[0];
  } catch (error) {
    if (!isSynodError(error)) throw error;
    events.drop('not-serialisable', envelope, `${error.code}: ${error.message}`);
    return undefined;
  }
}
