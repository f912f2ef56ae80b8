import { WebSocket } from 'ws';
import type { ListenSettings } from './options.ts';
import { WsSocket, wsOptions } from './ws-socket.ts';

/** Opens a socket to `node`; without a name, to whichever member is at the URL. */
export function dialPeer({ maxFrameBytes, tls, credentials }: ListenSettings, url: string, node?: string): WsSocket {
  const options = { ...(credentials?.client(node) ?? tls.client), ...wsOptions(maxFrameBytes) };
  // URLs may come from other nodes, and none of them may turn TLS off.
  const target = credentials ? url.replace(/^ws:/, 'wss:') : url;
  return new WsSocket(new WebSocket(target, options), maxFrameBytes, { credentials });
}
