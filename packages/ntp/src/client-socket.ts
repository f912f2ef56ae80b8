import { randomBytes } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import type { ServerAddress } from './options.ts';
import { CLIENT_MODE, decodePacket, encodePacket, type Packet, SERVER_MODE, UNSYNCHRONISED } from './packet.ts';
import { packetFault } from './packet-checks.ts';
import { refidOfServer } from './refid.ts';

const EMPTY = {
  ...{ leap: 0, stratum: 0, poll: 0, precision: 0, rootDelay: 0, rootDispersion: 0, refid: 0 },
  ...{ reference: 0n, origin: 0n, receive: 0n },
};

/** Sends requests to one server, and accepts packets only from its address and port. */
export class ClientSocket {
  readonly #place: ServerAddress;
  #socket: Socket | undefined;
  #connecting: Promise<void> | undefined;
  #end = () => {};
  #isClosed = false;
  /** The request that is not answered yet. */
  #asked: { readonly nonce: bigint; readonly t1: number } | undefined;
  #lastTransmit = 0n;
  /** Why the latest response was discarded. Undefined if it was valid. */
  fault: string | undefined;
  /** The id of the server, once its address is known. */
  refid = 0;

  /** Called with each response, and the T1 of its request. */
  onResponse: (packet: Packet, t1: number) => void = () => {};

  constructor(place: ServerAddress) {
    this.#place = place;
  }

  /** The address of this computer, as the server sees it. */
  get localHost(): string | undefined {
    return this.#socket?.address().address;
  }

  /** Looks the name up, and opens the socket. A failure is the same as no answer: the next request tries again. */
  connect(): Promise<void> {
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined;
    });
    return this.#connecting;
  }

  /**
   * Sends a random number in place of T1. The response must echo it, so an attacker who cannot see the request cannot
   * forge one. Nor does the server learn the client's time.
   */
  request(t1: number): void {
    const socket = this.#socket;
    if (!socket) return void this.connect();
    const nonce = randomBytes(8).readBigUInt64BE();
    this.#asked = { nonce, t1 };
    socket.send(encodePacket({ ...EMPTY, version: 4, mode: CLIENT_MODE, transmit: nonce }), (error) => {
      if (error) socket.emit('error', error);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#end();
  }

  async #connect(): Promise<void> {
    const { host, port } = this.#place;
    const found = await lookup(host).catch(() => undefined);
    if (!found || this.#isClosed) return;
    this.refid = refidOfServer(found.address, port);
    const ended = new AbortController();
    const socket = createSocket({ type: found.family === 6 ? 'udp6' : 'udp4', signal: ended.signal });
    socket.on('message', (bytes) => this.#receive(bytes));
    await new Promise<void>((resolve) => {
      const end = () => {
        if (this.#socket === socket) this.#socket = undefined;
        ended.abort();
        resolve();
      };
      // The port is closed, or the network is unreachable.
      socket.on('error', end);
      // Node passes an error here as well, which its types do not say.
      socket.connect(port, found.address, (error?: Error) => {
        if (error || this.#isClosed) return end();
        this.#socket = socket;
        this.#end = end;
        resolve();
      });
    });
  }

  #receive(bytes: Uint8Array): void {
    const packet = decodePacket(bytes);
    if (packet?.mode !== SERVER_MODE || packet.origin !== this.#asked?.nonce) return;
    // The machine ignores the timestamps of a kiss-o'-death and of an unsynchronised server.
    const hasTime = packet.stratum > 0 && packet.stratum < 16 && packet.leap !== UNSYNCHRONISED;
    this.fault = hasTime ? packetFault(packet, this.#lastTransmit) : undefined;
    if (this.fault) return;
    this.#lastTransmit = packet.transmit;
    const { t1 } = this.#asked;
    this.#asked = undefined;
    this.onResponse(packet, t1);
  }
}
