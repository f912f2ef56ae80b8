import type { Envelope } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';
import { deliveryOf, WITHDRAWN } from './delivery.ts';
import { type OutgoingEnvelope, type QueueLimits, SendQueue } from './send-queue.ts';

interface PeerQueueParts {
  readonly node: string;
  readonly limits: QueueLimits;
  readonly drop: (reason: DropReason, envelope: Envelope, detail: string) => void;
  /** Called when a request was withdrawn. The callee calls `dropWithdrawn` soon. */
  readonly changed: () => void;
}

/** The messages that wait for one peer. Reports each one that it drops. */
export class PeerQueue {
  readonly #parts: PeerQueueParts;
  readonly #queue: SendQueue;
  #hasWithdrawn = false;

  constructor(parts: PeerQueueParts) {
    this.#parts = parts;
    this.#queue = new SendQueue(parts.limits);
  }

  get length(): number {
    return this.#queue.length;
  }

  push(item: OutgoingEnvelope): void {
    const { node, drop } = this.#parts;
    const delivery = deliveryOf(item.envelope);
    delivery?.held(this);
    if (delivery?.isWithdrawn) return drop('unreachable', item.envelope, WITHDRAWN);
    this.dropWithdrawn();
    for (const { envelope } of this.#queue.push(item)) {
      const detail = `QUEUE_FULL: The send queue for ${node} is full; send less, or raise the limits of queue.`;
      drop('queue-full', envelope, detail);
    }
  }

  /**
   * Takes the messages of a frame.
   * On a congested link, a request stays here, because it could not be withdrawn from the socket.
   */
  take(maxBytes: number, isCongested: boolean): OutgoingEnvelope[] {
    this.dropWithdrawn();
    return this.#queue.take(maxBytes, isCongested ? isRequest : undefined);
  }

  withdrawn(): void {
    this.#hasWithdrawn = true;
    this.#parts.changed();
  }

  /** Drops the withdrawn requests, all in one pass. */
  dropWithdrawn(): void {
    while (this.#hasWithdrawn) {
      this.#hasWithdrawn = false;
      for (const { envelope } of this.#queue.remove(isWithdrawn)) this.#parts.drop('unreachable', envelope, WITHDRAWN);
    }
  }

  dropAll(reason: DropReason, detail: string): void {
    for (const { envelope } of this.#queue.clear()) this.#parts.drop(reason, envelope, detail);
  }
}

const isRequest = ({ envelope }: OutgoingEnvelope) => deliveryOf(envelope) !== undefined;

const isWithdrawn = ({ envelope }: OutgoingEnvelope) => deliveryOf(envelope)?.isWithdrawn === true;
