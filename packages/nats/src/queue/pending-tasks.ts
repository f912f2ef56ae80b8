import { SynodError } from '@synod/protocol';
import { packValue } from '@synod/runtime/internal/wire';
import type * as v from 'valibot';
import { decodeQueueMessage, MAX_RESULT_BYTES, type OutcomePart, TaskOutcome } from './messages.ts';

interface Entry<T> {
  readonly task: T;
  readonly payload: Uint8Array;
  /** Whether the task is in the stream. */
  isQueued: boolean;
  /** The parts of the outcome received so far, by attempt. */
  readonly attempts: Map<string, { readonly parts: Uint8Array[]; length: number }>;
}

/** The tasks of a job that have no result yet. A task is removed on its first result, so none counts twice. */
export class PendingTasks<T> {
  readonly #tasks: Iterator<T>;
  readonly #onResult: (task: T, result: unknown) => void;
  readonly #open = new Map<number, Entry<T>>();
  #numbered = 0;
  #next: IteratorResult<T>;

  constructor(tasks: Iterable<T>, onResult: (task: T, result: unknown) => void) {
    this.#tasks = tasks[Symbol.iterator]();
    this.#next = this.#tasks.next();
    this.#onResult = onResult;
  }

  get isDone(): boolean {
    return this.#next.done === true && this.#open.size === 0;
  }

  /** Whether the job has unread tasks, and at most half of `window` tasks are pending. */
  isLow(window: number): boolean {
    return !this.#next.done && this.#open.size <= window / 2;
  }

  /** Reads tasks from the job until `window` are pending. Returns those that must be published to the stream. */
  unqueued(window: number, isStreamEmpty: boolean): readonly Pick<Entry<T>, 'payload' | 'isQueued'>[] {
    for (; !this.#next.done && this.#open.size < window; this.#next = this.#tasks.next()) {
      const number = this.#numbered++;
      const task = this.#next.value;
      this.#open.set(number, { task, payload: packValue({ number, task }), isQueued: false, attempts: new Map() });
    }
    if (isStreamEmpty) for (const entry of this.#open.values()) entry.isQueued = false;
    return [...this.#open.values()].filter(({ isQueued }) => !isQueued);
  }

  /**
   * Adds a part of an outcome. Returns false if the worker must send the outcome again.
   * @throws SynodError `RESULT_INVALID` or `TASK_FATAL`, and what `onResult` throws.
   */
  take({ number, attempt, offset, bytes, isLast }: v.InferOutput<typeof OutcomePart>): boolean {
    const entry = this.#open.get(number);
    if (!entry) return true;
    if (offset === 0) entry.attempts.set(attempt, { parts: [], length: 0 });
    const arrived = entry.attempts.get(attempt);
    if (arrived?.length !== offset) return false;
    arrived.parts.push(bytes);
    arrived.length += bytes.length;
    if (arrived.length > MAX_RESULT_BYTES)
      throw new SynodError('RESULT_INVALID', 'A result has more than 64 MiB; run this job without workers.');
    if (!isLast) return true;
    const outcome = decodeQueueMessage(TaskOutcome, Buffer.concat(arrived.parts));
    if (!outcome) throw new SynodError('RESULT_INVALID', 'A worker sent a result that is no plain data; check it.');
    if ('lost' in outcome) {
      const text = `Workers began a task ${outcome.lost} times and never finished it; check whether they run out of memory.`;
      throw new SynodError('TASK_FATAL', text);
    }
    this.#open.delete(number);
    this.#onResult(entry.task, outcome.result);
    return true;
  }
}
