import { type RandomStream, streamOf } from '@synod/protocol';
import type { FaultOf } from './faults.ts';
import type { Happening } from './queue.ts';

/** Messages of one type that are kept. Beyond that, every second one is forgotten, so some of every age remain. */
const MAX_KEPT = 4_096;

/** A message between two nodes. `target` is the index of an actor, `source` that of a node. */
export type SentMessage = Pick<Happening, 'target' | 'source' | 'from' | 'message' | 'envelope' | 'sentAfter'>;

interface ActiveFault {
  readonly chance: number;
  affects(message: SentMessage): boolean;
}

/** Keeps the messages of a run, including lost ones, and picks old ones to deliver again. */
export class Echoes {
  /** Number of messages that were picked. */
  count = 0;
  readonly #stream: RandomStream;
  /** By type, so that a rare message is picked as often as a heartbeat. */
  readonly #byType = new Map<string, SentMessage[]>();
  #faults: readonly ActiveFault[] = [];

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

  /** Keeps a message that is being sent. Returns the old message to deliver now, if there is one. */
  record(sent: SentMessage): SentMessage | undefined {
    const type = sent.message?.type ?? '';
    const kept = this.#byType.get(type) ?? [];
    kept.push(sent);
    this.#byType.set(type, kept.length > MAX_KEPT ? kept.filter((_, index) => index % 2 === 0) : kept);
    const fault = this.#faults.find(({ chance }) => this.#stream.chance(chance));
    const old = fault && this.#pick();
    if (!old || !fault.affects(old)) return undefined;
    this.count++;
    return old;
  }

  /** The cube of a uniform number favours recent messages without excluding any. */
  #pick(): SentMessage | undefined {
    const kept = this.#stream.pick([...this.#byType.values()]);
    const uniform = this.#stream.next();
    return kept.at(-1 - Math.floor(uniform * uniform * uniform * kept.length));
  }
}
