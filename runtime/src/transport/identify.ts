import { SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { errorCodeOfClose } from './close-codes.ts';
import { decodeFrame, encodeHello, type Hello } from './codec.ts';
import { dialPeer } from './dial.ts';
import { peerUrl } from './directory.ts';
import { handshakeTimeoutError, OTHER_WIRE, textFrameError, unexpectedFrameError } from './endings.ts';
import { duplicateHandshakeError } from './handshake.ts';
import { certificateNameError } from './mutual-tls.ts';
import { WITHIN_SECURITY } from './option-names.ts';
import { type ListenSettings, readOptions, type WebSocketTransportOptions } from './options.ts';
import { printable } from './text.ts';
import type { WsSocket } from './ws-socket.ts';

export interface IdentifyOptions
  extends Pick<WebSocketTransportOptions, 'cluster' | 'trust' | 'tls' | 'path' | 'handshakeMs'> {
  /** The name of the node that asks. */
  readonly node: string;
  /** The URL at which the caller will listen. If a member of the same name has another URL, the call fails with
   * `HANDSHAKE_DUPLICATE`. */
  readonly url?: string | undefined;
}

/** The identity of the node at an address. */
export interface NodeIdentity {
  readonly node: string;
  readonly clusterId: string;
}

/**
 * Asks the node at `url`, whose transport has a `clusterId`, for that id and its name.
 * Both sides prove who they are, as for any connection.
 * @throws SynodError `CONNECT_FAILED` or `HANDSHAKE_TIMEOUT` if nobody answers; the code of a refusal, such as
 * `HANDSHAKE_CLUSTER` or `HANDSHAKE_KEY`; and what `createWebSocketTransport` throws.
 */
export async function identifyNode(url: string, options: IdentifyOptions): Promise<NodeIdentity> {
  checkNodeOptions('identifyNode', options, 'cluster node url path handshakeMs trust tls', { within: WITHIN_SECURITY });
  const { node, url: own } = options;
  const settings = readOptions(options);
  const { cluster, path, credentials } = settings;
  if (credentials?.name !== undefined && credentials.name !== node)
    throw certificateNameError(credentials.name, node, 'TLS_INVALID');
  const greeting = { node, cluster, ...(own && { url: peerUrl(node, own, path) }) };
  const socket = dialPeer(settings, peerUrl(node, url, path));
  try {
    const hello = await exchange(socket, greeting, settings, url);
    const certified = socket.proof?.name;
    if (certified !== undefined && certified !== hello.node) throw certificateNameError(certified, hello.node);
    if (!hello.cluster.startsWith(`${cluster}.`)) throw otherCluster(url, cluster);
    return { node: hello.node, clusterId: hello.cluster.slice(cluster.length + 1) };
  } finally {
    socket.terminate();
  }
}

/** Sends a hello, and resolves with that of the other side. */
function exchange(
  socket: WsSocket,
  own: Omit<Hello, 'kind' | 'release'>,
  settings: ListenSettings,
  url: string,
): Promise<Hello> {
  const { clock, handshakeMs, maxFrameBytes } = settings;
  return new Promise<Hello>((resolve, reject) => {
    const deadline = clock.setTimer(() => reject(handshakeTimeoutError(handshakeMs)), handshakeMs);
    socket.listen({
      open: () => socket.send(encodeHello(own)),
      frame(bytes) {
        try {
          if (!bytes) throw textFrameError();
          const frame = decodeFrame(bytes, maxFrameBytes);
          if (frame.kind !== 'hello')
            throw unexpectedFrameError('HANDSHAKE_EXPECTED', `a ${frame.kind} before the hello`);
          resolve(frame);
        } catch (error) {
          reject(error);
        }
      },
      pong: () => {},
      fault: reject,
      failed: (text) => reject(unreachable(url, text)),
      closed(number) {
        deadline.cancel();
        const code = errorCodeOfClose(number);
        if (code === 'HANDSHAKE_DUPLICATE') reject(duplicateHandshakeError(own.node));
        else if (code === 'HANDSHAKE_VERSION')
          reject(new SynodError(code, `No node can be joined at ${url}: ${OTHER_WIRE}.`));
        else reject(code === 'HANDSHAKE_CLUSTER' ? otherCluster(url, own.cluster) : unreachable(url, code));
      },
    });
  });
}

const unreachable = (url: string, why: string) =>
  new SynodError(
    'CONNECT_FAILED',
    `No node answers at ${url} (${printable(why)}); check that one is running, and that it listens there for other nodes.`,
  );

const otherCluster = (url: string, cluster: string) =>
  new SynodError(
    'HANDSHAKE_CLUSTER',
    `The node at ${url} does not belong to the cluster ${cluster}; correct the address or the name of the cluster.`,
  );
