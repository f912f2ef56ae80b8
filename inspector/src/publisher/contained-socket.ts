import { describeError } from '@synod/statechart/internal';
import type { PublisherSocket } from './stream.ts';

/**
 * A socket that never throws into the app.
 * An error of the socket or of a handler closes it, and is the reason of the close event.
 */
export class ContainedSocket implements PublisherSocket {
  onopen: PublisherSocket['onopen'] = null;
  onclose: PublisherSocket['onclose'] = null;
  onerror: PublisherSocket['onerror'] = null;
  onmessage: PublisherSocket['onmessage'] = null;
  readonly #inner: PublisherSocket;
  #hasEnded = false;

  constructor(inner: PublisherSocket) {
    this.#inner = inner;
    inner.onopen = () => this.#contain(() => this.onopen?.());
    inner.onmessage = (message) => this.#contain(() => this.onmessage?.(message));
    // The close event that follows handles the failure.
    inner.onerror = () => {};
    inner.onclose = (event) => {
      if (this.#hasEnded) return;
      this.#hasEnded = true;
      this.onclose?.(event);
    };
  }

  get bufferedAmount(): number {
    return this.#inner.bufferedAmount;
  }

  get readyState(): number {
    return this.#inner.readyState;
  }

  send(text: string): void {
    this.#contain(() => this.#inner.send(text));
  }

  close(): void {
    this.#contain(() => this.#inner.close());
  }

  terminate(): void {
    this.#contain(() => this.#inner.terminate?.());
  }

  #contain(work: () => void): void {
    try {
      if (!this.#hasEnded) work();
    } catch (error) {
      this.#hasEnded = true;
      // The caller may be in the middle of a batch.
      queueMicrotask(() => this.onclose?.({ reason: describeError(error) }));
      try {
        this.#inner.close();
      } catch {
        // The first error is reported.
      }
    }
  }
}
