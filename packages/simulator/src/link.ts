import type { RandomState } from '@synod/protocol';
import { RandomStream } from '@synod/protocol/internal/values';
import type { ScheduledLinkFault } from './faults.ts';
import { type Micros, micros } from './time.ts';

/**
 * The latency of messages: `minMs + (maxMs − minMs) · uᵏ` for a uniform random u, where k is `tail`. With k = 1 it is
 * uniform. With larger k, more messages are near the minimum. It only uses products, so all JavaScript engines compute
 * the same result.
 */
export interface Latency {
  readonly minMs: number;
  readonly maxMs: number;
  readonly tail?: number;
}

/** The properties of a link without faults. */
export interface LinkOptions {
  /** Default 0.5 to 5 ms with a tail of 3. */
  readonly latency?: Latency;
  /** Probability that a message is lost. Default 0. */
  readonly loss?: number;
  /** Probability that a message is delivered twice. Default 0. */
  readonly duplicates?: number;
  /** Whether messages may overtake each other. Default false. */
  readonly reorders?: boolean;
  /** Bandwidth, for which messages queue. Their size is estimated as JSON. Default: unlimited. */
  readonly bytesPerSecond?: number;
}

const DEFAULT_LATENCY: Latency = { minMs: 0.5, maxMs: 5, tail: 3 };

/** The minimum latency. Without it, two nodes could exchange messages forever while time stands still. */
const MIN_LATENCY: Micros = 1;

const NO_FAULTS: readonly ScheduledLinkFault[] = [];

/** Settings shared between links: a large cluster has millions of links, but few distinct settings. */
export class SharedLinkSettings {
  readonly options: LinkOptions;
  readonly min: Micros;
  readonly width: Micros;
  readonly tail: number;
  /** Whether the link only adds latency. */
  readonly plain: boolean;

  constructor(options: LinkOptions) {
    const { minMs, maxMs, tail = 1 } = options.latency ?? DEFAULT_LATENCY;
    this.options = options;
    this.min = micros(minMs);
    this.width = micros(maxMs) - this.min;
    this.tail = tail;
    this.plain = !options.loss && !options.duplicates && !options.reorders && !options.bytesPerSecond;
  }
}

/** A one-way link between two nodes. */
export class SimLink {
  /** The arrival times of the last message sent and of its duplicate; `copy` is -1 if there is no duplicate. */
  arrival: Micros = -1;
  copy: Micros = -1;
  /** The time at which all messages that queue for bandwidth have been transmitted. */
  free: Micros = 0;
  readonly #kind: SharedLinkSettings;
  readonly #latencies: RandomStream;
  readonly #troubleSeed: RandomState;
  /** Randomness for faults. Created lazily, because most links never need it. */
  #troubles: RandomStream | undefined;
  /** The arrival time of the last message that was not reordered. */
  #last: Micros = 0;

  /** Latencies are drawn from `latencySeed`, and the effects of faults from `troubleSeed`. */
  constructor(kind: SharedLinkSettings, latencySeed: RandomState, troubleSeed: RandomState) {
    this.#kind = kind;
    this.#latencies = new RandomStream(latencySeed);
    this.#troubleSeed = troubleSeed;
  }

  /** Applies latency and active faults to a message, and sets `arrival` and `copy`. Returns false if it is lost. */
  send(now: Micros, message: object, faults: readonly ScheduledLinkFault[] = NO_FAULTS, cut = false): boolean {
    // Always draw the latency, so that faults do not change the latencies of other messages.
    const latency = this.#latency();
    if (cut) return false;
    if (!this.#kind.plain || faults.length > 0) return this.#send(now, latency, message, faults);
    this.arrival = this.#last = Math.max(now + latency, this.#last);
    this.copy = -1;
    return true;
  }

  #send(now: Micros, latency: Micros, message: object, faults: readonly ScheduledLinkFault[]): boolean {
    const { loss = 0, duplicates = 0, reorders = false, bytesPerSecond } = this.#kind.options;
    this.#troubles ??= new RandomStream(this.#troubleSeed);
    const troubles = this.#troubles;
    if (loss > 0 && troubles.chance(loss)) return false;
    let start = bytesPerSecond ? this.#queue(now, message, bytesPerSecond) : now;
    let twice = duplicates > 0 && troubles.chance(duplicates);
    let late = 0;
    let added = 0;
    for (const fault of faults) {
      if (fault.kind === 'drop') {
        if (troubles.chance(fault.chance)) return false;
      } else if (fault.kind === 'duplicate') twice = troubles.chance(fault.chance) || twice;
      else if (fault.kind === 'reorder') {
        if (troubles.chance(fault.chance)) late += 1 + micros(troubles.between(0, fault.withinMs));
      } else {
        added += micros(troubles.between(...fault.addMs));
        if (fault.bytesPerSecond) start = Math.max(start, this.#queue(now, message, fault.bytesPerSecond));
      }
    }
    const at = start + latency + added;
    if (late > 0 || reorders) this.arrival = at + late;
    else this.arrival = this.#last = Math.max(at, this.#last);
    this.copy = twice ? this.arrival + 1 + micros(troubles.between(0, 50)) : -1;
    return true;
  }

  #latency(): Micros {
    const { min, width, tail } = this.#kind;
    const u = this.#latencies.next();
    let power = u;
    for (let factor = 1; factor < tail; factor++) power *= u;
    return Math.max(MIN_LATENCY, min + Math.round(width * power));
  }

  /** Queues a message for bandwidth, and returns the time at which it has been transmitted. */
  #queue(now: Micros, message: object, bytesPerSecond: number): Micros {
    this.free = Math.max(now, this.free) + Math.ceil((estimateBytes(message) * 1e6) / bytesPerSecond);
    return this.free;
  }
}

/**
 * Estimates a value's size as JSON. Long lists are extrapolated from their first items; deep values get a fixed size.
 */
export function estimateBytes(value: unknown, depth = 4): number {
  if (typeof value === 'string') return value.length + 2;
  if (typeof value !== 'object' || value === null) return 5;
  if (depth === 0) return 32;
  const items = Array.isArray(value) ? value : Symbol.iterator in value ? [...(value as Iterable<unknown>)] : undefined;
  if (items) {
    const seen = items.slice(0, 16).reduce((sum: number, item) => sum + estimateBytes(item, depth - 1) + 1, 2);
    return items.length > 16 ? Math.ceil((seen * items.length) / 16) : seen;
  }
  let bytes = 2;
  for (const key in value) bytes += key.length + 4 + estimateBytes((value as Record<string, unknown>)[key], depth - 1);
  return bytes;
}
