import { type SecureContextOptions, Server as TlsServer } from 'node:tls';
import { assert, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { takeUpgrades } from './app-server.ts';
import type { AuthMethod } from './credentials.ts';
import { dialPeer } from './dial.ts';
import { GuardedTransport } from './guarded-transport.ts';
import { advertisedHost } from './hosts.ts';
import { Listener } from './listener.ts';
import { certificateNameError } from './mutual-tls.ts';
import { CONNECT_OPTIONS, TRUST_OPTIONS, WITHIN_SECURITY, WITHIN_SOCKET } from './option-names.ts';
import { type BoundAddress, type ListenSettings, readOptions, type WebSocketTransportOptions } from './options.ts';
import type { Socket } from './socket.ts';
import type { SocketProvider, SocketProviderEvents } from './socket-provider.ts';
import type { TransportStats } from './stats.ts';
import { printable } from './text.ts';
import type { Transport } from './transport.ts';
import { readTrust, type Trust, trustInvalidError } from './trust.ts';

type Rotation = Trust | { readonly tls: { readonly server: SecureContextOptions } };

/**
 * A transport over WebSockets, with one connection for each pair of nodes. The connection is permanent if one node
 * lists the other in `peers`. Otherwise it is opened on demand and closed when idle.
 */
export interface WebSocketTransport extends Transport {
  /** The address at which this node listens: its own, or else that of `server`. Only available after `start`. */
  address(): BoundAddress;
  /** The port at which this node listens. Only available after `start`. */
  readonly port: number;
  /**
   * The URL for the `peers` of other nodes. For `0.0.0.0` and `::`, it has an address of the machine.
   * Only available after `start`.
   */
  readonly url: string;
  /** Returns the counters since the start. */
  stats(): TransportStats;
  /**
   * Replaces the option `trust`, after `start`. Each connection delivers its messages in flight, and is then replaced
   * by one with the new keys or certificates.
   *
   * With `{ tls: { server } }`, replaces the key and certificate of `tls.server`. Established connections stay.
   * @throws SynodError `TRUST_INVALID` or `TLS_INVALID`. Nothing has changed then.
   */
  rotate(next: Rotation): void;
  /** Closes the connection to `node` at once. Revoke a visitor's token first, or the visitor connects again. */
  disconnect(node: string): void;
}

const OPTIONS = `${CONNECT_OPTIONS} clusterId listen server trust trustedNetwork tls tokens allowedOrigins
  handshakesPerSecond maxOpeningConnections maxPendingHandshakes` as const;
const WITHIN = { ...WITHIN_SOCKET, ...WITHIN_SECURITY, listen: 'host port' } as const;

/**
 * Creates a transport over WebSockets. Nothing happens before `start`.
 *
 * Messages for a disconnected peer wait, up to the limits of `queue`; beyond them, the oldest are dropped
 * (`queue-full`). Messages for a node that is not connected and has no known URL are dropped (`unreachable`). Messages
 * in flight when a connection breaks are reported as dropped (`unreachable`), although they may have arrived; they are
 * never sent twice.
 * @throws SynodError `CLUSTER_INVALID`, `NODE_INVALID`, `URL_INVALID`, `PORT_INVALID`, `TLS_INVALID`, `TRUST_INVALID`,
 * `ORIGIN_INVALID`, `LISTEN_FAILED`, `TOKEN_INVALID`, `PORT_UNPROTECTED` or `OPTION_MISPLACED`.
 */
export function createWebSocketTransport(options: WebSocketTransportOptions): WebSocketTransport {
  checkNodeOptions('createWebSocketTransport', options, OPTIONS, { within: WITHIN });
  const { listen, token, peers, tokens, trust } = options;
  if (listen && token && !(peers || tokens || trust)) {
    const text =
      'The option token is for the peers that this node dials, and it has none; to demand tokens of clients, use the option tokens. If seeds name its peers, add peers: {}.';
    throw new SynodError('OPTION_MISPLACED', text);
  }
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

  rotate(next: Rotation): void {
    checkNodeOptions('rotate', next, `${TRUST_OPTIONS} tls`, { within: { tls: 'server' } });
    if (typeof next === 'object' && next !== null && 'tls' in next) return this.#provider.rotateTls(next.tls?.server);
    this.#provider.rotate(next, this.self);
    this.renew();
  }
}

/** Opens and accepts sockets with the package `ws`. */
class WsProvider implements SocketProvider {
  readonly #settings: ListenSettings;
  #listener: Listener | undefined;
  #bound: BoundAddress | undefined;
  #url: string | undefined;
  #leaveServer: (() => void) | undefined;
  #credentials: AuthMethod | undefined;

  constructor(settings: ListenSettings) {
    this.#settings = settings;
    this.#credentials = settings.credentials;
  }

  get bound(): BoundAddress {
    const { server, hasOwnPort } = this.#settings;
    if (hasOwnPort) {
      assert(this.#bound, 'the transport was not started');
      return this.#bound;
    }
    const bound = server?.address();
    if (bound && typeof bound === 'object') return { host: bound.address, port: bound.port };
    const text =
      "This node has no address, because the app's server listens on no port; start that server first, or set the option listen.";
    throw new SynodError('LISTEN_FAILED', text);
  }

  get url(): string {
    const { server, hasOwnPort, tls, path } = this.#settings;
    const isSecure = hasOwnPort ? this.#credentials || tls.server : server instanceof TlsServer;
    this.#url ??= `${isSecure ? 'wss' : 'ws'}://${advertisedHost(this.bound.host)}:${this.bound.port}${path}`;
    return this.#url;
  }

  dial(node: string, url: string): Socket {
    return dialPeer({ ...this.#settings, credentials: this.#credentials }, url, node);
  }

  async start(node: string, accept: (socket: Socket) => void, events: SocketProviderEvents): Promise<void> {
    checkName(this.#credentials, node);
    const { server, hasOwnPort, path, port } = this.#settings;
    const listener = new Listener(this.#settings, accept, (error, address) => events.refused(error, address));
    this.#listener = listener;
    this.#leaveServer = server && takeUpgrades(server, path, (request, head) => listener.acceptFromApp(request, head));
    const note = (error: Error) => events.note(printable(error.message), 'LISTENER_ERROR');
    try {
      if (hasOwnPort) this.#bound = await listener.start(note, port === 0);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  rotateTls(next: SecureContextOptions): void {
    assert(this.#listener, 'the transport was not started');
    this.#listener.rotateTls(next);
  }

  rotate(trust: Trust, node: string): void {
    const { cluster, clusterName = cluster } = this.#settings;
    const credentials = readTrust(trust, clusterName);
    if (credentials.kind !== this.#credentials?.kind)
      throw trustInvalidError(
        'This node was not started with that kind of trust; restart all nodes to change the kind. To replace tls.server, pass { tls: { server } }.',
      );
    checkName(credentials, node);
    this.#listener?.rotate(credentials);
    this.#credentials = credentials;
  }

  close(): void {
    this.#leaveServer?.();
    this.#leaveServer = undefined;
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
