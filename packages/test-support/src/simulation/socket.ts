import type { Clock } from '@synod/runtime';
import type { Socket, SocketEvents } from '../../../../runtime/src/transport/socket.ts';
import type { Link } from './link.ts';
import type { VirtualProcess } from './process.ts';
import { Stream } from './stream.ts';

type Packet =
  | { readonly kind: 'frame'; readonly bytes: Uint8Array }
  | { readonly kind: 'ping' | 'pong'; readonly text: string }
  | { readonly kind: 'close'; readonly number: number }
  /** `upgrade` and `upgraded` are the HTTP request and response. `end` is TCP's FIN or RST. */
  | { readonly kind: 'upgrade' | 'upgraded' | 'end' };

/** The headers of IP, TCP and WebSocket, in bytes. */
const HEADER_BYTES = 60;

/** How long a closing socket waits for the other side, as with `ws`. */
const CLOSE_MS = 1_000;

/** The close code of a WebSocket that ended without a closing handshake. */
const ABNORMAL = 1006;

/** The process that owns a socket. */
export interface SocketOwner {
  readonly process: VirtualProcess;
  /** The sockets that are not closed. */
  readonly sockets: Set<SimulatedSocket>;
  accept(socket: SimulatedSocket): void;
  /** Called with each frame that the process sends. */
  sent(frame: Uint8Array): void;
}

/** One end of a WebSocket. It behaves like a socket of `ws`: the process answers pings, and sees partial frames. */
export class SimulatedSocket implements Socket {
  bytesRead = 0;
  /** The node at the other end. */
  readonly address: string;
  readonly #owner: SocketOwner;
  #stream: Stream<Packet> | undefined;
  #events: SocketEvents | undefined;
  #state: 'connecting' | 'open' | 'closing' | 'closed' = 'connecting';

  constructor(owner: SocketOwner, address: string) {
    this.#owner = owner;
    this.address = address;
    owner.sockets.add(this);
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  get bufferedAmount(): number {
    return this.#stream?.buffered ?? 0;
  }

  /** Joins this dialling socket to the accepting one, and sends the HTTP request. */
  connect(time: Clock, far: SimulatedSocket, out: Link, back: Link): void {
    this.#stream = new Stream(time, out, far.#receive);
    far.#stream = new Stream(time, back, this.#receive);
    this.#write({ kind: 'upgrade' });
  }

  listen(events: SocketEvents): void {
    this.#events = events;
  }

  send(frame: Uint8Array, written?: () => void): void {
    if (this.#state !== 'open') return;
    const bytes = Buffer.from(frame);
    this.#owner.sent(bytes);
    const done = written && (() => this.#owner.process.run(written));
    this.#stream?.write({ kind: 'frame', bytes }, bytes.length + HEADER_BYTES, done);
  }

  ping(text: string): void {
    if (this.#state === 'open') this.#write({ kind: 'ping', text });
  }

  pong(text: string): void {
    if (this.#state === 'open') this.#write({ kind: 'pong', text });
  }

  close(number: number): void {
    if (this.#state === 'connecting') this.terminate();
    if (this.#state !== 'open') return;
    this.#state = 'closing';
    this.#write({ kind: 'close', number });
    this.#owner.process.clock.setTimer(() => this.terminate(), CLOSE_MS);
  }

  terminate(): void {
    this.#end(ABNORMAL);
  }

  /** Ends the socket with an error of the network. */
  fail(text: string): void {
    this.#owner.process.run(() => {
      if (!this.isClosed) this.#events?.failed(text);
      this.terminate();
    });
  }

  /** Loses all that this end sends from now on. Neither end is told. */
  mute(): void {
    if (this.#stream) this.#stream.isLost = true;
  }

  readonly #receive = (bytes: number, packet: Packet | undefined, read: () => void): void =>
    this.#owner.process.run(() => {
      if (this.isClosed) return;
      read();
      this.bytesRead += bytes;
      this.#events?.reading?.();
      if (packet) this.#handle(packet);
    });

  #handle(packet: Packet): void {
    switch (packet.kind) {
      case 'upgrade':
        this.#state = 'open';
        this.#write({ kind: 'upgraded' });
        return this.#owner.accept(this);
      case 'upgraded':
        this.#state = 'open';
        return this.#events?.open();
      case 'frame':
        return this.#events?.frame(packet.bytes);
      case 'ping':
        return this.pong(packet.text);
      case 'pong':
        return this.#events?.pong(packet.text);
      case 'close':
        if (this.#state === 'open') this.#write(packet);
        return this.#end(packet.number);
      case 'end':
        return this.terminate();
    }
  }

  #write(packet: Packet): void {
    this.#stream?.write(packet, HEADER_BYTES);
  }

  #end(number: number): void {
    if (this.isClosed) return;
    this.#state = 'closed';
    this.#owner.sockets.delete(this);
    this.#stream?.discard();
    this.#write({ kind: 'end' });
    this.#owner.process.clock.defer(() => this.#events?.closed(number));
  }
}
