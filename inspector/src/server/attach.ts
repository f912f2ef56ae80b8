import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { Server as NetServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { claimPath } from './claim-path.ts';
import { sendText } from './http.ts';
import type { InspectorServer } from './options.ts';
import { readPageFiles } from './page-files.ts';
import { PasswordAccess } from './password-access.ts';
import { Inspector, refuseUpgrade } from './server.ts';

/** The options of `attachInspector`. */
export interface AttachOptions {
  /** The app's server. Its listeners get the requests and WebSockets of all other paths. */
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
  if (!(server instanceof NetServer)) throw invalid('an HTTP server, such as the result of app.listen()');
  if (!/^(\/[\w-]+)+\/$/.test(path)) throw invalid('a path such as "/dashboard/", with a slash at each end');
  if (typeof password !== 'string' || password.length < MIN_PASSWORD_LENGTH)
    throw invalid(`a password of at least ${MIN_PASSWORD_LENGTH} characters`);

  const access = new PasswordAccess(password);
  const inspector = new Inspector(await readPageFiles(), {}, { access });
  await inspector.listen(0);

  function serve(request: IncomingMessage, response: ServerResponse): void {
    if (`${request.url}/` === path) sendText(response, 302, `The page is at ${path}.`, { location: path });
    else if (!access.hasPassword(request)) sendText(response, 401, 'Enter the password, with any name.', CHALLENGE);
    else {
      request.url = request.url?.slice(path.length - 1);
      inspector.serve(request, response.setHeader('set-cookie', access.newCookie(request, path)));
    }
  }

  function upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    if (request.url === `${path}watch` && access.session(request)) {
      request.url = '/watch';
      inspector.upgrade(request, socket, head);
    } else {
      socket.on('error', () => socket.destroy());
      refuseUpgrade(socket, '401 Unauthorized');
    }
  }

  const release = claimPath(server, path, { serve, upgrade });
  return {
    publishUrl: inspector.publishUrl,
    publisherToken: inspector.publisherToken,
    async stop() {
      release();
      await inspector.stop();
    },
  };
}
