import { assert } from '@synod/protocol';
import type { AuthMethod } from './credentials.ts';
import { dialPeer } from './dial.ts';
import { GuardedTransport } from './guarded-transport.ts';
import { Listener } from './listener.ts';
import { certificateNameError } from './mutual-tls.ts';
import { type BoundAddress, type ListenSettings, readOptions, type WebSocketTransportOptions } from './options.ts';
import type { Socket } from './socket.ts';
import type { SocketProvider, SocketProviderEvents } from './socket-provider.ts';
import type { TransportStats } from './stats.ts';
import { printable } from './text.ts';
import type { Transport } from './transport.ts';
import { readTrust, type Trust, trustInvalidError } from './trust.ts';

/**
 * A transport over WebSockets, with one connection for each pair of nodes. The connection is permanent if one node lists the other in
 * `peers`. Otherwise it is opened on demand and closed when idle.
 */
export interface WebSocketTransport extends Transport {
  /** The address at which this node listens. Only available after `start`. */
  address(): BoundAddress;
  /** The port at which this node listens. Only available after `start`. */
  readonly port: number;
  /** The URL for the `peers` of other nodes. Only available after `start`. */
  readonly url: string;
  /** Returns the counters since the start. */
  stats(): TransportStats;
  /**
   * Replaces the option `trust`, after `start`. Each connection delivers its messages in flight, and is then replaced
   * by one with the new keys or certificates.
   * @throws SynodError `TRUST_INVALID` or `TLS_INVALID`. Nothing has changed then.
   */
  rotate(trust: Trust): void;
  /** Closes the connection to `node` at once. Revoke a visitor's token first, or the visitor connects again. */
  disconnect(node: string): void;
}

/**
 * Creates a transport over WebSockets. Nothing happens before `start`.
 *
 * Messages for a disconnected peer wait, up to the limits of `queue`; beyond them, the oldest are dropped (`queue-full`). Messages for a
 * node that is not connected and has no known URL are dropped (`unreachable`). Messages in flight when a connection breaks are reported as
 * dropped (`unreachable`), although they may have arrived; they are never sent twice.
 * @throws SynodError `CLUSTER_INVALID`, `NODE_INVALID`, `URL_INVALID`, `PORT_INVALID`, `TLS_INVALID`, `TRUST_INVALID`, `ORIGIN_INVALID` or `TOKEN_INVALID`.
 */
export function createWebSocketTransport(options: WebSocketTransportOptions): WebSocketTransport {
  const settings = readOptions(options);
  return new WebSockets(settings, new WsProvider(settings));
}

class WebSockets extends GuardedTransport implements WebSocketTransport {
  readonly #provider: WsProvider;

  constructor(settings: ListenSettings, provider: WsProvider) {
    super(settings, provider);
    this.#provider = provider;
  }

  get port(): number {
    return this.address().port;
  }

  get url(): string {
    return this.#provider.url;
  }

  address(): BoundAddress {
    return this.#provider.bound;
  }

  rotate(trust: Trust): void {
    this.#provider.rotate(trust, this.self);
    this.renew();
  }
}

/** Opens and accepts sockets with the package `ws`. */
class WsProvider implements SocketProvider {
  readonly #settings: ListenSettings;
  #listener: Listener | undefined;
  #bound: BoundAddress | undefined;
  #credentials: AuthMethod | undefined;

  constructor(settings: ListenSettings) {
    this.#settings = settings;
    this.#credentials = settings.credentials;
  }

  get bound(): BoundAddress {
    assert(this.#bound, 'the transport was not started');
    return this.#bound;
  }

  get url(): string {
    const { host, port } = this.bound;
    const scheme = this.#credentials || this.#settings.tls.server ? 'wss' : 'ws';
    return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}${this.#settings.path}`;
  }

  dial(node: string, url: string, ticket?: string): Socket {
    return dialPeer({ ...this.#settings, credentials: this.#credentials }, url, node, ticket);
  }

  async start(node: string, accept: (socket: Socket) => void, events: SocketProviderEvents): Promise<void> {
    checkName(this.#credentials, node);
    this.#listener = new Listener(this.#settings, accept, (error, address) => events.refused(error, address));
    this.#bound = await this.#listener.start((error) => events.note(printable(error.message), 'LISTENER_ERROR'));
  }

  rotate(trust: Trust, node: string): void {
    const { cluster, clusterName = cluster } = this.#settings;
    const credentials = readTrust(trust, clusterName);
    if (credentials.kind !== this.#credentials?.kind)
      throw trustInvalidError(
        'This node was not started with that kind of trust; restart all nodes to change the kind.',
      );
    checkName(credentials, node);
    this.#listener?.rotate(credentials);
    this.#credentials = credentials;
  }

  close(): void {
    void this.#listener?.close();
  }

  async destroy(): Promise<void> {
    await this.#listener?.destroy();
  }
}

function checkName(credentials: AuthMethod | undefined, node: string): void {
  if (credentials?.name !== undefined && credentials.name !== node)
    throw certificateNameError(credentials.name, node, 'TLS_INVALID');
}
