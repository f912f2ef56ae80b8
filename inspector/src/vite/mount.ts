import type { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { ViteDevServer } from 'vite';
import { AccessControl, hostOf, parseRequestUrl, type Session } from '../server/access.ts';
import { sendText } from '../server/http.ts';
import { readPageFiles } from '../server/page-files.ts';
import { Inspector, refuseUpgrade } from '../server/server.ts';
import { appRefusal, pageRefusal } from './refusal.ts';
import { viteSources } from './sources.ts';

export const INSPECTOR_PATH = '/__synod/';

/** Any website can cause refusals, so only this many different ones are logged. */
const MAX_LOGGED = 20;

const describeRefusal = (cause: string): string =>
  describeError(new SynodError('INSPECTOR_NOT_LOCAL', `Synod's inspector refused a request. ${cause}`));

/** Access without tokens, because only requests that `refusal.ts` admits reach the inspector. */
class LocalAccess extends AccessControl {
  override session(request: IncomingMessage): Session {
    return { faults: true, host: hostOf(request) };
  }

  override isApp(): boolean {
    return true;
  }
}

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
  const logged = new Set<string>();
  const upgrade = async (request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> => {
    if (!claim(request)) return;
    socket.on('error', () => socket.destroy());
    const isApp = parseRequestUrl(request).pathname === '/publish';
    const cause = isApp ? await appRefusal(request, server.config.server) : pageRefusal(request);
    if (!cause) return inspector.upgrade(request, socket, head);
    refuseUpgrade(socket, '403 Forbidden');
    // A browser does not show a page the response to a refused WebSocket.
    if (logged.has(cause) || logged.size >= MAX_LOGGED) return;
    logged.add(cause);
    server.config.logger.warn(describeRefusal(cause));
  };
  let http: EventEmitter | undefined = server.httpServer?.on('upgrade', upgrade);
  server.middlewares.use((request, response, next) => {
    // In middleware mode, Vite does not know the HTTP server.
    http ??= (request.socket as { server?: EventEmitter }).server?.on('upgrade', upgrade);
    if (`${request.url}/` === INSPECTOR_PATH) response.writeHead(302, { location: INSPECTOR_PATH }).end();
    else if (!claim(request)) next();
    else {
      const cause = pageRefusal(request);
      if (cause) sendText(response, 403, describeRefusal(cause));
      else inspector.serve(request, response);
    }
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
