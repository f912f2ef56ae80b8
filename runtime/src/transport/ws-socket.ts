import type { Socket as Stream } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { assert, isSynodError, SynodError } from '@synod/protocol';
import { isBytes } from '@synod/statechart/internal';
import type { WebSocket } from 'ws';
import type { AuthMethod, PeerProof } from './credentials.ts';
import { tooSlowError } from './endings.ts';
import { asksForPieces, PIECE_BYTES } from './pieces.ts';
import type { Socket, SocketEvents } from './socket.ts';
import { encodeSmallFrame, SMALL_FRAME_BYTES } from './ws-frame.ts';

/** Maximum number of unwritten replies. A well-behaved node has far fewer pings outstanding. */
const MAX_ANSWERS = 1_000;

/** Maximum number of frames per system call. With larger batches, each side would idle while the other works. */
const MAX_GATHERED = 16;

/** Peers authenticate again at least daily, because the certificates of authorities expire too. */
const DAY_MS = 86_400_000;

/** The `ws` options that let a `WsSocket` close even if the peer ignores close frames and reads no pongs. */
export const WS_CLOSE_OPTIONS = { closeTimeout: 1_000, autoPong: false };

/** The options of `ws` for both ends. */
export const wsOptions = (maxPayload: number) => ({
  ...WS_CLOSE_OPTIONS,
  perMessageDeflate: false,
  maxPayload,
});

/** Details of a socket. An outgoing one has only `credentials`. */
interface SocketDetails {
  readonly stream?: Stream;
  readonly origin?: string | undefined;
  /** The path and query that the peer requested. */
  readonly url?: string | undefined;
  readonly proof?: PeerProof | undefined;
  readonly credentials?: AuthMethod | undefined;
}

/** A WebSocket of the package `ws`. */
export class WsSocket implements Socket {
  readonly origin: string | undefined;
  readonly address: string | undefined;
  readonly #socket: WebSocket;
  readonly #maxFrameBytes: number;
  readonly #credentials: AuthMethod | undefined;
  readonly #hasDialled: boolean;
  readonly #sendsPieces: boolean;
  #stream: Stream | undefined;
  #proof: PeerProof | undefined;
  #events: SocketEvents | undefined;
  #answers = 0;
  #gathered = 0;

  constructor(
    socket: WebSocket,
    maxFrameBytes: number,
    { stream, origin, url, proof, credentials }: SocketDetails = {},
  ) {
    this.origin = origin;
    this.address = stream?.remoteAddress;
    this.#socket = socket;
    this.#maxFrameBytes = maxFrameBytes;
    this.#credentials = credentials;
    this.#hasDialled = stream === undefined;
    this.#sendsPieces = asksForPieces(url);
    this.#stream = stream;
    this.#proof = proof;
  }

  get proof(): PeerProof | undefined {
    return this.#proof;
  }

  provenForMs(): number | undefined {
    return this.#proof && Math.max(0, Math.min(DAY_MS, this.#proof.until - Date.now()));
  }

  get bufferedAmount(): number {
    return this.#socket.bufferedAmount;
  }

  get bytesRead(): number {
    return this.#stream?.bytesRead ?? 0;
  }

  listen(events: SocketEvents): void {
    this.#events = events;
    this.#socket.on('upgrade', (response) => {
      this.#stream = response.socket;
      if (!this.#credentials) return;
      const verdict =
        this.#credentials.verify(response.socket as TLSSocket) ?? this.#credentials.distrusted('it shows none');
      if (isSynodError(verdict)) events.fault(verdict);
      else this.#proof = verdict;
    });
    // An outgoing stream is watched only once `ws` reads it, because a listener makes it flow.
    const watch = () => this.#stream?.on('data', () => events.reading?.());
    watch();
    this.#socket.on('open', () => {
      watch();
      events.open();
    });
    this.#socket.on('message', (data, isBinary) => {
      assert(isBytes(data), 'ws hands over a Buffer');
      events.frame(isBinary ? data : undefined);
    });
    this.#socket.on('ping', (data) => this.#answer((written) => this.#socket.pong(data, undefined, written)));
    this.#socket.on('pong', (data) => events.pong(data.toString('latin1')));
    this.#socket.on('error', (error: NodeJS.ErrnoException) => this.#onError(error, events));
    this.#socket.on('close', (number) => events.closed(number));
  }

  send(frame: Uint8Array, written?: () => void): void {
    const socket = this.#socket;
    const stream = this.#stream;
    // Writing directly to the stream keeps the order, because `ws` queues no frames without compression.
    if (stream && frame.length <= SMALL_FRAME_BYTES && socket.readyState === socket.OPEN)
      stream.write(encodeSmallFrame(frame, this.#hasDialled), written);
    else if (this.#sendsPieces && frame.length > PIECE_BYTES) this.#sendPieces(frame, written);
    else socket.send(frame, { binary: true }, written);
  }

  gather(): void {
    const stream = this.#stream;
    if (!stream) return;
    if (stream.writableCorked === 0) process.nextTick(() => stream.uncork());
    else if (++this.#gathered < MAX_GATHERED) return;
    else stream.uncork();
    this.#gathered = 0;
    stream.cork();
  }

  answer(frame: Uint8Array): void {
    this.#answer((written) => this.send(frame, written));
  }

  ping(text: string): void {
    if (this.#socket.readyState === this.#socket.OPEN) this.#socket.ping(text);
  }

  close(number: number, reason: string): void {
    this.#socket.close(number, reason);
  }

  terminate(): void {
    this.#socket.terminate();
  }

  #sendPieces(frame: Uint8Array, written: (() => void) | undefined): void {
    this.#socket.send(String(frame.length));
    for (let at = 0; at < frame.length; at += PIECE_BYTES) {
      const end = at + PIECE_BYTES;
      this.#socket.send(frame.subarray(at, end), { binary: true }, end >= frame.length ? written : undefined);
    }
  }

  #answer(write: (written: () => void) => void): void {
    if (this.#socket.readyState !== this.#socket.OPEN) return;
    if (++this.#answers > MAX_ANSWERS) this.#events?.fault(tooSlowError('pings faster than it reads the answers'));
    else write(() => this.#answers--);
  }

  #onError(error: NodeJS.ErrnoException, events: SocketEvents): void {
    const { code, message } = error;
    if (isSynodError(error)) return events.fault(error);
    const reason = this.#stream ? undefined : distrustIn(error);
    if (reason && this.#credentials) return events.fault(this.#credentials.distrusted(reason));
    if (code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') {
      const text = `Received a frame of more than ${this.#maxFrameBytes} bytes; use the same maxFrameBytes on all nodes.`;
      return events.fault(new SynodError('FRAME_TOO_LARGE', text));
    }
    if (code?.startsWith('WS_ERR_')) {
      const text = `Received an invalid WebSocket frame (${code}); check the program that sent it.`;
      return events.fault(new SynodError('FRAME_MALFORMED', text));
    }
    events.failed(message || code || 'unknown error');
  }
}

/** Returns why authentication failed on an outgoing connection, or undefined for a network failure. */
function distrustIn({ code = '', message }: NodeJS.ErrnoException): string | undefined {
  if (message.endsWith('response: 401')) return 'the peer refused this node; see its log';
  if (code === 'EPROTO' || code.startsWith('ERR_SSL_')) return 'the TLS handshake failed';
  return /CERT|CRL|SIGNATURE|^INVALID_(CA|PURPOSE)$/.test(code) ? code : undefined;
}
