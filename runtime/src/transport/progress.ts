import type { TransportSettings } from './settings.ts';

/** The text of a receipt. No ping has this text, so a receipt confirms no message. */
export const RECEIPT = 'reading';

/** Fewer bytes cause no receipt, so that receipts do not answer each other. */
const RECEIPT_BYTES = 2_048;

/** The longest pause between two receipts while data arrives, in milliseconds. */
const RECEIPT_MS = 250;

/** This many bytes may have delayed a pong that follows them. */
const BULK_BYTES = 32 * 1024;

interface ProgressParts {
  readonly settings: TransportSettings;
  /** Sends a receipt. */
  readonly receipt: () => void;
  /** Called when the connection has made progress, although the peer has confirmed no message. */
  readonly moved: () => void;
}

/**
 * Tells a slow link from a dead one. On a slow link, a ping waits behind this node's data, and its pong waits behind
 * the peer's data. A node therefore sends receipts while it reads: pongs that no ping has asked for.
 */
export class ReadProgress {
  readonly #parts: ProgressParts;
  #receiptAt: number;
  /** The bytes read at the last receipt, the last pong, and the last call of `moved`. */
  #atReceipt = 0;
  #atPong = 0;
  #atMove = 0;

  constructor(parts: ProgressParts) {
    this.#parts = parts;
    this.#receiptAt = parts.settings.clock.now();
  }

  /** Call with the total of bytes read, whenever it grows. */
  read(bytes: number): void {
    if (bytes - this.#atReceipt < RECEIPT_BYTES) return;
    const { clock, heartbeatMs, idleMs, queue, maxFrameBytes } = this.#parts.settings;
    const now = clock.now();
    if (now - this.#receiptAt < Math.min(RECEIPT_MS, heartbeatMs / 4, idleMs / 4)) return;
    this.#receiptAt = now;
    this.#atReceipt = bytes;
    this.#parts.receipt();
    // A peer that has sent more than can be in flight, but no pong, does not read.
    if (bytes - this.#atMove < BULK_BYTES || bytes - this.#atPong > queue.maxBytes + maxFrameBytes) return;
    this.#atMove = bytes;
    this.#parts.moved();
  }

  /** Call with the total of bytes read, when a pong arrives. */
  pong(bytes: number): void {
    this.#atPong = bytes;
  }
}
