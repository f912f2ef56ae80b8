import type { Clock } from '@synod/runtime';

export interface LinkQuality {
  readonly megabits: number;
  readonly roundTripMs: number;
}

/** A link accepts segments until they would wait this long in its queue. */
const QUEUE_MS = 40;

/** One direction of the path between two nodes. All their connections share its bandwidth and its queue. */
export class Link {
  /** The number of faults that cut the link now. */
  cuts = 0;
  /** The bytes that the link has carried. */
  bytes = 0;
  readonly #time: Clock;
  readonly #quality: () => LinkQuality;
  #idleAt = 0;
  #lastArrival = 0;

  constructor(time: Clock, quality: () => LinkQuality) {
    this.#time = time;
    this.#quality = quality;
  }

  get latencyMs(): number {
    return this.#quality().roundTripMs / 2;
  }

  /** The size of a segment. It grows with the bandwidth, so that a fast link needs few timers. */
  get segmentBytes(): number {
    return Math.ceil((bytesPerMs(this.#quality()) * QUEUE_MS) / 2);
  }

  /** Milliseconds until the queue has room for a segment. */
  get waitMs(): number {
    const queuedMs = this.#idleAt - this.#time.now();
    return queuedMs > QUEUE_MS ? queuedMs - QUEUE_MS / 2 : 0;
  }

  /** Queues a segment. Segments arrive in order, even if the latency falls. */
  transmit(bytes: number, arrive: () => void): void {
    const now = this.#time.now();
    this.bytes += bytes;
    this.#idleAt = Math.max(now, this.#idleAt) + bytes / bytesPerMs(this.#quality());
    this.#lastArrival = Math.max(this.#lastArrival + 0.001, this.#idleAt + this.latencyMs);
    this.#time.setTimer(arrive, this.#lastArrival - now);
  }
}

export const bytesPerMs = ({ megabits }: LinkQuality): number => megabits * 125;
