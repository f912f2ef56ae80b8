import { assert, type Envelope, isSynodError, SynodError } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import type { Timer } from '../clock.ts';
import { Backoff } from './backoff.ts';
import { BATCH_OVERHEAD } from './codec.ts';
import type { Connection } from './connection.ts';
import {
  type ConnectionEnd,
  IDLE_CODE,
  idleError,
  peerGoneError,
  RENEWED_CODE,
  surplusConnectionError,
  TOKEN_IN_USE_CODE,
} from './endings.ts';
import { choosesConnection, isPermanentRefusal, isWrongNode } from './handshake.ts';
import { PeerQueue } from './peer-queue.ts';
import type { OutgoingEnvelope } from './send-queue.ts';
import type { TransportSettings } from './settings.ts';
import type { TransportCounters } from './stats.ts';

/**
 * The target size of a frame, capped by `maxFrameBytes`.
 * A message arrives only with its whole frame, which takes 66 ms at 1 Mbit/s.
 */
const TARGET_FRAME_BYTES = 8 * 1024;

/** The transport's interface for its peers. */
export interface PeerHost {
  readonly self: string;
  readonly settings: TransportSettings;
  readonly counters: TransportCounters;
  dial(node: string, url: string): Connection;
  drop(reason: DropReason, envelope: Envelope, detail: string): void;
  note(text: string, code: string): void;
  /** Removes a peer from the table. */
  remove(peer: Peer): void;
}

/** The send queue, connection and reconnection state for one other node. */
export class Peer {
  readonly node: string;
  /** Whether its last connection has shown a token. */
  isVisitor = false;
  readonly #host: PeerHost;
  readonly #queue: PeerQueue;
  readonly #backoff: Backoff;
  readonly #frameBytes: number;
  /** Whether this node chooses the connection to keep when both nodes dial. That node also redials sooner. */
  readonly #first: boolean;
  /** Whether the connection is kept up even if there is nothing to send. */
  readonly #kept: boolean;
  #current: Connection | undefined;
  #dialling: Connection | undefined;
  #retry: Timer | undefined;
  #forgetting: Timer | undefined;
  #idle: Timer | undefined;
  /** The last time that an envelope was sent or received. */
  #activeAt = 0;
  #pumping = false;
  #stopped = false;
  /** The code of the last reported failure, so that a long outage is reported only once. */
  #noted: string | undefined;
  /** The URL of the last attempt. */
  #dialledUrl: string | undefined;
  #connectionCount = 0;
  #wasIdle = false;

  constructor(node: string, host: PeerHost) {
    const { queue, backoff, random, maxFrameBytes } = host.settings;
    this.node = node;
    this.#host = host;
    this.#queue = new PeerQueue({ node, limits: queue, drop: host.drop.bind(host), changed: () => this.#pumpSoon() });
    this.#backoff = new Backoff(backoff, random);
    this.#frameBytes = Math.min(maxFrameBytes, TARGET_FRAME_BYTES) - BATCH_OVERHEAD;
    this.#first = choosesConnection(host.self, node);
    this.#kept = host.settings.directory.kept.has(node);
  }

  get current(): Connection | undefined {
    return this.#current;
  }

  /** Whether the peer is disconnected, or has confirmed all its messages. */
  get settled(): boolean {
    return !this.#current || (this.#queue.length === 0 && this.#current.settled);
  }

  /** Whether the peer can be forgotten without losing anything. */
  get isResting(): boolean {
    return !this.#kept && !this.#current && !this.#dialling && this.#queue.length === 0;
  }

