import { assert, type Envelope, isSynodError, SynodError } from '@synod/protocol';
import type { Timer } from '../clock.ts';
import { closeCode, errorCodeOfClose } from './close-codes.ts';
import {
  type DialFields,
  encodeHello,
  encodePing,
  encodeRenew,
  encodeWelcome,
  type Frame,
  type Hello,
} from './codec.ts';
import { DataWindow } from './data-window.ts';
import { deliveryOf } from './delivery.ts';
import {
  type ConnectionEnd,
  closedByPeerText,
  handshakeTimeoutError,
  renewedError,
  tooSlowError,
  unexpectedFrameError,
} from './endings.ts';
import { readFrame } from './frame-reader.ts';
import { FrameWriter } from './frame-writer.ts';
import { Heartbeat } from './heartbeat.ts';
import { UnconfirmedFrames } from './in-flight.ts';
import { FrameCutter, FrameJoiner, knowsParts } from './parts.ts';
import { RECEIPT, ReadProgress } from './progress.ts';
import { ConnectionRenewal } from './renewal.ts';
import type { OutgoingEnvelope } from './send-queue.ts';
import type { TransportSettings } from './settings.ts';
import type { Socket } from './socket.ts';
import { printable } from './text.ts';

/** The callbacks of a connection. None is called after `closed`. */
export interface ConnectionEvents {
  /** Called with the peer's hello, which is its first frame. */
  hello(connection: Connection, hello: Hello): void;
  /** Called when the peer has selected this connection as the one to keep. */
  welcome(connection: Connection): void;
  batch(connection: Connection, envelopes: readonly Envelope[]): void;
  /** Data is arriving, perhaps a part of a large frame. */
  reading(connection: Connection): void;
  /** The connection accepts frames again, after it was full or congested, or its window for sessions was. */
  writable(connection: Connection): void;
  /** The peer has confirmed the frames up to a ping. */
  confirmed(connection: Connection): void;
  closed(connection: Connection, ending: ConnectionEnd): void;
}

interface ConnectionOptions {
  readonly settings: TransportSettings;
  readonly node: string;
  /** Where this node listens, if that is known in its cluster. */
  readonly url: string | undefined;
  /** Added to the hello of an outgoing connection. */
  readonly fields?: DialFields | undefined;
}

/**
 * The phases of a connection.
 * - `connecting`: the socket is opening
 * - `greeting`: waiting for the peer's hello
 * - `checking`: the hello has arrived and is being verified
 * - `waiting`: the welcome is not yet sent or received
 * - `open`: envelopes may be sent
 */
type Phase = 'connecting' | 'greeting' | 'checking' | 'waiting' | 'open' | 'closed';

/** A connection between two nodes over one socket. Handles frames, the handshake, heartbeats and back-pressure. */
export class Connection {
  /** The node that was dialled; undefined for a connection that came in. */
  readonly dialled: string | undefined;
  /** Resolves when the socket has closed. */
  readonly gone: Promise<void>;
  readonly socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #events: ConnectionEvents;
  readonly #writer: FrameWriter;
  readonly #heartbeat: Heartbeat;
  readonly #inFlight: UnconfirmedFrames;
  readonly #renewal: ConnectionRenewal;
  readonly #progress: ReadProgress;
  readonly #window: DataWindow;
  readonly #joiner: FrameJoiner;
  /** The message that is leaving in parts. */
  #cutter: FrameCutter | undefined;
  #phase: Phase;
  #hello: Hello | undefined;
  #deadline: Timer | undefined;
  #isKept = false;
  #blocked = false;

