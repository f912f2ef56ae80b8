import type { Envelope } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';
import { mayOvertake } from '../session/envelopes.ts';
import type { Connection } from './connection.ts';
import { deliveryOf, WITHDRAWN } from './delivery.ts';
import { type OutgoingEnvelope, type QueueLimits, SendQueue } from './send-queue.ts';

interface PeerQueueParts {
  readonly node: string;
  readonly limits: QueueLimits;
  readonly drop: (reason: DropReason, envelope: Envelope, detail: string) => void;
  /** Called when a request was withdrawn. The callee calls `dropWithdrawn` soon. */
  readonly changed: () => void;
}

/**
 * The messages that wait for one peer. They leave in order, but when those of sessions must wait for the link, all
 * others overtake them. Reports each one that it drops.
 */
export class PeerQueue {
  readonly #parts: PeerQueueParts;
  readonly #queue: SendQueue;
  /** The messages that have overtaken. They leave first, and no others join them until then. */
  readonly #ahead: SendQueue;
  /** False if `#queue` has no message that may overtake. */
  #mayHaveUrgent = false;
  #hasWithdrawn = false;

  constructor(parts: PeerQueueParts) {
    this.#parts = parts;
    this.#queue = new SendQueue(parts.limits);
    this.#ahead = new SendQueue(parts.limits);
  }

  get length(): number {
    return this.#ahead.length + this.#queue.length;
  }

  push(item: OutgoingEnvelope): void {
    const { node, drop } = this.#parts;
    const delivery = deliveryOf(item.envelope);
    delivery?.held(this);
    if (delivery?.isWithdrawn) return drop('unreachable', item.envelope, WITHDRAWN);
    this.dropWithdrawn();
    this.#mayHaveUrgent ||= isUrgent(item);
    for (const { envelope } of this.#queue.push(item)) {
      const detail = `QUEUE_FULL: The send queue for ${node} is full; send less, or raise the limits of queue.`;
      drop('queue-full', envelope, detail);
    }
  }

  /**
   * Takes the messages of a frame.
   * On a congested link, a request stays here, because it could not be withdrawn from the socket.
   */
  take(
    maxBytes: number,
    { isCongested, dataBytes }: Pick<Connection, 'isCongested' | 'dataBytes'>,
  ): OutgoingEnvelope[] {
    this.dropWithdrawn();
    const stays = isCongested ? isRequest : undefined;
    if (this.#ahead.length > 0) return this.#ahead.take(maxBytes, stays);
    const frameBytes = this.#queue.first?.envelope.session ? Math.min(maxBytes, dataBytes) : maxBytes;
    const waits = (item: OutgoingEnvelope) => (dataBytes === 0 && !isUrgent(item)) || !!stays?.(item);
    const items = this.#queue.take(frameBytes, waits);
    if (items.length > 0 || !this.#mayHaveUrgent) return items;
    this.#mayHaveUrgent = false;
    for (const item of this.#queue.remove(isUrgent)) this.#ahead.push(item);
    return this.#ahead.take(maxBytes, stays);
  }

  withdrawn(): void {
    this.#hasWithdrawn = true;
    this.#parts.changed();
  }

  /** Drops the withdrawn requests, all in one pass. */
  dropWithdrawn(): void {
    while (this.#hasWithdrawn) {
      this.#hasWithdrawn = false;
      const withdrawn = [...this.#ahead.remove(isWithdrawn), ...this.#queue.remove(isWithdrawn)];
      for (const { envelope } of withdrawn) this.#parts.drop('unreachable', envelope, WITHDRAWN);
    }
  }

  dropAll(reason: DropReason, detail: string): void {
    for (const { envelope } of [...this.#ahead.clear(), ...this.#queue.clear()])
      this.#parts.drop(reason, envelope, detail);
  }
}

const isUrgent = ({ envelope }: OutgoingEnvelope) => mayOvertake(envelope);

const isRequest = ({ envelope }: OutgoingEnvelope) => deliveryOf(envelope) !== undefined;

const isWithdrawn = ({ envelope }: OutgoingEnvelope) => deliveryOf(envelope)?.isWithdrawn === true;
