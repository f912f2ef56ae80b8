import { streamOf } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import type { FaultOf } from './faults.ts';
import type { ScheduledEvent } from './queue.ts';
import type { Micros } from './time.ts';

/**
 * Maximum number of messages kept per receiver and type. At the limit, every second one is discarded, so messages of
 * all ages remain.
 */
const MAX_KEPT = 1_024;

/**
 * Maximum number of echoes (redelivered old messages) per simulated second. The answers to an echo cause further
 * echoes, so their number could grow exponentially.
 */
const MAX_PER_SECOND = 1_000;

/** A message between two nodes. `target` is the index of an actor, `source` that of a node. */
export type SentMessage = Pick<ScheduledEvent, 'target' | 'source' | 'from' | 'message' | 'envelope' | 'sentAfter'>;

interface ActiveFault {
  readonly chance: number;
  affects(message: SentMessage): boolean;
}

/** Keeps the messages of a run, including lost ones, and picks old ones to deliver again. */
export class OldMessagePool {
  /** The number of old messages picked for redelivery. */
  count = 0;
  readonly #stream: RandomStream;
  /** The kept messages, by receiver and type, so that a rare message is picked as often as a heartbeat. */
  readonly #kept: Map<string, SentMessage[]>[] = [];
  #faults: readonly ActiveFault[] = [];
  /** The end of the current second, and `count` at its start. */
  #second = { end: 0, count: 0 };

  constructor(seed: number) {
    this.#stream = streamOf(seed, 'echoes');
  }

  /** Starts a fault. Returns the function that ends it. */
  begin({ chance }: FaultOf<'duplicate'>, affects: ActiveFault['affects']): () => void {
    const fault = { chance, affects };
    this.#faults = [...this.#faults, fault];
    return () => {
      this.#faults = this.#faults.filter((each) => each !== fault);
    };
  }

  /** Keeps a message that is being sent. Returns an old message to the same receiver, if one is to be delivered now. */
  record(sent: SentMessage, now: Micros): SentMessage | undefined {
    const type = sent.message?.type ?? '';
    const byType = this.#kept[sent.target] ?? new Map<string, SentMessage[]>();
    this.#kept[sent.target] = byType;
    const kept = byType.get(type) ?? [];
    kept.push(sent);
    byType.set(type, kept.length > MAX_KEPT ? kept.filter((_, index) => index % 2 === 0) : kept);
    if (now >= this.#second.end) this.#second = { end: now + 1e6, count: this.count };
    if (this.count - this.#second.count >= MAX_PER_SECOND) return undefined;
    const fault = this.#faults.find(({ chance }) => this.#stream.chance(chance));
    const old = fault && this.#pick(this.#stream.pick([...byType.values()]));
    if (!old || !fault.affects(old)) return undefined;
    this.count++;
    return old;
  }

  /** The cube of a uniform number favours recent messages without excluding any. */
  #pick(kept: readonly SentMessage[]): SentMessage | undefined {
    const uniform = this.#stream.next();
    return kept.at(-1 - Math.floor(uniform * uniform * uniform * kept.length));
  }
}
