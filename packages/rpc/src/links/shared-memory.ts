import type { MessagePort } from 'node:worker_threads';
import { copyInto } from '@synod/runtime/internal/wire/node';
import { isBytes } from '@synod/statechart/internal';
import type { TracedMessage } from '../wire.ts';
import { isCallOf, type LinkEndpoint, type RpcLink } from './link.ts';
import { OutOfBandChannel } from './out-of-band.ts';
import { AdaptivePolling } from './polling.ts';
import { MAX_RECORD_BYTES, RingBuffer } from './ring.ts';

/** The number of records to read before yielding to the event loop. */
const BATCH = 32;

/** Messages that may wait for room in the ring; further ones are lost. */
const MAX_WAITING = 16_384;

export interface RingBufferPair {
  readonly toServer: SharedArrayBuffer;
  readonly toClient: SharedArrayBuffer;
}

export const allocateRings = (): RingBufferPair => ({
  toServer: RingBuffer.allocate(),
  toClient: RingBuffer.allocate(),
});

/**
 * A link between two threads. A message is marshalled straight into a ring buffer, and unmarshalled in place, as with
 * the A-stacks of LRPC.
 */
export class SharedMemoryLink implements RpcLink {
  readonly via = 'shared-memory';
  readonly #out: RingBuffer;
  readonly #in: RingBuffer;
  readonly #end: LinkEndpoint;
  readonly #outOfBand: OutOfBandChannel | undefined;
  /** Messages that wait for space, including the remainder of one that spans several records. */
  #waiting: (TracedMessage | Uint8Array)[] = [];
  /** A message that arrives in several records. */
  #whole: Uint8Array | undefined;
  readonly #polling = new AdaptivePolling();
  #isOpen = true;

  /** Without an out-of-band port, large byte arrays pass through the ring buffer too. */
  constructor(out: SharedArrayBuffer, into: SharedArrayBuffer, end: LinkEndpoint, forBytes?: MessagePort) {
    this.#out = new RingBuffer(out);
    this.#in = new RingBuffer(into);
    this.#end = end;
    this.#outOfBand = forBytes && new OutOfBandChannel(forBytes, end.marshaller);
    setImmediate(this.#poll);
  }

  get isCongested(): boolean {
    return this.#waiting.length > 0;
  }

  send(message: TracedMessage): void {
    if (!this.#isOpen || this.#waiting.length >= MAX_WAITING) return;
    if (this.#waiting.push(message) === 1) this.#flush();
  }

  withdraw(activity: string): void {
    this.#waiting = this.#waiting.filter((each) => isBytes(each) || !isCallOf(activity, each));
  }

  drain(): void {
    while (this.#isOpen && this.#in.read(this.#take));
  }

  close(): void {
    this.#isOpen = false;
    this.#waiting.length = 0;
    this.#in.wake();
    this.#out.wake();
    this.#outOfBand?.close();
  }

  readonly #flush = (): void => {
    for (let next = this.#waiting[0]; next; next = this.#waiting[0]) {
      const room = this.#out.room();
      if (!room) return this.#out.whenWritable(this.#flush);
      const rest = this.#write(next, room);
      if (rest) this.#waiting[0] = rest;
      else this.#waiting.shift();
    }
  };

  /** Writes one record, and returns what did not fit. */
  #write(next: TracedMessage | Uint8Array, room: Buffer): Uint8Array | undefined {
    const { marshaller } = this.#end;
    const bytes = isBytes(next) ? next : marshaller.pack(next, room, this.#replaceIn(next));
    const length = Math.min(bytes.length, MAX_RECORD_BYTES);
    if (bytes.buffer !== room.buffer) {
      copyInto(room, 0, bytes.subarray(0, length));
      marshaller.copiedBytes += length;
    }
    this.#out.commit(length, bytes.length - length);
    return length < bytes.length ? bytes.subarray(length) : undefined;
  }

  #replaceIn(message: TracedMessage) {
    const isBorrowed = message.type === 'Call' && this.#end.borrowing?.has(message.procedure);
    return isBorrowed ? this.#outOfBand?.lend : this.#outOfBand?.give;
  }

  readonly #poll = (): void => {
    let count = 0;
    while (this.#isOpen && count < BATCH && this.#in.read(this.#take)) count++;
    if (!this.#isOpen) return;
    if (count === BATCH || this.#polling.goesOn(count > 0)) setImmediate(this.#poll);
    else this.#in.whenReadable(this.#poll);
  };

  readonly #take = (record: Uint8Array, rest: number): void => {
    const { marshaller } = this.#end;
    let bytes = record;
    if (rest > 0 || this.#whole) {
      bytes = this.#whole ?? new Uint8Array(record.length + rest);
      bytes.set(record, bytes.length - rest - record.length);
      marshaller.copiedBytes += record.length;
      this.#whole = rest > 0 ? bytes : undefined;
    }
    if (rest === 0) this.#end.receive(marshaller.unpack(bytes, this.#outOfBand?.take) as TracedMessage, this);
  };
}
