import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { sendText } from './http.ts';
import type { InspectorServer } from './options.ts';
import { readPageFiles } from './page-files.ts';
import { PasswordAccess } from './password-access.ts';
import { Inspector, refuseUpgrade } from './server.ts';

/** The options of `attachInspector`. */
export interface AttachOptions {
  /** The app's server. It must already have its listeners for `request`, which keep all other paths. */
  readonly server: Server;
  /** The page's path, with a slash at each end, such as `/dashboard/`. */
  readonly path: string;
  /** At least 32 random characters. The browser asks for it, and the page may then act. */
  readonly password: string;
}

/** The result of `attachInspector`. Its `publishUrl` is on the loopback interface. */
export type AttachedInspector = Pick<InspectorServer, 'publishUrl' | 'publisherToken' | 'stop'>;

/** Attempts are not limited, so the password must be too long to guess. */
const MIN_PASSWORD_LENGTH = 32;
const CHALLENGE = { 'www-authenticate': 'Basic realm="Synod", charset="UTF-8"' };

/**
 * Starts an inspector whose page is at a path of the app's own server, behind a password.
 * @throws SynodError `OPTION_INVALID`, `LISTEN_FAILED`.
 */
export async function attachInspector(options: AttachOptions): Promise<AttachedInspector> {
  checkNodeOptions('attachInspector', options, 'server path password');
  const { server, path, password } = options;
  const invalid = (needed: string) => new SynodError('OPTION_INVALID', `attachInspector needs ${needed}.`);
  if (!server?.listenerCount?.('request')) throw invalid('an HTTP server that has a listener for "request"');
  if (!/^(\/[\w-]+)+\/$/.test(path)) throw invalid('a path such as "/dashboard/", with a slash at each end');
  if (typeof password !== 'string' || password.length < MIN_PASSWORD_LENGTH)
    throw invalid(`a password of at least ${MIN_PASSWORD_LENGTH} characters`);

  const access = new PasswordAccess(password);
  const inspector = new Inspector(await readPageFiles(), {}, { access });
  await inspector.listen(0);
  const appListeners = server.rawListeners('request') as ((...args: unknown[]) => void)[];

  function serve(request: IncomingMessage, response: ServerResponse): void {
    if (`${request.url}/` === path) sendText(response, 302, `The page is at ${path}.`, { location: path });
    else if (!request.url?.startsWith(path))
      for (const listener of appListeners) listener.call(server, request, response);
    else if (!access.hasPassword(request)) sendText(response, 401, 'Enter the password, with any name.', CHALLENGE);
    else {
      request.url = request.url.slice(path.length - 1);
      inspector.serve(request, response.setHeader('set-cookie', access.newCookie(request, path)));
    }
  }

  function upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    if (request.url === `${path}watch`) {
      request.url = '/watch';
      if (access.session(request)) inspector.upgrade(request, socket, head);
      else
        refuseUpgrade(
          socket.on('error', () => socket.destroy()),
          '401 Unauthorized',
        );
    } else if (server.listenerCount('upgrade') === 1) serveWithoutUpgrade(server, request, socket, head);
  }

  server.removeAllListeners('request').on('request', serve).on('upgrade', upgrade);
  return {
    publishUrl: inspector.publishUrl,
    publisherToken: inspector.publisherToken,
    async stop() {
      if (server.listeners('request').includes(serve))
        for (const listener of appListeners) server.on('request', listener);
      server.off('request', serve).off('upgrade', upgrade);
      await inspector.stop();
    },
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
