import { assert, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { type Clock, systemClock } from '../clock.ts';
import { type BackoffOptions, DEFAULT_BACKOFF } from './backoff.ts';
import { BATCH_OVERHEAD, MAX_TOKEN_LENGTH } from './codec.ts';
import { PeerDirectory, type PeerUrls } from './directory.ts';
import { DEFAULT_QUEUE_LIMITS, type QueueLimits } from './send-queue.ts';
import { printable } from './text.ts';

/** The options of socket transports in both browsers and Node. */
export interface ConnectOptions {
  /** The cluster's name. Nodes of other clusters are rejected. */
  readonly cluster: string;
  /**
   * The URLs (`ws://` or `wss://`) of other nodes, by name. An entry for this node is ignored. With an object, the
   * transport connects to all its nodes at start, and reconnects whenever a connection breaks. With a function, it
   * looks up the URL and connects on demand, when there is a message for a node that is not connected; it does the same
   * for nodes that it learnt.
   * A URL without a path gets `path`.
   */
  readonly peers?: PeerUrls;
  /** The URL path at which peers connect. Default `/synod`. */
  readonly path?: string;
  /** Maximum frame size in bytes, sent or received; at least 1024. Must be the same on all nodes. Default 4 MiB. */
  readonly maxFrameBytes?: number;
  /** Limits for each peer. They apply separately to waiting messages and to messages in flight. */
  readonly queue?: Partial<QueueLimits>;
  /** The transport stops writing to a connection while its socket buffers this many bytes. Default 1 MiB. */
  readonly highWaterBytes?: number;
  /**
   * Interval between heartbeats, in milliseconds. A peer that is silent for two to three intervals counts as dead.
   * Connections made on demand send heartbeats only while messages are in flight. Default 1000.
   */
  readonly heartbeatMs?: number;
  /**
   * Closes a connection made on demand after this many idle milliseconds. The next message opens it again.
   * Default 60,000.
   */
  readonly idleMs?: number;
  /** Timeout for connecting, including the handshake, in milliseconds. Default 5000. */
  readonly handshakeMs?: number;
  /** How long `stop` waits for messages that are queued or in flight, in milliseconds. Default 500. */
  readonly drainMs?: number;
  /** How long messages wait for an unreachable peer that is not listed in `peers`, in milliseconds. Default 60,000. */
  readonly forgetMs?: number;
  /** Maximum peer count. A new peer can replace one that is disconnected and not listed in `peers`. Default 1024. */
  readonly maxPeers?: number;
  /**
   * A peer that sends more messages in a second is cut off. A function gives each peer its own limit.
   * Default 1,000,000.
   */
  readonly messagesPerSecond?: number | ((peer: string) => number);
  /** A peer that is alive but reads nothing for this many milliseconds is disconnected. Default 60,000. */
  readonly stalledMs?: number;
  readonly backoff?: Partial<BackoffOptions>;
  /**
   * The token that authenticates this node to the nodes that it dials, which list it in `tokens`. A function is called
   * for each connection. Use it over `wss://` only, except on this machine.
   */
  readonly token?: string | (() => string);
  /** Random numbers in [0, 1) for the jitter of reconnects. Default `Math.random`. */
  readonly random?: () => number;
  /** Clock for heartbeats, reconnects and timeouts. It must run in real time, as sockets do. Default: system clock. */
  readonly clock?: Clock;
}

type Limits = 'queue' | 'backoff';

/** The options with defaults applied. */
export interface TransportSettings extends Required<Omit<ConnectOptions, 'peers' | 'token' | Limits>> {
  /** The plain cluster name. Set only if the cluster has an id, in which case `cluster` holds both name and id. */
  readonly clusterName?: string;
  readonly directory: Pick<PeerDirectory, keyof PeerDirectory>;
  readonly queue: QueueLimits;
  readonly backoff: BackoffOptions;
  readonly token: () => string | undefined;
  readonly hasToken: boolean;
  /** Whether all connections are kept up for as long as both nodes live. */
  readonly keep: boolean;
  /** Heartbeats without an answer after which a peer counts as dead. */
  readonly missedBeats: number;
  readonly maxPendingHandshakes: number;
}

/**
 * @throws SynodError `CLUSTER_INVALID`, `NODE_INVALID`, `URL_INVALID` or `TOKEN_INVALID`.
 * @throws AssertionError for a limit that is out of its range.
 */
export function readSettings(options: ConnectOptions): TransportSettings {
  const { cluster, peers = {}, path = '/synod', token, messagesPerSecond = 1_000_000 } = options;
  if (!isName(cluster)) {
    const text = `Invalid cluster name "${printable(cluster)}"; use letters, digits, ".", "-" and "_".`;
    throw new SynodError('CLUSTER_INVALID', text);
  }
  assert(path.startsWith('/') && !/[?#\s]/.test(path), 'path begins with "/" and has no query');
  const limits = {
    maxFrameBytes: options.maxFrameBytes ?? 4 * 1024 * 1024,
    highWaterBytes: options.highWaterBytes ?? 1024 * 1024,
    heartbeatMs: options.heartbeatMs ?? 1_000,
    idleMs: options.idleMs ?? 60_000,
    handshakeMs: options.handshakeMs ?? 5_000,
    drainMs: options.drainMs ?? 500,
    forgetMs: options.forgetMs ?? 60_000,
    maxPeers: options.maxPeers ?? 1_024,
    stalledMs: options.stalledMs ?? 60_000,
  };
  for (const [name, limit] of Object.entries(limits)) assert(limit > 0, `${name} is above 0`);
  assert(limits.maxFrameBytes >= 1_024, 'maxFrameBytes is at least 1024');
  assert(typeof messagesPerSecond === 'function' || messagesPerSecond > 0, 'messagesPerSecond is above 0');
  const queue = { ...DEFAULT_QUEUE_LIMITS, ...options.queue };
  assert(queue.maxMessages >= 1 && queue.maxBytes > BATCH_OVERHEAD, 'a queue holds at least one message');
  if (typeof token === 'string') checkToken(token);
  return {
    ...limits,
    directory: new PeerDirectory(peers, path),
    cluster,
    path,
    queue,
    messagesPerSecond,
    backoff: { ...DEFAULT_BACKOFF, ...options.backoff },
    random: options.random ?? Math.random,
    clock: options.clock ?? systemClock,
    token: typeof token === 'function' ? () => tokenFrom(token) : () => token,
    hasToken: token !== undefined,
    keep: false,
    missedBeats: 2,
    maxPendingHandshakes: 64,
  };
}

/** @throws SynodError `TOKEN_INVALID`, without the token. */
export function checkToken(token: string): string {
  if (isToken(token)) return token;
  const text = `A token has ${MIN_TOKEN} to ${MAX_TOKEN_LENGTH} characters that nobody can guess; make one with crypto.randomUUID().`;
  throw new SynodError('TOKEN_INVALID', text);
}

const MIN_TOKEN = 16;

export const isToken = (token: unknown): token is string =>
  typeof token === 'string' && token.length >= MIN_TOKEN && token.length <= MAX_TOKEN_LENGTH;

function tokenFrom(make: () => string): string {
  let token: string;
  try {
    token = make();
  } catch (cause) {
    throw new SynodError('TOKEN_INVALID', 'The function token failed; see the cause of this error.', { cause });
  }
  return checkToken(token);
}
