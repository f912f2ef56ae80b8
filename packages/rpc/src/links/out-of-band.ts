import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { assert } from '@synod/protocol';
import type { ReplaceBinary } from '@synod/runtime/wire';
import type { Marshaller } from '../marshaller.ts';

/** From this length on, to hand over a copy costs less than a second copy. */
export const LARGE_BYTES = 16_384;

const NONE = new Uint8Array(0);

/**
 * Passes large bytes beside the ring, as the out-of-band segments of LRPC do: the sender copies them once, and the receiver gets that copy.
 * In the ring, no bytes stand for the next message of the port. Bytes that really are none therefore take this way too.
 */
export class OutOfBand {
  readonly #port: MessagePort;
  readonly #marshaller: Marshaller;

  constructor(port: MessagePort, marshaller: Marshaller) {
    this.#port = port;
    this.#marshaller = marshaller;
  }

  readonly give: ReplaceBinary = (bytes) => (bytes.length < LARGE_BYTES ? this.lend(bytes) : this.#post(bytes));

  /** For a receiver that reads the bytes in the ring. */
  readonly lend: ReplaceBinary = (bytes) => (bytes.length > 0 ? bytes : this.#post(bytes));

  readonly take: ReplaceBinary = (view) => {
    if (view.length > 0) return this.#marshaller.lend(view);
    const posted = receiveMessageOnPort(this.#port);
    assert(posted, 'bytes are posted before their record is committed');
    return new Uint8Array(posted.message);
  };

  close(): void {
    this.#port.close();
  }

  #post(bytes: Uint8Array): Uint8Array {
    const buffer = this.#marshaller.copyOf(bytes).buffer as ArrayBuffer;
    this.#port.postMessage(buffer, [buffer]);
    return NONE;
  }
}
