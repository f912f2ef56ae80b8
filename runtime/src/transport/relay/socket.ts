import { SynodError } from '@synod/protocol';
import { PIECE_BYTES } from '../pieces.ts';
import type { Socket, SocketEvents } from '../socket.ts';
import type { OutgoingPayload, RelayPayload } from './payloads.ts';

/** The close code of WebSockets for a connection that broke. */
const BROKEN = 1006;

interface SocketHost {
  readonly relay: string;
  readonly maxFrameBytes: number;
  /** How much of a frame fits in one payload. */
  partBytes(): number;
  post(post: OutgoingPayload): void;
  gone(): void;
}

/** One end of a connection through a relay. It splits frames into parts that fit the relay's payloads. */
export class RelaySocket implements Socket {
  /** A relay does not report this. The transport's limit for unconfirmed messages bounds it. */
  readonly bufferedAmount = 0;
  readonly link: string;
  /** The peer's name, as the relay reports it. */
  readonly node: string;
  /** The peer's incarnation id. Undefined until the peer has dialled or answered. */
  life: string | undefined;
  bytesRead = 0;
  readonly #host: SocketHost;
  #events: SocketEvents | undefined;
  #sent = 0;
  #received = 0;
  #parts: Uint8Array[] = [];
  #partsBytes = 0;
  #isClosed = false;

  constructor(link: string, node: string, life: string | undefined, host: SocketHost) {
    this.link = link;
    this.node = node;
    this.life = life;
    this.#host = host;
  }

  listen(events: SocketEvents): void {
    this.#events = events;
  }

  receive(post: Extract<RelayPayload, { readonly kind: 'open' | 'part' | 'close' }>): void {
    if (this.#isClosed) return;
    if (post.kind === 'open' && this.life === undefined) {
      this.life = post.life;
      return this.#events?.open();
    }
    if (post.life !== this.life) return;
    if (post.kind === 'close') this.#gone(post.number);
    if (post.kind === 'part') this.#take(post);
  }

  send(frame: Uint8Array): void {
    const { life: to, link } = this;
    if (to === undefined || this.#isClosed) return;
    // Small parts let the receiver see progress on a slow link.
    const size = Math.min(this.#host.partBytes(), PIECE_BYTES);
    for (let at = 0; at < frame.length; at += size) {
      const bytes = frame.subarray(at, at + size);
      const isLast = at + size >= frame.length;
      this.#host.post({ kind: 'part', to, link, sequence: this.#sent++, bytes, isLast });
    }
  }

  close(number: number): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.life !== undefined) this.#host.post({ kind: 'close', to: this.life, link: this.link, number });
    queueMicrotask(() => this.#gone(number));
  }

  terminate(): void {
    this.close(BROKEN);
  }

  /** Closes the socket without notifying the peer, which is unreachable. */
  lose(why: string): void {
    this.#gone(BROKEN, why);
  }

  #take({ sequence, bytes, isLast }: Extract<RelayPayload, { readonly kind: 'part' }>): void {
    // A relay delivers at most once. After a gap, the next pong would confirm messages that never arrived.
    if (sequence !== this.#received++) return this.#events?.failed(`${this.#host.relay} lost a message`);
    this.bytesRead += bytes.length;
    this.#partsBytes += bytes.length;
    const { maxFrameBytes } = this.#host;
    if (this.#partsBytes > maxFrameBytes) {
      const text = `Received a frame of more than ${maxFrameBytes} bytes; use the same maxFrameBytes on all nodes.`;
      return this.#events?.fault(new SynodError('FRAME_TOO_LARGE', text));
    }
    this.#parts.push(bytes);
    this.#events?.reading?.();
    if (!isLast) return;
    const frame = this.#parts.length === 1 ? bytes : Buffer.concat(this.#parts);
    this.#parts = [];
    this.#partsBytes = 0;
    this.#events?.frame(frame);
  }

  #gone(number: number, why?: string): void {
    const events = this.#events;
    this.#events = undefined;
    this.#isClosed = true;
    this.#host.gone();
    events?.closed(number, why);
  }
}
