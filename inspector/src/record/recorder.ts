import type { TraceRecord } from '@synod/protocol';
import type { TraceEvent } from '@synod/protocol/internal/trace';

/** Creates an app's trace records. The app is one process, so its vector clock is just the record count. */
export class AppRecorder {
  readonly #node: string;
  readonly #emit: (record: TraceRecord) => void;
  #seq = 0;
  #messages = 0;

  constructor(node: string, emit: (record: TraceRecord) => void) {
    this.#node = node;
    this.#emit = emit;
  }

  readonly record = (event: TraceEvent): void => {
    const seq = ++this.#seq;
    // Whole microseconds are shorter in JSON.
    const at = Math.round(performance.now() * 1_000) / 1_000;
    this.#emit({ seq, at, node: this.#node, clock: { [this.#node]: seq }, ...event });
  };

  /** The `seq` of the next record. */
  get nextSeq(): number {
    return this.#seq + 1;
  }

  /** An id for a message between two actors. */
  messageId(): string {
    return `${this.#node}:${++this.#messages}`;
  }
}
