import type { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { Server as TlsServer } from 'node:tls';
import { SynodError } from '@synod/protocol';
import { processWide } from '@synod/statechart/internal';

type UpgradeHandler = (request: IncomingMessage, head: Buffer) => void;

const SHARED = processWide('appServers', () => new WeakMap<Server, AppServer>());

export const pathOf = ({ url = '' }: IncomingMessage): string => url.split('?', 1)[0] ?? '';

/**
 * Takes the WebSockets at `path` from the app's server. Returns a function that gives the path back.
 * @throws SynodError `LISTEN_FAILED`.
 */
export function takeUpgrades(server: Server, path: string, handler: UpgradeHandler): () => void {
  const shared = SHARED.get(server) ?? new AppServer(server);
  SHARED.set(server, shared);
  return shared.take(path, handler);
}

/** Routes the upgrade requests of an app's server to the transports that share it. */
class AppServer {
  readonly #server: EventEmitter;
  readonly #handlers = new Map<string, UpgradeHandler>();

  constructor(server: EventEmitter) {
    this.#server = server;
    const emit = server.emit.bind(server);
    // Other listeners must not see a transport's requests: `ws` and many apps close the sockets of paths that they do
    // not know.
    server.emit = (event: string | symbol, ...args) => {
      const handler = event === 'upgrade' && this.#handlers.get(pathOf(args[0]));
      if (!handler) return emit(event, ...args);
      handler(args[0], args[2]);
      return true;
    };
  }

  take(path: string, handler: UpgradeHandler): () => void {
    if (this.#handlers.has(path))
      throw new SynodError(
        'LISTEN_FAILED',
        `Another transport uses the path ${path} of this server; set the option path.`,
      );
    if (this.#handlers.size === 0) this.#server.on('upgrade', this.#decline);
    this.#handlers.set(path, handler);
    return () => {
      this.#handlers.delete(path);
      if (this.#handlers.size === 0) this.#server.off('upgrade', this.#decline);
    };
  }

  /**
   * Passes an upgrade that the app does not listen for to its routes, as Node does without any listener. Some HTTP
   * clients offer `Upgrade: h2c` with every request.
   */
  readonly #decline = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    if (this.#server.listenerCount('upgrade') > 1) return;
    const { upgrade: _, ...headers } = request.headersDistinct;
    const lines = Object.entries({ ...headers, connection: ['close'] }).flatMap(([name, values]) =>
      values.map((value) => `${name}: ${value}\r\n`),
    );
    const text = `${request.method} ${request.url} HTTP/${request.httpVersion}\r\n${lines.join('')}\r\n`;
    socket.unshift(Buffer.concat([Buffer.from(text, 'latin1'), head]));
    this.#server.emit(this.#server instanceof TlsServer ? 'secureConnection' : 'connection', socket);
  };
}
