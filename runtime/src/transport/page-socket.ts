import type { Clock, Timer } from '../clock.ts';
import { askForPieces, PieceJoiner } from './pieces.ts';
import type { Socket, SocketEvents } from './socket.ts';

/**
 * Milliseconds that a browser may take to close before the socket counts as gone.
 * Without a network it would take a minute.
 */
const CLOSING_MS = 1_000;

/** The message for any failed connection, because browsers do not reveal the cause. */
const NO_CONNECTION =
  'the browser could not connect, and does not say why; check the address, and that allowedOrigins of the node has the origin of this page';

/** Wraps a browser's WebSocket, which has no API to ping or to terminate. */
export class PageSocket implements Socket {
  readonly #clock: Clock;
  readonly #socket: WebSocket | undefined;
  readonly #refusal: string | undefined;
  #events: SocketEvents | undefined;
  #closing: Timer | undefined;
  #bytesRead = 0;

  constructor(url: string, clock: Clock, Constructor: typeof WebSocket) {
    this.#clock = clock;
    try {
      this.#socket = new Constructor(askForPieces(url));
      this.#socket.binaryType = 'arraybuffer';
    } catch {
      this.#refusal = 'the browser refuses the address; a page that came by https can only use wss://';
    }
  }

  get bufferedAmount(): number {
    return this.#socket?.bufferedAmount ?? 0;
  }

  get bytesRead(): number {
    return this.#bytesRead;
  }

  listen(events: SocketEvents): void {
    this.#events = events;
    const socket = this.#socket;
    if (!socket) return queueMicrotask(() => this.#gone(1006, this.#refusal));
    let isOpen = false;
    socket.onopen = () => {
      isOpen = true;
      this.#events?.open();
    };
    const pieces = new PieceJoiner();
    socket.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (data instanceof ArrayBuffer) this.#bytesRead += data.byteLength;
      this.#events?.reading?.();
      pieces.take(data, (bytes) => this.#events?.frame(bytes));
    };
    // The error event has no details, and `close` always follows it.
    socket.onerror = () => {};
    socket.onclose = ({ code }) => this.#gone(code, isOpen ? undefined : NO_CONNECTION);
  }

  send(frame: Uint8Array<ArrayBuffer>): void {
    this.#socket?.send(frame);
  }

  close(number: number, reason: string): void {
    this.#socket?.close(number, reason);
    this.#closing ??= this.#clock.setTimer(() => this.#gone(1006), CLOSING_MS);
  }

  terminate(): void {
    this.#socket?.close();
    queueMicrotask(() => this.#gone(1006));
  }

  #gone(number: number, text?: string): void {
    const events = this.#events;
    this.#events = undefined;
    this.#closing?.cancel();
    events?.closed(number, text);
  }
}