  /** Queues an envelope. Envelopes queued in the same event loop turn are sent together. */
  send(item: OutgoingEnvelope): void {
    this.#queue.push(item);
    if (this.#current) this.#pumpSoon();
    else this.connect();
  }

  #pumpSoon(): void {
    if (this.#pumping) return;
    this.#pumping = true;
    this.#host.settings.clock.defer(() => {
      this.#pumping = false;
      this.pump();
    });
  }

  /** Sends queued messages until the connection is full. */
  pump(): void {
    this.#queue.dropWithdrawn();
    const connection = this.#current;
    while (this.#queue.length > 0 && connection?.hasCapacity()) {
      const items = this.#queue.take(this.#frameBytes, connection);
      if (items.length === 0) return;
      this.#host.counters.sent += items.length;
      this.#host.counters.framesSent++;
      this.active();
      connection.send(items);
    }
  }

  /** Records activity, which postpones the idle timeout. */
  active(): void {
    this.#activeAt = this.#host.settings.clock.now();
  }

  /** Starts connecting, unless a connection or an attempt exists. */
  connect(): void {
    // The other tab may have closed, and a request should not wait for the back-off to learn that it has not.
    if (this.#retry && (this.#noted === TOKEN_IN_USE_CODE || this.#hasLeftWrongUrl())) {
      this.#retry.cancel();
      this.#retry = undefined;
      this.#dial();
    }
    if (this.#stopped || this.#current || this.#dialling || this.#retry) return;
    // Both nodes may dial a permanent connection, so the one whose name sorts last waits. An on-demand connection is
    // dialled at once, because the peer may have nothing to send.
    if (this.#first || !this.#kept) this.#dial();
    else this.#dialLater(2 * this.#backoff.next());
  }

  /** Whether another node has answered at the last URL, and the app's function `peers` now gives a new one. */
  #hasLeftWrongUrl(): boolean {
    const code = this.#noted ?? '';
    return isWrongNode(code) && this.#isPermanent(code) && this.#url() !== this.#dialledUrl;
  }

  /** Skips the back-off, because the peer has a new URL or may be reachable again. */
  moved(): void {
    this.#backoff.reset();
    if (!this.#retry) return;
    this.#retry.cancel();
    this.#retry = undefined;
    this.connect();
  }

  /** Makes `connection` the current one, after its handshake. */
  adopt(connection: Connection): void {
    assert(!this.#current && !this.#stopped, 'an established connection is not replaced');
    connection.open();
    this.#current = connection;
    if (this.#dialling === connection) this.#dialling = undefined;
    this.#dialling?.close(surplusConnectionError(this.node));
    this.#retry?.cancel();
    this.#retry = undefined;
    this.#forgetting?.cancel();
    this.#forgetting = undefined;
    this.#noted = undefined;
    this.#host.counters.connections++;
    if (this.#connectionCount++ > 0) this.#host.counters.reconnects++;
    if (!this.#wasIdle) this.#host.note(`Connected to ${this.node}.`, 'CONNECTION_OPEN');
    this.#wasIdle = false;
    this.active();
    if (!connection.isKept) this.#watchIdle(this.#host.settings.idleMs);
    this.pump();
  }

  /** Resets the back-off, because the peer has responded. */
  reached(): void {
    this.#backoff.reset();
  }

  /** Handles the end of a connection to this peer. */
  ended(connection: Connection, ending: ConnectionEnd): void {
    if (connection === this.#dialling) {
      this.#dialling = undefined;
      if (!this.#current) this.#failed(ending);
    }
    if (connection !== this.#current) return;
    this.#current = undefined;
    this.#idle?.cancel();
    this.#host.counters.connections--;
    const isIdle = ending.code === IDLE_CODE;
    if (!isIdle) this.#host.note(`The connection to ${this.node} ended: ${sentence(ending.text)}.`, ending.code);
    // Never resend, even after an idle close: the peer may have handled the message just before closing.
    for (const { envelope } of ending.unconfirmed) {
      const detail = `CONNECTION_LOST: The connection to ${this.node} ended before the message, which may have arrived, was confirmed.`;
      this.#host.drop('unreachable', envelope, detail);
    }
    if (isIdle) this.#rest();
    // Reconnect even with an empty queue: the peer may have messages, and may not know this node's URL.
    else if (ending.code === RENEWED_CODE && connection.dialled !== undefined) this.#dialLater(0);
    else this.#again(this.#pause(ending.code));
  }

  /** Stops connection attempts. The queue of a connected peer stays until `finish`. */
  quiesce(): void {
    this.#stopped = true;
    this.#retry?.cancel();
    this.#forgetting?.cancel();
    this.#idle?.cancel();
    this.#retry = undefined;
    if (!this.#current) this.finish();
  }

  /** Drops the queued messages. */
  finish(): void {
    this.#queue.dropAll('stopped', `NODE_STOPPED: This node stopped before the message could leave for ${this.node}.`);
  }

  #dial(): void {
    const url = this.#url();
    this.#dialledUrl = url;
    if (url !== undefined) this.#dialling = this.#host.dial(this.node, url);
    if (url === undefined || !this.#kept) this.#forgetLater();
  }

  /**
   * Redials after `delayMs` if the connection is permanent or messages are queued. Otherwise schedules the peer's
   * removal.
   */
  #again(delayMs: number): void {
    if (this.#kept || this.#queue.length > 0) this.#dialLater(delayMs);
    else this.#forgetLater();
  }

  /** After an idle close, reconnects if messages were queued meanwhile. */
  #rest(): void {
    this.#wasIdle = true;
    if (this.#queue.length > 0) this.connect();
    else this.#forgetLater();
  }

  #watchIdle(delayMs: number): void {
    const { clock, idleMs, heartbeatMs } = this.#host.settings;
    this.#idle = clock.setTimer(() => {
      const leftMs = this.#activeAt + idleMs - clock.now();
      if (leftMs > 0) this.#watchIdle(leftMs);
      else if (!this.settled) this.#watchIdle(heartbeatMs);
      else this.#current?.close(idleError(this.node, idleMs));
    }, delayMs);
  }

  #url(): string | undefined {
    try {
      return this.#host.settings.directory.urlOf(this.node);
    } catch (error) {
      if (!isSynodError(error)) throw error;
      this.#noteOnce(describeError(error), error.code);
      return undefined;
    }
  }

  #dialLater(delayMs: number): void {
    if (this.#stopped || this.#current || this.#dialling || this.#retry) return;
    this.#retry = this.#host.settings.clock.setTimer(() => {
      this.#retry = undefined;
      this.#dial();
    }, delayMs);
  }

  #failed({ code, text }: ConnectionEnd): void {
    if (code === RENEWED_CODE) return this.#dialLater(0);
    if (this.#host.settings.directory.failed(this.node)) return this.#again(0);
    const pauseMs = this.#pause(code);
    const next = this.#isPermanent(code) ? `the next attempt is in ${Math.round(pauseMs / 1000)} s` : 'retrying';
    this.#noteOnce(`${this.node} cannot be reached: ${sentence(text)}; ${next}.`, code);
    if (code === TOKEN_IN_USE_CODE) this.#queue.dropAll('unreachable', `${code}: ${text}`);
    this.#again(pauseMs);
  }

  #noteOnce(text: string, code: string): void {
    if (this.#noted === code) return;
    this.#noted = code;
    this.#host.note(text, code);
  }

  /** Nodes that publish their URLs at run time may move. */
  #isPermanent(code: string): boolean {
    const { settings, self } = this.#host;
    return isPermanentRefusal(
      code,
      [self, this.node].some((node) => settings.directory.urlsOf(node).length > 0),
    );
  }

  #pause(code: string): number {
    if (this.#isPermanent(code)) return this.#backoff.refused();
    return this.#backoff.next() * (this.#first ? 1 : 2);
  }

  /**
   * Drops the queue and forgets the peer after `forgetMs`. Applies to peers without a URL or a permanent connection.
   */
  #forgetLater(): void {
    if (this.#stopped) return;
    const { clock, forgetMs } = this.#host.settings;
    this.#forgetting ??= clock.setTimer(() => {
      this.#queue.dropAll('unreachable', peerGoneError(this.node));
      this.#host.remove(this);
      this.quiesce();
      this.#dialling?.close(new SynodError('PEER_GONE', peerGoneError(this.node)));
    }, forgetMs);
  }
}

const sentence = (text: string) => text.replace(/\.$/, '');
