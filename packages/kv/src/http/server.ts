import { once, setMaxListeners } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { assert, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import type { Log } from '@synod/runtime';
import { advertisedHost, bracketed, checkOpenPort, isLoopback, isWildcard } from '@synod/runtime/internal/wire/node';
import { MAX_TIMER_DELAY_MS } from '../client/failover.ts';
import type { KvCluster } from '../members.ts';
import type { KvNode } from '../node.ts';
import { NodeObserver } from '../observe/observer.ts';
import type { KvObserveOptions } from '../observe/options.ts';
import { ApiAccessControl } from './access.ts';
import { capConnectionsByFileLimit, limitConnections } from './connections.ts';
import { createKvListener } from './listener.ts';
import { withObservability } from './observed.ts';
import type { KvCertificates } from './tls.ts';
import type { KvUsers } from './users.ts';

/** The options of `createKvServer`. */
export interface KvServerOptions {
  readonly node: KvNode;
  /** The address at which to listen. Beyond loopback, it needs `users` or `trustedNetwork`. Default `127.0.0.1`. */
  readonly host?: string;
  /** Allows listening beyond loopback without `users`. Anyone who reaches the port can then do everything. */
  readonly trustedNetwork?: boolean | undefined;
  /**
   * The users and their rights, by name. Beyond loopback, it needs `tls`. Default: everyone who can reach the server
   * may do everything.
   */
  readonly users?: KvUsers | undefined;
  /** Serves HTTPS. With `ca`, a client certificate from that authority authenticates the user in its common name. */
  readonly tls?: KvCertificates | undefined;
  /** Logs requests that `users` refuses: the 1st, 10th, 100th … of each code. Default: the console. */
  readonly log?: Log | false;
  /** Additional data sources for metrics, spans, the log and `synod kv doctor`. */
  readonly observe?: KvObserveOptions;
  /** The addresses and states of the other nodes. If set, admins may change the members through the API. */
  readonly cluster?: KvCluster | undefined;
  /** The port at which to listen. Default 0: any free port. */
  readonly port?: number;
  /** Accepted names in `Host` headers, in addition to loopback names and `host`. */
  readonly allowedHosts?: readonly string[];
  /** Timeout for receiving a request, in milliseconds, after which its connection is closed. Default 10,000. */
  readonly requestTimeoutMs?: number;
  /** The most requests that the node works on at a time, without watches. Further ones get status 503. Default 256. */
  readonly maxRequests?: number;
  /**
   * Maximum number of connections. A further one ends the connection whose client has been silent longest. Default
   * 2,048 (one for each watch, four for each request), or fewer where the process may open few files, since its peers
   * need some.
   */
  readonly maxConnections?: number;
  /** Maximum number of watches. Further ones get status 503. Default 1,024. */
  readonly maxWatches?: number;
  /** Interval between comments that keep a watch's connection alive, in milliseconds. Default 2,000. */
  readonly heartbeatMs?: number;
  /** Called with internal errors, for which clients only get status 500. Default: they are ignored. */
  readonly onError?: (error: unknown) => void;
}

/** The HTTP server of a node. */
export interface KvServer {
  /** For example `http://127.0.0.1:7001`. Only available after `start`. */
  readonly url: string;
  /** @throws SynodError `PORT_IN_USE`, `PORT_FORBIDDEN` or `HOST_UNAVAILABLE`. */
  start(): Promise<void>;
  /**
   * Replaces options that the server was created with. Watches and backups that are no longer allowed end.
   * After a change of `tls`, all connections with a client certificate end, so that it is checked again.
   * @throws SynodError `KV_USERS_INVALID` or `TLS_INVALID`. Nothing has changed then.
   */
  rotate(options: Pick<KvServerOptions, 'users' | 'tls'>): void;
  /** The requests that `users` has refused, by code. */
  stats(): { readonly refusals: Readonly<Record<string, number>> };
  /** Ends watches, waits for requests in progress, and closes all connections. The node keeps running. Idempotent. */
  stop(): Promise<void>;
}

/** Maximum size of a request's target and headers, in bytes. */
const MAX_HEADER_BYTES = 16_384;

/** How long a client may read nothing of a response by default, in milliseconds. */
const STALLED_MS = 45_000;

/** How long `stop` waits for requests in progress, in milliseconds. */
const GRACE_MS = 1_000;

const OPTIONS = `node host port users tls trustedNetwork allowedHosts cluster heartbeatMs log observe onError
  maxConnections maxRequests maxWatches requestTimeoutMs`;
const WITHIN = {
  tls: 'key cert ca crl',
  observe: 'system transport certificates clock directory log version',
} as const;

/**
 * Creates the HTTP server of a node of the store. It listens after `start`.
 * @throws SynodError `KV_USERS_INVALID`, `TLS_INVALID` or `PORT_UNPROTECTED`.
 */
export function createKvServer(options: KvServerOptions): KvServer {
  checkNodeOptions('createKvServer', options, OPTIONS, { within: WITHIN });
  const { node, host = '127.0.0.1', port = 0, allowedHosts = [], requestTimeoutMs = 10_000 } = options;
  const { maxRequests = 256, maxWatches = 1_024, heartbeatMs = 2_000, onError = () => {} } = options;
  const { maxConnections = capConnectionsByFileLimit(maxWatches + 4 * maxRequests) } = options;
  const stopping = new AbortController();
  // Each watch adds a listener.
  setMaxListeners(0, stopping.signal);
  const access = new ApiAccessControl({ ...options, isLoopback: isLoopback(host) });
  if (options.users === undefined) checkOpenPort(host, options.trustedNetwork, 'give the server users and tls');
  const hosts = new Set([host, ...allowedHosts].map((name) => bracketed(name).toLowerCase()));
  const observer = new NodeObserver(node, options.observe);
  const listener = createKvListener({
    node,
    access,
    cluster: options.cluster,
    allowedHosts: hosts,
    maxRequests,
    // Watches are long-lived, so some connections are reserved for other requests.
    maxWatches: Math.min(maxWatches, maxConnections - Math.min(maxRequests, Math.floor(maxConnections / 2))),
    heartbeatMs,
    health: observer.health,
    signal: stopping.signal,
    onError,
  });
  const limits = limitsOf(requestTimeoutMs);
  const server = access.tls?.createServer(limits) ?? createServer(limits);
  // A watch sends data at each heartbeat.
  const stalledMs = Math.min(
    Math.max(requestTimeoutMs, options.heartbeatMs ? 3 * heartbeatMs : STALLED_MS),
    MAX_TIMER_DELAY_MS,
  );
  limitConnections(server, { maxConnections, stalledMs });
  server.on('request', withObservability(listener, { observer, access, allowedHosts: hosts, onError }));
  let url: string | undefined;
  let stopped: Promise<void> | undefined;
  return {
    get url() {
      assert(url, 'the server has a URL once it is started');
      return url;
    },
    async start() {
      // Without `exclusive`, all workers of `node:cluster` would share one free port.
      server.listen({ port, host, exclusive: port === 0 });
      await once(server, 'listening').catch((error: unknown) => {
        throw listenFailed(error, host, port);
      });
      observer.start();
      const bound = server.address() as AddressInfo;
      const name = advertisedHost(isWildcard(bound.address) ? bound.address : host);
      hosts.add(name.toLowerCase());
      url = `${access.tls ? 'https' : 'http'}://${name}:${bound.port}`;
    },
    rotate(changed) {
      checkNodeOptions('rotate', changed, 'users tls', { within: { tls: WITHIN.tls } });
      access.rotate(changed);
    },
    stats: () => ({ refusals: { ...access.refusals } }),
    stop() {
      stopping.abort();
      observer.stop();
      stopped ??= close(server);
      return stopped;
    },
  };
}

const limitsOf = (requestTimeoutMs: number) => ({
  handshakeTimeout: requestTimeoutMs,
  requestTimeout: requestTimeoutMs,
  headersTimeout: requestTimeoutMs,
  connectionsCheckingInterval: Math.min(1_000, requestTimeoutMs),
  maxHeaderSize: MAX_HEADER_BYTES,
  // The app reports a missing Host header itself, with a coded error.
  requireHostHeader: false,
  // Otherwise a second Host header would be ignored here, although a proxy may use it.
  joinDuplicateHeaders: true,
});

/** Waits for requests in progress, then closes all connections. */
async function close(server: Server): Promise<void> {
  if (!server.listening) return;
  const closed = once(server, 'close');
  server.close();
  const patience = setTimeout(() => server.closeAllConnections(), GRACE_MS);
  await closed;
  clearTimeout(patience);
}

function listenFailed(cause: unknown, host: string, port: number): SynodError {
  const { code } = cause as NodeJS.ErrnoException;
  if (code === 'EADDRINUSE') {
    const text = `Port ${port} on ${host} is in use; choose another port, or stop the program that uses it.`;
    return new SynodError('PORT_IN_USE', text, { cause });
  }
  if (code === 'EACCES') {
    const text = `No permission to listen on port ${port}; choose a port from 1024 to 65535.`;
    return new SynodError('PORT_FORBIDDEN', text, { cause });
  }
  const text = `${host} is not an address of this machine; use 127.0.0.1 or another address of this machine.`;
  return new SynodError('HOST_UNAVAILABLE', text, { cause });
}
