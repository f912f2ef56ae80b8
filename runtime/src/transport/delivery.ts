import type { Envelope, Message } from '@synod/protocol';
import { processWide } from '@synod/statechart/internal';

/** The detail of the `drop` of a withdrawn request. */
export const WITHDRAWN = 'MESSAGE_UNDELIVERED: The request was withdrawn before it left this node.';

interface RequestQueue {
  /** Called when a request in the queue was withdrawn. The queue must not send it. */
  withdrawn(): void;
}

/**
 * Tracks one request on its way to another node, so that its sender can withdraw it until it leaves. The delivery is a
 * part of the envelope, so wrappers of a transport need not know about it. A wrapper may pass the envelope on late, or
 * twice.
 */
export class RequestDelivery {
  /** Whether the sender repeats the request itself, so that it bypasses the session. */
  isLossy = false;
  #state: 'unknown' | 'unsent' | 'sent' | 'arrived' = 'unknown';
  #isWithdrawn = false;
  #isLost = false;
  #queue: RequestQueue | undefined;

  get isWithdrawn(): boolean {
    return this.#isWithdrawn;
  }

  /** Whether no copy has left for certain. False with a transport that does not track requests. */
  get isUnsent(): boolean {
    return this.#state === 'unsent';
  }

  get hasLeft(): boolean {
    return this.#state === 'sent' || this.#state === 'arrived';
  }

  /** Whether the transport has the request, and the receiving node has not confirmed it. */
  get isUnconfirmed(): boolean {
    return !this.#isLost && (this.#state === 'unsent' || this.#state === 'sent');
  }

  /** Drops the request, unless it has left. */
  withdraw(): void {
    if (this.#isWithdrawn) return;
    this.#isWithdrawn = true;
    if (this.isUnsent) this.#queue?.withdrawn();
  }

  /** Records that the transport cannot send the request yet. `queue` is where the request waits, if it does. */
  held(queue?: RequestQueue): void {
    if (!this.hasLeft) this.#state = 'unsent';
    this.#queue = queue;
  }

  /** Records that a session has passed the request on to the transport, which may not track it. */
  passed(): void {
    if (this.isUnsent) this.#state = 'unknown';
    this.#queue = undefined;
  }

  sent(): void {
    this.#state = 'sent';
  }

  lost(): void {
    this.#isLost = true;
  }

  arrived(): void {
    this.#state = 'arrived';
  }
}

/** The key of an envelope's delivery. Serialisers skip symbols. */
export const DELIVERY = Symbol.for('synod.delivery');

export interface TrackedEnvelope extends Envelope {
  [DELIVERY]?: RequestDelivery;
}

export const deliveryOf = (envelope: TrackedEnvelope): RequestDelivery | undefined => envelope[DELIVERY];

/** The deliveries of requests that an actor sends without `ask`. */
export const messageDeliveries = processWide('messageDeliveries', () => new WeakMap<Message, RequestDelivery>());
