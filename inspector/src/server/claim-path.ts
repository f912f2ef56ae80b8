import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

interface PathHandlers {
  serve(request: IncomingMessage, response: ServerResponse): void;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
}

/**
 * Gives the requests and WebSockets under `path` to `handlers` alone, and returns the function that ends this.
 * A listener would not do: a `WebSocketServer` of the app answers every upgrade, whenever it was added.
 */
export function claimPath(server: Server, path: string, handlers: PathHandlers): () => void {
  const emit = server.emit.bind(server) as (event: string, ...args: unknown[]) => boolean;
  let isReleased = false;
  server.emit = (event: string, ...args: unknown[]) => {
    const handler = event === 'request' ? handlers.serve : event === 'upgrade' ? handlers.upgrade : undefined;
    if (isReleased || !handler || !`${(args[0] as IncomingMessage).url}/`.startsWith(path)) return emit(event, ...args);
    Reflect.apply(handler, handlers, args);
    return true;
  };
  // Node emits upgrades only while it has a listener for them.
  const onUpgrade: PathHandlers['upgrade'] = (request, socket, head) => {
    if (server.listenerCount('upgrade') === 1) serveWithoutUpgrade(server, request, socket, head);
  };
  server.on('upgrade', onUpgrade);
  return () => {
    isReleased = true;
    server.off('upgrade', onUpgrade);
  };
}

/**
 * Gives a request back to the server without its `Upgrade` header. Node ignores that header only while it has no
 * listener for `upgrade`, and some clients offer HTTP/2 with it in ordinary requests.
 */
function serveWithoutUpgrade(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const { upgrade: _, ...headers } = request.headersDistinct;
  const lines = Object.entries(headers).flatMap(([name, values = []]) => values.map((value) => `${name}: ${value}`));
  const text = [`${request.method} ${request.url} HTTP/${request.httpVersion}`, ...lines, '', ''].join('\r\n');
  socket.unshift(Buffer.concat([Buffer.from(text, 'latin1'), head]));
  server.emit('encrypted' in socket ? 'secureConnection' : 'connection', socket);
}