  constructor(socket: Socket, dialled: string | undefined, options: ConnectionOptions, events: ConnectionEvents) {
    this.socket = socket;
    this.dialled = dialled;
    const { clock, heartbeatMs, missedBeats, handshakeMs, stalledMs, queue } = options.settings;
    this.#options = options;
    this.#events = events;
    this.#phase = dialled === undefined ? 'greeting' : 'connecting';
    this.#writer = new FrameWriter(socket, () => this.#unblock());
    this.#inFlight = new UnconfirmedFrames({ clock, limits: queue, ping: (text) => this.#writer.ping(text) });
    const opened = () => {
      this.#sendParts();
      events.writable(this);
    };
    this.#window = new DataWindow(clock, (text) => this.#writer.write(encodePing(text)), opened);
    this.#joiner = new FrameJoiner(options.settings.maxFrameBytes);
    this.#heartbeat = new Heartbeat({
      clock,
      intervalMs: heartbeatMs,
      maxMissed: missedBeats,
      received: () => socket.bytesRead,
      beat: () => this.#inFlight.ping(),
      stalled: { ms: stalledMs, call: () => this.close(tooSlowError(`has confirmed nothing for ${stalledMs} ms`)) },
      dead: () => this.#silent(),
    });
    this.#renewal = new ConnectionRenewal({
      clock,
      patienceMs: handshakeMs,
      longestMs: stalledMs,
      isSettled: () => this.settled,
      ask: () => this.#writer.write(encodeRenew()),
      close: () => this.close(renewedError()),
    });
    const receipt = () => {
      this.#writer.pong(RECEIPT);
      events.reading(this);
    };
    this.#progress = new ReadProgress({ settings: options.settings, receipt, moved: () => this.#moved() });
    this.#deadline = clock.setTimer(() => this.close(handshakeTimeoutError(handshakeMs)), handshakeMs);
    this.gone = new Promise((resolve) => this.#listen(resolve));
  }

  /** The peer's name, once its hello has arrived. */
  get peer(): string | undefined {
    return this.#hello?.node;
  }

  /** The peer's hello, once it has arrived. */
  get hello(): Hello | undefined {
    return this.#hello;
  }

  /**
   * Whether either side wants the connection kept open while idle. If not, heartbeats run only while messages are in
   * flight.
   */
  get isKept(): boolean {
    return this.#isKept;
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** Whether `send` may be called now. After false, the `writable` callback signals new capacity. */
  hasCapacity(): boolean {
    const isWritable =
      this.socket.bufferedAmount < this.#options.settings.highWaterBytes && this.#inFlight.hasCapacity();
    this.#blocked = !isWritable || this.isCongested;
    return this.#phase === 'open' && isWritable && !this.#renewal.isBegun;
  }

  get isCongested(): boolean {
    return this.#inFlight.isCongested;
  }

  /** How many bytes of sessions a frame may hold now. After 0, the `writable` callback signals a change. */
  get dataBytes(): number {
    return this.#window.isOpen && !this.#cutter ? this.#window.quarter : 0;
  }

  /** Whether the peer has confirmed all sent messages. */
  get settled(): boolean {
    return this.#inFlight.length === 0 && !this.#cutter;
  }

  /**
   * Accepts the peer's hello. Replies with a hello on an incoming connection, and sends the welcome if `welcome` is
   * set.
   */
  accept(welcome: boolean): void {
    assert(this.#phase === 'checking', 'a hello is accepted once');
    this.#phase = 'waiting';
    if (this.dialled === undefined && this.#hello) this.#greet(this.#hello.node);
    if (welcome) this.#writer.write(encodeWelcome());
  }

  /** Marks the connection as established, and starts its heartbeats. */
  open(): void {
    assert(this.#phase === 'waiting', 'a connection opens once, after the handshake');
    this.#phase = 'open';
    this.#deadline?.cancel();
    this.#heartbeat.start();
    this.#inFlight.ping();
    this.#renewal.beginIn(this.socket.provenForMs?.());
  }

  /** Ends the connection so that both sides authenticate again. A connection authenticated by token stays open. */
  renew(): void {
    if (this.#phase !== 'open') this.close(renewedError());
    else if (this.socket.provenForMs?.() !== undefined) this.#renewal.begin();
  }

  /** Sends one frame. A message of a session that is larger than `dataBytes` leaves in parts. */
  send(items: readonly OutgoingEnvelope[]): void {
    this.#heartbeat.start();
    let dataBytes = 0;
    for (const { envelope, bytes } of items) if (envelope.session) dataBytes += bytes.length;
    const [first] = items;
    if (first && items.length === 1 && dataBytes > this.#window.quarter && knowsParts(this.#hello)) {
      deliveryOf(first.envelope)?.sent();
      this.#cutter = new FrameCutter(first, this.#options.settings.maxFrameBytes);
      return this.#sendParts();
    }
    // The window's ping then leaves in the same system call.
    if (this.#window.isMarkDue(dataBytes)) this.socket.gather?.();
    this.#writer.batch(items);
    this.#inFlight.add(items);
    this.#window.add(dataBytes);
  }

  /** Checks within one heartbeat whether the peer is alive. */
  probe(): void {
    if (this.#phase === 'open') this.#heartbeat.probe();
  }

  /** Checks whether the peer is alive, with the usual timeout. */
  check(): void {
    this.#heartbeat.start();
    this.#inFlight.ping();
  }

  /** Ends the connection; the other side learns the error's code. */
  close(error: SynodError): void {
    if (this.#phase === 'closed') return;
    const connecting = this.#phase === 'connecting';
    this.#end({ code: error.code, text: error.message, byPeer: false });
    // A frame that ws refuses has made it close the socket already; closing twice does nothing.
    if (connecting) this.socket.terminate();
    else this.socket.close(closeCode(error.code), error.code);
  }

  #listen(gone: () => void): void {
    this.socket.listen({
      open: () => {
        if (this.#phase !== 'connecting') return;
        this.#phase = 'greeting';
        if (this.dialled !== undefined) this.#greet(this.dialled);
      },
      frame: (bytes) => this.#onBytes(bytes),
      reading: () => this.#phase === 'open' && this.#progress.read(this.socket.bytesRead),
      pong: (text) => this.#onPong(text),
      fault: (error) => this.close(error),
      failed: (text) => {
        const code = this.#phase === 'connecting' ? 'CONNECT_FAILED' : 'CONNECTION_LOST';
        this.#end({ code, text: printable(text), byPeer: true });
        this.socket.terminate();
      },
      closed: (number, cause) => {
        const code = this.#phase === 'connecting' ? 'CONNECT_FAILED' : errorCodeOfClose(number);
        const text = cause ?? closedByPeerText(code, number, this.#options.node);
        this.#end({ code, text, byPeer: true });
        gone();
      },
    });
  }

  #onBytes(bytes: Uint8Array | undefined): void {
    if (this.#phase === 'closed') return;
    this.#onFrame(readFrame(bytes, this.#options.settings.maxFrameBytes, this.#phase === 'greeting'));
  }

  #onFrame(frame: Frame | SynodError | undefined): void {
    if (!frame || frame instanceof SynodError) return frame && this.close(frame);
    if (frame.kind === 'hello') {
      if (this.#phase !== 'greeting') return this.close(unexpectedFrameError('HANDSHAKE_REPEATED', 'a second hello'));
      this.#phase = 'checking';
      this.#hello = frame;
      this.#isKept ||= frame.keep === true;
      return this.#events.hello(this, frame);
    }
    if (frame.kind === 'welcome') {
      if (this.#phase === 'greeting')
        return this.close(unexpectedFrameError('HANDSHAKE_EXPECTED', 'a welcome before the hello'));
      return this.#events.welcome(this);
    }
    if (this.#phase !== 'open')
      return this.close(unexpectedFrameError('HANDSHAKE_EXPECTED', `a ${frame.kind} before the handshake`));
    if (frame.kind === 'batch') return this.#events.batch(this, frame.envelopes);
    if (frame.kind === 'part') return this.#onFrame(this.#joiner.take(frame));
    if (frame.kind === 'pong') return this.#onPong(frame.text);
    if (frame.kind === 'renew') return this.#renewal.begin({ byPeer: true });
    const answer = this.#window.answer(frame.text);
    if (!answer) this.#writer.pingsByFrame = true;
    this.#writer.pong(answer ?? frame.text);
  }

  #sendParts(): void {
    while (this.#cutter && this.#window.isOpen) {
      const part = this.#cutter.next(this.#window.quarter);
      this.#writer.write(part);
      if (this.#cutter.isDone) {
        this.#inFlight.add([this.#cutter.item]);
        this.#cutter = undefined;
      }
      this.#window.add(part.length);
    }
  }

  #moved(): void {
    this.#heartbeat.confirmed();
    this.#renewal.extend();
    this.#unblock();
  }

  #onPong(text: string): void {
    if (this.#phase !== 'open') return;
    this.#progress.pong(this.socket.bytesRead);
    this.#window.pong(text);
    // Any other pong shows that the peer is reading the data before the ping.
    if (!this.#inFlight.pong(text)) return this.settled ? undefined : this.#moved();
    this.#heartbeat.confirmed();
    if (this.settled && !this.#isKept) this.#heartbeat.stop();
    this.#events.confirmed(this);
    this.#renewal.advance();
    this.#unblock();
  }

  #silent(): void {
    this.#end({ code: 'HEARTBEAT_MISSED', text: 'the other side does not answer', byPeer: true });
    this.socket.terminate();
  }

  #end(how: Pick<ConnectionEnd, 'code' | 'text' | 'byPeer'>): void {
    if (this.#phase === 'closed') return;
    const wasOpen = this.#phase === 'open';
    this.#phase = 'closed';
    this.#deadline?.cancel();
    this.#renewal.cancel();
    this.#window.stop();
    this.#heartbeat.stop();
    const unconfirmed = [...this.#inFlight.clear(), ...(this.#cutter ? [this.#cutter.item] : [])];
    this.#cutter = undefined;
    this.#events.closed(this, { ...how, wasOpen, unconfirmed });
  }

  #greet(peer: string): void {
    const { node, url, fields, settings } = this.#options;
    const keep = settings.keep || settings.directory.kept.has(peer);
    let token: string | undefined;
    try {
      if (this.dialled !== undefined) token = settings.token();
    } catch (error) {
      if (!isSynodError(error)) throw error;
      return this.close(error);
    }
    this.#isKept ||= keep;
    const { cluster } = settings;
    this.#writer.write(
      encodeHello({ node, cluster, ...(url && { url }), ...(keep && { keep }), ...(token && { token }), ...fields }),
    );
  }

  #unblock(): void {
    if (this.#blocked && this.hasCapacity()) this.#events.writable(this);
  }
}
