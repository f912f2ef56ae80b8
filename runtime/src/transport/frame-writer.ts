import { encodeBatch, encodePing, encodePong } from './codec.ts';
import type { OutgoingEnvelope } from './send-queue.ts';
import type { Socket } from './socket.ts';

/** Writes the frames and pings of a connection in the way that suits its peer. */
export class FrameWriter {
  /** Whether the peer uses `PingFrame`s instead of WebSocket pings, which a browser answers even for a frozen page. */
  pingsByFrame = false;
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
    this.write(encodeBatch(items.map((item) => item.bytes)));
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
