import type { Clock, Timer } from '../clock.ts';
import { deliveryOf } from './delivery.ts';
import type { OutgoingEnvelope, QueueLimits } from './send-queue.ts';

/**
 * Milliseconds to wait before requesting a confirmation. They are batched, because a ping and pong cost as much as two
 * messages.
 */
const CONFIRM_MS = 20;

/** A link is congested when it needs this many milliseconds for the unconfirmed bytes. */
const WINDOW_MS = 2_000;

/** Fewer unconfirmed bytes never count as congestion. They take `WINDOW_MS` at 1 Mbit/s. */
const MIN_WINDOW_BYTES = 256 * 1024;

interface InFlightParts {
  readonly clock: Clock;
  readonly limits: QueueLimits;
  /** Sends a ping, whose text the peer echoes. */
  readonly ping: (text: string) => void;
}

/** Tracks messages that were sent but not yet confirmed. A pong confirms all frames before its ping. */
export class UnconfirmedFrames {
  readonly #parts: InFlightParts;
  #frames: { readonly number: number; readonly at: number; readonly items: readonly OutgoingEnvelope[] }[] = [];
  #sent = 0;
  #bytes = 0;
  #length = 0;
  #windowBytes = MIN_WINDOW_BYTES;
  /** The last frame that the outstanding ping covers. */
  #pinged: number | undefined;
  #confirming: Timer | undefined;

  constructor(parts: InFlightParts) {
    this.#parts = parts;
  }

  get length(): number {
    return this.#length;
  }

  /** Whether a further frame would wait for long in the buffers of the network, judged by the last confirmation. */
  get isCongested(): boolean {
    return this.#bytes >= this.#windowBytes;
  }

  /** Whether less than this fraction of the limits is used. */
  hasCapacity(part = 1): boolean {
    const { maxMessages, maxBytes } = this.#parts.limits;
    return this.#length < part * maxMessages && this.#bytes < part * maxBytes;
  }

  /** Tracks a sent frame. */
  add(items: readonly OutgoingEnvelope[]): void {
    this.#frames.push({ number: ++this.#sent, at: this.#parts.clock.now(), items });
    for (const { envelope } of items) deliveryOf(envelope)?.sent();
    this.#count(items, 1);
    this.#confirm();
  }

  /** Requests confirmation of all sent frames, unless a ping is outstanding. */
  ping(): void {
    if (this.#pinged !== undefined) return;
    this.#pinged = this.#sent;
    this.#parts.ping(String(this.#pinged));
  }

  /** Handles a pong. Returns false if it does not match the outstanding ping. */
  pong(text: string): boolean {
    const number = this.#pinged;
    if (number === undefined || text !== String(number)) return false;
    this.#pinged = undefined;
    const rest = this.#frames.findIndex((frame) => frame.number > number);
    const confirmed = this.#frames.splice(0, rest < 0 ? this.#frames.length : rest);
    const before = this.#bytes;
    for (const { items } of confirmed) {
      this.#count(items, -1);
      for (const { envelope } of items) deliveryOf(envelope)?.arrived();
    }
    const tookMs = Math.max(1, this.#parts.clock.now() - (confirmed[0]?.at ?? 0));
    this.#windowBytes = Math.max(MIN_WINDOW_BYTES, ((before - this.#bytes) * WINDOW_MS) / tookMs);
    if (this.#length > 0) this.#confirm();
    return true;
  }

  /** Removes and returns the unconfirmed messages, which may or may not have arrived. */
  clear(): OutgoingEnvelope[] {
    const items = this.#frames.flatMap((frame) => frame.items);
    this.#confirming?.cancel();
    this.#frames = [];
    this.#bytes = 0;
    this.#length = 0;
    return items;
  }

  /** Schedules a ping, or sends it now if the link is congested or half of a limit is used. */
  #confirm(): void {
    if (this.isCongested || !this.hasCapacity(0.5)) return this.ping();
    this.#confirming ??= this.#parts.clock.setTimer(() => {
      this.#confirming = undefined;
      this.ping();
    }, CONFIRM_MS);
  }

  #count(items: readonly OutgoingEnvelope[], sign: 1 | -1): void {
    this.#length += sign * items.length;
    for (const { bytes } of items) this.#bytes += sign * bytes.length;
  }
}
