import type { TraceRecord } from '@synod/protocol';
import type { TraceEvent } from '@synod/protocol/internal';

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
    this.#emit({ seq, at: performance.now(), node: this.#node, clock: { [this.#node]: seq }, ...event });
  };

  /** An id for a message between two actors. */
  messageId(): string {
    return `${this.#node}:${++this.#messages}`;
  }
}
