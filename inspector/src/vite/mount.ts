import type { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import type { ViteDevServer } from 'vite';
import { AccessControl, hasOwnHostName, hostOf, isOurOrigin, type Session } from '../server/access.ts';
import { sendText } from '../server/http.ts';
import { readPageFiles } from '../server/page-files.ts';
import { Inspector, refuseUpgrade } from '../server/server.ts';
import { viteSources } from './sources.ts';

export const INSPECTOR_PATH = '/__synod/';

const NOT_LOCAL = describeError(
  new SynodError(
    'INSPECTOR_NOT_LOCAL',
    'The inspector answers only on localhost, and only to pages of this dev server. Open the address that Vite prints.',
  ),
);

/** Access without tokens, because only requests that pass `isLocal` reach the inspector. */
class LocalAccess extends AccessControl {
  override session(request: IncomingMessage): Session {
    return { faults: true, host: hostOf(request) };
  }

  override isApp(): boolean {
    return true;
  }
}

/** Whether a request comes from this machine, and neither through a proxy nor from a page of another origin. */
function isLocal(request: IncomingMessage): boolean {
  const { headers, socket } = request;
  return (
    /^(::1$|(::ffff:)?127\.)/.test(socket.remoteAddress ?? '') &&
    hasOwnHostName(request, 'localhost') &&
    !isProxied(request) &&
    (headers.origin === undefined || isOurOrigin(request))
  );
}

/**
 * Whether a proxy has left a mark on the request. By default, nginx adds no header, but speaks HTTP/1.0. Set up for
 * WebSockets, it often sends `Connection: upgrade` with every request.
 */
const isProxied = ({ headers, httpVersion }: IncomingMessage): boolean =>
  Object.keys(headers).some((name) => /^(x-forwarded-.*|forwarded|x-real-ip|via)$/.test(name)) ||
  httpVersion === '1.0' ||
  (headers.connection?.toLowerCase() === 'upgrade' && headers.upgrade === undefined);

/** Removes the inspector's path from a request's URL. Returns false if the request is for something else. */
function claim(request: IncomingMessage): boolean {
  if (!request.url?.startsWith(INSPECTOR_PATH)) return false;
  request.url = request.url.slice(INSPECTOR_PATH.length - 1);
  return true;
}

/** Serves an inspector from a dev server until that closes. */
export async function mountInspector(server: ViteDevServer, options: { readonly maxRecords?: number }): Promise<void> {
  const embedding = { access: new LocalAccess(), sources: viteSources(server) };
  const inspector = new Inspector(await readPageFiles(), options, embedding);
  const upgrade = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    if (!claim(request)) return;
    if (isLocal(request)) return inspector.upgrade(request, socket, head);
    socket.on('error', () => socket.destroy());
    refuseUpgrade(socket, '403 Forbidden');
  };
  let http: EventEmitter | undefined = server.httpServer?.on('upgrade', upgrade);
  server.middlewares.use((request, response, next) => {
    // In middleware mode, Vite does not know the HTTP server.
    http ??= (request.socket as { server?: EventEmitter }).server?.on('upgrade', upgrade);
    if (`${request.url}/` === INSPECTOR_PATH) response.writeHead(302, { location: INSPECTOR_PATH }).end();
    else if (!claim(request)) next();
    else if (isLocal(request)) inspector.serve(request, response);
    else sendText(response, 403, NOT_LOCAL);
  });
  inspector.start();

  const { printUrls, ws } = server;
  server.printUrls = () => {
    printUrls();
    const [local] = server.resolvedUrls?.local ?? [];
    if (local) server.config.logger.info(`  ➜  Synod:   ${new URL(INSPECTOR_PATH, local)}`);
  };
  // Vite closes its own socket server both when it stops and when it restarts.
  const close = ws.close.bind(ws);
  ws.close = async () => {
    http?.off('upgrade', upgrade);
    await inspector.stop();
    await close();
  };
}
