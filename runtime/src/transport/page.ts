import { SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { CONNECT_OPTIONS, WITHIN_SOCKET } from './option-names.ts';
import { PageSocket } from './page-socket.ts';
import { type ConnectOptions, readSettings } from './settings.ts';
import { SocketTransport } from './socket-transport.ts';
import type { TransportStats } from './stats.ts';
import type { Transport, TransportEvents } from './transport.ts';

/** Options of `createWebSocketTransport` in browsers. */
export type WebSocketTransportOptions = ConnectOptions;

/**
 * A transport over the browser's WebSockets.
 * It dials and does not listen: other nodes answer over the connections that it opened.
 */
export interface WebSocketTransport extends Transport {
  /** Returns the counters since the start. */
  stats(): TransportStats;
}

/** Browsers allow more missed heartbeats, because a page's network pauses more often than a server's. */
const MISSED_BEATS = 10;

/**
 * Creates a transport from a web page to nodes on Node.
 * They must have the page's origin in `allowedOrigins`, and `token` in `tokens`. Nothing happens before `start`.
 * @throws SynodError `CLUSTER_INVALID`, `NODE_INVALID`, `URL_INVALID`, `TOKEN_INVALID` or `LISTEN_FAILED`.
 */
export const createWebSocketTransport = (options: WebSocketTransportOptions): WebSocketTransport =>
  new PageTransport(options, WebSocket);

export class PageTransport extends SocketTransport {
  readonly #online = () => this.retry();

  constructor(options: ConnectOptions, Constructor: typeof WebSocket) {
    if ('listen' in Object(options)) {
      const text = 'A browser cannot listen; leave out listen, and name the nodes to connect to in peers.';
      throw new SynodError('LISTEN_FAILED', text);
    }
    checkNodeOptions('createWebSocketTransport', options, CONNECT_OPTIONS, { within: WITHIN_SOCKET });
    const settings = { ...readSettings(options), missedBeats: MISSED_BEATS };
    super(settings, { dial: (_, url) => new PageSocket(url, settings.clock, Constructor) });
  }

  override async start(node: string, events: TransportEvents): Promise<void> {
    await super.start(node, events);
    globalThis.addEventListener?.('online', this.#online);
  }

  override stop(): Promise<void> {
    globalThis.removeEventListener?.('online', this.#online);
    return super.stop();
  }
}
