import type { Clock } from '@synod/runtime';
import type { Link } from './link.ts';

/** The kernel's buffer for sending. A process counts these bytes as written. */
const KERNEL_BYTES = 256 * 1024;

/** The most bytes that may be in transit or unread, as with TCP's receive window. */
const WINDOW_BYTES = 4 * 1024 * 1024;

/** TCP's first retransmission timeout, which doubles with each attempt. The stream is lost when it exceeds the last. */
const RETRANSMIT_MS = { first: 200, last: 120_000 };

interface Write<T> {
  readonly item: T;
  /** The position of the write's end in the stream. */
  readonly end: number;
  readonly written: (() => void) | undefined;
}

/** Receives a segment, with the item that it completes. Call `read` once the process has read the segment. */
type Receiver<T> = (bytes: number, item: T | undefined, read: () => void) => void;

/** One direction of a TCP connection. Items arrive in order. While the link is cut, they wait for a retransmission. */
export class Stream<T> {
  /** Whether nothing arrives any more, as when a firewall has forgotten the connection. */
  isLost = false;
  readonly #time: Clock;
  readonly #link: Link;
  readonly #receive: Receiver<T>;
  readonly #inProcess: Write<T>[] = [];
  readonly #inKernel: Write<T>[] = [];
  #length = 0;
  #sent = 0;
  #unread = 0;
  #isWaiting = false;
  #retransmitMs = RETRANSMIT_MS.first;

  constructor(time: Clock, link: Link, receive: Receiver<T>) {
    this.#time = time;
    this.#link = link;
    this.#receive = receive;
  }

  /** The bytes that the kernel has not accepted yet. */
  get buffered(): number {
    return Math.max(0, this.#length - this.#sent - KERNEL_BYTES);
  }

  write(item: T, bytes: number, written?: () => void): void {
    this.#length += bytes;
    this.#inProcess.push({ item, end: this.#length, written });
    this.#pump();
  }

  /** Drops the writes that the kernel has not accepted. The kernel still sends the others. */
  discard(): void {
    this.#inProcess.length = 0;
    this.#length = this.#inKernel.at(-1)?.end ?? this.#sent;
  }

  get #maySend(): boolean {
    return this.#sent < this.#length && !this.#isWaiting && !this.isLost && this.#unread < WINDOW_BYTES;
  }

  #pump(): void {
    this.#fillKernel();
    while (this.#maySend) {
      if (this.#link.cuts > 0) {
        this.#wait(this.#retransmitMs);
        this.#retransmitMs *= 2;
        this.isLost = this.#retransmitMs > RETRANSMIT_MS.last;
      } else if (this.#link.waitMs > 0) this.#wait(this.#link.waitMs);
      else this.#sendSegment();
    }
  }

  #sendSegment(): void {
    const { end } = (this.#inKernel[0] ?? this.#inProcess[0]) as Write<T>;
    const bytes = Math.min(end - this.#sent, this.#link.segmentBytes);
    this.#retransmitMs = RETRANSMIT_MS.first;
    this.#sent += bytes;
    this.#unread += bytes;
    this.#fillKernel();
    const item = this.#sent === end ? this.#inKernel.shift()?.item : undefined;
    const read = () => {
      this.#unread -= bytes;
      this.#pump();
    };
    this.#link.transmit(bytes, () => this.#receive(bytes, item, read));
  }

  #fillKernel(): void {
    for (let next = this.#inProcess[0]; next && next.end <= this.#sent + KERNEL_BYTES; next = this.#inProcess[0]) {
      this.#inProcess.shift();
      this.#inKernel.push(next);
      if (next.written) queueMicrotask(next.written);
    }
  }

  #wait(ms: number): void {
    this.#isWaiting = true;
    this.#time.setTimer(() => {
      this.#isWaiting = false;
      // A stream that has waited sends one segment even into a full queue, so that no other stream starves it.
      if (this.#maySend && this.#link.cuts === 0) this.#sendSegment();
      this.#pump();
    }, ms);
  }
}
