import { SynodError } from '@synod/protocol';
import { RELEASE } from '../release.ts';
import type { OutgoingEnvelope } from './send-queue.ts';

/** How a connection ended. */
export interface ConnectionEnd {
  readonly code: string;
  readonly text: string;
  /** Whether the other side, or the network, ended it. */
  readonly byPeer: boolean;
  /** Whether the connection had been established. */
  readonly wasOpen: boolean;
  /** The messages that were sent but not confirmed. They may or may not have arrived. */
  readonly unconfirmed: readonly OutgoingEnvelope[];
}

export const handshakeTimeoutError = (ms: number) =>
  new SynodError('HANDSHAKE_TIMEOUT', `No handshake within ${ms} ms; check that a node is running at that address.`);

export const unexpectedFrameError = (code: string, what: string) =>
  new SynodError(code, `Received ${what}; check the program that sent it.`);

export const peerGoneError = (node: string) =>
  `PEER_GONE: ${node} cannot be reached; check that it is running, and its address. New messages to it start a new attempt.`;

/** The code with which an idle connection closes. */
export const IDLE_CODE = 'CONNECTION_IDLE';

export const idleError = (node: string, ms: number) =>
  new SynodError(IDLE_CODE, `No messages to or from ${node} for ${ms} ms; the next message opens a new connection.`);

export const surplusConnectionError = (node: string) =>
  new SynodError('HANDSHAKE_DUPLICATE', `A connection to ${node} already exists, so this one is closed.`);

/** The code with which a node refuses a second client under the name of one token. */
export const TOKEN_IN_USE_CODE = 'TOKEN_IN_USE';

export const tokenInUseError = (node: string) =>
  new SynodError(
    TOKEN_IN_USE_CODE,
    `Another tab or process is already connected as ${node}; close it, or give each tab its own name and token.`,
  );

export const OTHER_WIRE = `the other side runs a release with another wire format than Synod ${RELEASE}; stop all nodes of the earlier release, and start them with the later one`;

/** Says why the other side closed a connection of the node `self`. */
export function closedByPeerText(code: string, number: number, self: string): string {
  if (code === TOKEN_IN_USE_CODE) return tokenInUseError(self).message;
  if (code === 'HANDSHAKE_VERSION') return OTHER_WIRE;
  return `the other side closed it (${code === 'CONNECTION_LOST' ? number : code})`;
}

export const nodeStoppedError = () => new SynodError('NODE_STOPPED', 'The node has stopped; start it again.');

/** The code with which a connection closes to authenticate again. */
export const RENEWED_CODE = 'CONNECTION_RENEWED';

export const renewedError = () =>
  new SynodError(RENEWED_CODE, 'A new connection checks the keys or certificates again.');

export const tooSlowError = (what: string) =>
  new SynodError('PEER_TOO_SLOW', `The other side ${what}; check its load and its network.`);

export const tooFastError = (node: string, limit: number) =>
  new SynodError(
    'PEER_TOO_FAST',
    `${node} sent more than ${limit} messages in a second; send less, or raise messagesPerSecond.`,
  );

const REFUSALS: ReadonlySet<string> = new Set([
  'HANDSHAKE_ANONYMOUS',
  'HANDSHAKE_BUSY',
  'HANDSHAKE_CERTIFICATE',
  'HANDSHAKE_CLUSTER',
  'HANDSHAKE_KEY',
  'HANDSHAKE_NAME',
  'HANDSHAKE_RATE',
  'HANDSHAKE_REQUEST',
  'HANDSHAKE_SILENT',
  'HANDSHAKE_TLS',
  'HANDSHAKE_TOKEN',
  'HANDSHAKE_VERSION',
  'NATS_PERMISSION',
  'NATS_REFUSED',
  'NATS_UNREACHABLE',
  'PEER_TOO_FAST',
  'PEER_TOO_SLOW',
  'POSTGRES_FAILED',
  'POSTGRES_TRANSPORT_EXPOSED',
  TOKEN_IN_USE_CODE,
  'TRUST_MISSING',
]);

/**
 * Whether a code means failed or weak authentication, another cluster or wire format, an exceeded limit, or a failure
 * of a relay, such as the NATS server. These are logged.
 */
export const isRefusal = (code: string): boolean => REFUSALS.has(code);

export const textFrameError = () =>
  new SynodError(
    'FRAME_TEXT',
    'Received a text frame, but only binary frames are allowed; check the program that sent it.',
  );
