import type { SynodError } from '@synod/protocol';
import { type Socket, systemClock, type Timer } from '@synod/runtime/internal/wire';
import type { Marshaller } from '../marshaller.ts';
import { checkFrame, type FrameSchemas, malformedFrameError, type RpcFrame } from '../wire.ts';
import { isCallOf, type RpcLink } from './link.ts';

/** With this many unsent bytes, retransmissions are dropped, and calls wait where they can be withdrawn. */
const CONGESTED_BYTES = 256 * 1024;

/** With this many unsent bytes, all messages are dropped. */
const FULL_BYTES = 32 * 1024 * 1024;

/** A frame of this size takes a second at 1 Mbit/s. It is not repeated until the other side has read it. */
const LARGE_BYTES = 128 * 1024;

/** Limits the memory for a peer that answers no pings. */
const MAX_CARRIED = FULL_BYTES / LARGE_BYTES;

/** How often a congested socket is checked, in milliseconds. A browser does not report when it has written. */
const POLL_MS = 10;

export interface SocketLinkEvents {
  open?(): void;
  reading(): void;
  frame(frame: RpcFrame): void;
  /** The other side has sent something invalid. */
  fault(error: SynodError): void;
  closed(cause: string | undefined): void;
}

/** A WebSocket with one message in each frame. All that arrives is validated. */
export class SocketLink implements RpcLink {
  readonly via = 'websocket';
  readonly #socket: Socket;
  readonly #marshaller: Marshaller;
  #isOpen = true;
  /** How much the socket had read at the last send. */
  #read = -1;
  /** A call that found the socket congested, and the frames after it. */
  readonly #waiting = new Set<{ readonly frame: RpcFrame; readonly bytes: Uint8Array }>();
  #waitingBytes = 0;
  #poll: Timer | undefined;
  /** For each activity with a large frame on its way, the number of the ping that follows the frame. */
  readonly #carried = new Map<string, number>();
  #pings = 0;

  constructor(socket: Socket, marshaller: Marshaller, schemas: FrameSchemas, events: SocketLinkEvents) {
    this.#socket = socket;
    this.#marshaller = marshaller;
    let cause: string | undefined;
    socket.listen({
      open: () => events.open?.(),
      frame: (bytes) => {
        if (!this.#isOpen) return;
        if (!bytes) return events.fault(malformedFrameError('is text instead of binary MessagePack'));
        let frame: RpcFrame;
        try {
          frame = checkFrame(schemas, marshaller.unpack(bytes));
        } catch (error) {
          return events.fault(error as SynodError);
        }
        events.frame(frame);
      },
      reading: () => events.reading(),
      pong: (text) => {
        for (const [activity, ping] of this.#carried) if (ping <= Number(text)) this.#carried.delete(activity);
      },
      fault: (error) => events.fault(error),
      failed: (text) => {
        cause = text;
      },
      closed: (_, text) => {
        this.#isOpen = false;
        events.closed(text ?? cause);
      },
    });
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get isCongested(): boolean {
    return this.#waiting.size > 0 || this.#socket.bufferedAmount > CONGESTED_BYTES;
  }

  isCarrying(activity: string): boolean {
    return this.#carried.has(activity);
  }

  send(frame: RpcFrame): void {
    if (!this.#isOpen || this.#socket.bufferedAmount + this.#waitingBytes > FULL_BYTES) return;
    const bytes = this.#marshaller.pack(frame);
    const mustWait = frame.type === 'Call' ? this.isCongested : this.#waiting.size > 0;
    if (!mustWait) return this.#write(frame, bytes);
    this.#waiting.add({ frame, bytes });
    this.#waitingBytes += bytes.length;
    if (this.#waiting.size === 1) this.#flush();
  }

  withdraw(activity: string): void {
    for (const each of this.#waiting)
      if (isCallOf(activity, each.frame) && this.#waiting.delete(each)) this.#waitingBytes -= each.bytes.length;
  }

  close(): void {
    if (!this.#isOpen) return;
    for (const { frame, bytes } of this.#waiting) if (frame.type !== 'Call') this.#write(frame, bytes);
    this.#isOpen = false;
    this.#socket.close(1000, '');
  }

  readonly #flush = (): void => {
    this.#poll?.cancel();
    if (!this.#isOpen) return;
    for (const each of this.#waiting) {
      if (this.#socket.bufferedAmount > CONGESTED_BYTES) {
        this.#poll = systemClock.setTimer(this.#flush, POLL_MS);
        return;
      }
      this.#waiting.delete(each);
      this.#waitingBytes -= each.bytes.length;
      this.#write(each.frame, each.bytes);
    }
  };

  #write(frame: RpcFrame, bytes: Uint8Array): void {
    const socket = this.#socket;
    // Send the first frame after a read immediately. Batch any further frames into one system call.
    const read = socket.bytesRead;
    if (read === this.#read) socket.gather?.();
    this.#read = read;
    const congests = socket.bufferedAmount + bytes.length > CONGESTED_BYTES / 2;
    socket.send(bytes, congests ? this.#flush : undefined);
    if (bytes.length < LARGE_BYTES || !socket.ping || !('activity' in frame) || this.#carried.size >= MAX_CARRIED)
      return;
    this.#carried.set(frame.activity, ++this.#pings);
    socket.ping(String(this.#pings));
  }
}
