import type { ServerOptions } from 'node:https';
import { Server } from 'node:net';
import { createSecureContext, type ConnectionOptions as TlsClientOptions } from 'node:tls';
import { assert, SynodError } from '@synod/protocol';
import { type AdmissionPolicy, type NodeTokens, readAdmission } from './admission.ts';
import type { AuthMethod } from './credentials.ts';
import { checkOpenPort } from './hosts.ts';
import { type ConnectOptions, readSettings, type TransportSettings } from './settings.ts';
import { printable } from './text.ts';
import { readTrust, type Trust, trustInvalidError } from './trust.ts';

/** The address of a listener. */
export interface BoundAddress {
  readonly host: string;
  readonly port: number;
}

/** The options of `createWebSocketTransport`. */
export interface WebSocketTransportOptions extends ConnectOptions {
  /**
   * Distinguishes this cluster from others of the same name, for example one that was created again by mistake. Nodes
   * with another id are refused. A new node learns it with `identifyNode`.
   */
  readonly clusterId?: string;
  /**
   * Where to listen. Beyond loopback, it needs `trust`, `tokens` or `trustedNetwork`.
   * Default: a free port on 127.0.0.1; see also `server`.
   */
  readonly listen?: { readonly host?: string; readonly port?: number };
  /**
   * The app's HTTP or HTTPS server, from which the transport takes the WebSockets at `path`. It needs `tokens`. The
   * transport then opens its own port only with `listen`, `trust` or `tls.server`.
   * The app starts and closes its server.
   */
  readonly server?: Server;
  /** How nodes authenticate. With it, all connections use TLS 1.3. Default: anyone who reaches the port is trusted. */
  readonly trust?: Trust | undefined;
  /** Allows listening beyond loopback without credentials. Anyone who reaches the port can then act as any node. */
  readonly trustedNetwork?: boolean | undefined;
  /** The most connections that one IP address may open in a second. Default: 256 with `trust`, else no limit. */
  readonly handshakesPerSecond?: number;
  /**
   * Maximum number of incoming connections that are not yet WebSockets. Beyond it, the oldest connection of the IP
   * address with the most connections is closed. Default 1024.
   */
  readonly maxOpeningConnections?: number;
  /**
   * Encryption without `trust`. `server` enables TLS for the listener; `client` is used for `wss://` URLs.
   * Both are passed to `node:tls` unchanged.
   */
  readonly tls?: { readonly server?: ServerOptions; readonly client?: TlsClientOptions };
  /**
   * Maximum number of incoming connections in the handshake. A further one replaces the oldest.
   * As many again may be in a call of `tokens`, and are not replaced. Default 64.
   */
  readonly maxPendingHandshakes?: number;
  /**
   * The origins of the web pages that may connect, such as `https://shop.example`. Each page needs a token. Default:
   * none.
   */
  readonly allowedOrigins?: readonly string[];
  /**
   * Maps each token to the only node name that its holder may use. A function may query a database. With it, no client
   * gains a name by claiming it: other nodes need `trust`, a token, or an address that this node knows. A change of the
   * object applies to the next connection. Without `trust`, a name whose token was shown here stays reserved after the
   * token is revoked. The system needs `rules`.
   */
  readonly tokens?: NodeTokens;
}

/** The options with defaults applied. */
export interface ListenSettings extends TransportSettings {
  readonly host: string;
  readonly port: number;
  readonly server: Server | undefined;
  /** Whether the transport listens at `host` and `port`. */
  readonly hasOwnPort: boolean;
  readonly tls: NonNullable<WebSocketTransportOptions['tls']>;
  readonly admission: AdmissionPolicy;
  /** The initial credentials, before any rotation. */
  readonly credentials: AuthMethod | undefined;
  readonly handshakesPerSecond: number;
  readonly maxOpeningConnections: number;
}

/**
 * @throws SynodError `CLUSTER_INVALID`, `NODE_INVALID`, `URL_INVALID`, `PORT_INVALID`, `TLS_INVALID`, `TRUST_INVALID`,
 * `ORIGIN_INVALID`, `LISTEN_FAILED`, `TOKEN_INVALID` or `PORT_UNPROTECTED`.
 * @throws AssertionError for a limit that is out of its range.
 */
export function readOptions(options: WebSocketTransportOptions): ListenSettings {
  const { listen = {}, tls = {}, maxPendingHandshakes = 64, trust, cluster, clusterId } = options;
  const settings =
    clusterId === undefined
      ? readSettings(options)
      : { ...readSettings({ ...options, cluster: `${cluster}.${clusterId}` }), clusterName: cluster };
  const { handshakesPerSecond = trust ? 256 : Number.POSITIVE_INFINITY, maxOpeningConnections = 1_024 } = options;
  const { host = '127.0.0.1', port = 0 } = listen;
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    throw new SynodError('PORT_INVALID', `Invalid port ${port}; use 1 to 65535, or 0 for any free port.`);
  }
  if (tls && typeof tls !== 'object')
    throw new SynodError(
      'OPTION_MISPLACED',
      'The option tls would have no effect; write tls: { server: { key, cert } }, or use trust.',
    );
  checkTls(tls.client);
  if (trust === undefined && !options.tokens && !demandsCertificates(tls.server))
    checkOpenPort(host, options.trustedNetwork, 'give all nodes the option trust: { clusterKey }');
  const limits = { maxPendingHandshakes, handshakesPerSecond, maxOpeningConnections };
  for (const [name, limit] of Object.entries(limits)) assert(limit > 0, `${name} is above 0`);
  return {
    ...settings,
    ...limits,
    host,
    port,
    server: serverOf(options),
    hasOwnPort: !options.server || Boolean(options.listen ?? trust ?? tls.server),
    tls,
    admission: readAdmission(options),
    credentials: credentialsOf(options),
  };
}

/** Without `ca`, a certificate of any public authority would pass. */
const demandsCertificates = ({ requestCert, rejectUnauthorized = true, ca }: ServerOptions = {}): boolean =>
  requestCert === true && rejectUnauthorized === true && Boolean(ca);

function serverOf({ server, tokens }: WebSocketTransportOptions): Server | undefined {
  if (server === undefined) return undefined;
  if (!(server instanceof Server)) {
    const text =
      'The option server is not a server of node:http or node:https; with Express, pass the result of app.listen().';
    throw new SynodError('LISTEN_FAILED', text);
  }
  if (!tokens)
    throw new SynodError('TOKEN_INVALID', 'The option server needs the option tokens too, or anyone could connect.');
  return server;
}

function credentialsOf({ trust, cluster, tls, tokens, server }: WebSocketTransportOptions): AuthMethod | undefined {
  if (trust === undefined) return undefined;
  if (tls) throw trustInvalidError('The option trust sets up TLS by itself; leave out the option tls.');
  const credentials = readTrust(trust, cluster);
  if (tokens && !server && credentials.kind === 'clusterKey')
    throw trustInvalidError(
      'A client with only a token cannot connect to a node with a cluster key; use certificates, or the option server.',
    );
  return credentials;
}

/** Checks the client's TLS options at start. Otherwise invalid options would only throw at the first connection. */
function checkTls(client: TlsClientOptions | undefined): void {
  try {
    if (client) createSecureContext(client);
  } catch (cause) {
    const text = `Invalid TLS options of the client (${printable(String(cause))}); check the key and the certificate.`;
    throw new SynodError('TLS_INVALID', text, { cause });
  }
}
