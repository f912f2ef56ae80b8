import type { Envelope } from '@synod/protocol';

/** An envelope and its serialised form. */
export interface OutgoingEnvelope {
  readonly envelope: Envelope;
  readonly bytes: Uint8Array;
}

/** Limits for the messages that wait for one peer. */
export interface QueueLimits {
  /** Maximum number of envelopes, at least 1. Default 10,000. */
  readonly maxMessages: number;
  /** Maximum number of serialised bytes. Default 16 MiB. */
  readonly maxBytes: number;
}

export const DEFAULT_QUEUE_LIMITS: QueueLimits = { maxMessages: 10_000, maxBytes: 16 * 1024 * 1024 };

/** A first-in-first-out queue with limits for number and bytes. When it is full, it drops the oldest items. */
export class SendQueue {
  readonly #limits: QueueLimits;
  #items: OutgoingEnvelope[] = [];
  /** Index of the first item. Earlier entries were removed; the array is compacted from time to time. */
  #head = 0;
  #bytes = 0;

  constructor(limits: QueueLimits) {
    this.#limits = limits;
  }

  get length(): number {
    return this.#items.length - this.#head;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get first(): OutgoingEnvelope | undefined {
    return this.#items[this.#head];
  }

  /** Appends `item`. Returns the dropped items; this includes `item` if it exceeds the limit by itself. */
  push(item: OutgoingEnvelope): readonly OutgoingEnvelope[] {
    this.#items.push(item);
    this.#bytes += item.bytes.length;
    if (this.length <= this.#limits.maxMessages && this.#bytes <= this.#limits.maxBytes) return [];
    const evicted: OutgoingEnvelope[] = [];
    while (this.length > this.#limits.maxMessages || this.#bytes > this.#limits.maxBytes) {
      const oldest = this.#shift();
      if (!oldest) break;
      evicted.push(oldest);
    }
    return evicted;
  }

  /**
   * Removes and returns the oldest items, up to `maxBytes` in total, but at least one if there is any.
   * Stops before an item that `stays`.
   */
  take(maxBytes: number, stays?: (item: OutgoingEnvelope) => boolean): OutgoingEnvelope[] {
    const taken: OutgoingEnvelope[] = [];
    let bytes = 0;
    for (let next = this.#items[this.#head]; next; next = this.#items[this.#head]) {
      bytes += next.bytes.length;
      if (taken.length > 0 && bytes > maxBytes) break;
      if (stays?.(next)) break;
      this.#shift();
      taken.push(next);
    }
    return taken;
  }

  /** Removes and returns the items that `goes` selects. */
  remove(goes: (item: OutgoingEnvelope) => boolean): OutgoingEnvelope[] {
    const removed: OutgoingEnvelope[] = [];
    let kept = 0;
    for (let at = this.#head; at < this.#items.length; at++) {
      const item = this.#items[at] as OutgoingEnvelope;
      if (goes(item)) removed.push(item);
      else this.#items[kept++] = item;
    }
    this.#items.length = kept;
    this.#head = 0;
    for (const { bytes } of removed) this.#bytes -= bytes.length;
    return removed;
  }

  /** Removes and returns all items. */
  clear(): OutgoingEnvelope[] {
    return this.take(Number.POSITIVE_INFINITY);
  }

  #shift(): OutgoingEnvelope | undefined {
    const item = this.#items[this.#head];
    if (!item) return undefined;
    this.#head++;
    this.#bytes -= item.bytes.length;
    // Compacting only when half of the array is unused has amortised constant cost.
    if (this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head);
      this.#head = 0;
    }
    return item;
  }
}
