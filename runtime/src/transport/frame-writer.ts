import { encodeBatch, encodePing, encodePong } from './codec.ts';
import type { OutgoingEnvelope } from './send-queue.ts';
import type { Socket } from './socket.ts';

/** Writes the frames and pings of a connection in the way that suits its peer. */
export class FrameWriter {
  /** Whether the peer uses `PingFrame`s instead of WebSocket pings, which a browser answers even for a frozen page. */
  pingsByFrame = false;
  /** Whether the peer has sent a receipt. Until then, it may run a release that only answers pings. */
  getsReceipts = false;
  readonly #socket: Socket;
  readonly #written: () => void;

  constructor(socket: Socket, written: () => void) {
    this.#socket = socket;
    this.#written = written;
  }

  write(frame: Uint8Array): void {
    this.#socket.send(frame, this.#written);
  }

  batch(items: readonly OutgoingEnvelope[]): void {
    const frame = encodeBatch(items.map((item) => item.bytes));
    if (this.getsReceipts || !this.#socket.sendWithPings) this.write(frame);
    else this.#socket.sendWithPings(frame, this.#written);
  }

  ping(text: string): void {
    if (this.#socket.ping && !this.pingsByFrame) this.#socket.ping(text);
    else this.write(encodePing(text));
  }

  pong(text: string): void {
    if (this.#socket.answer) this.#socket.answer(encodePong(text));
    else this.write(encodePong(text));
  }
}
