import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { assert } from '@synod/protocol';
import type { ReplaceBinary } from '@synod/runtime/internal/wire';
import type { Marshaller } from '../marshaller.ts';

/** From this length on, transferring one copy is cheaper than copying into and out of the ring buffer. */
export const MIN_OUT_OF_BAND_BYTES = 16_384;

const NONE = new Uint8Array(0);

/**
 * Transfers large byte arrays outside the ring buffer, like the out-of-band segments of LRPC, with a single copy. In
 * the ring, an empty array is the placeholder for the port's next message, so arrays that really are empty also go
 * through the port.
 */
export class OutOfBandChannel {
  readonly #port: MessagePort;
  readonly #marshaller: Marshaller;

  constructor(port: MessagePort, marshaller: Marshaller) {
    this.#port = port;
    this.#marshaller = marshaller;
  }

  readonly give: ReplaceBinary = (bytes) =>
    bytes.length < MIN_OUT_OF_BAND_BYTES ? this.lend(bytes) : this.#post(bytes);

  /** Keeps the bytes in the ring buffer, for a receiver that reads them in place. */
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
