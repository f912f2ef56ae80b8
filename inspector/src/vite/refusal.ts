import type { IncomingMessage } from 'node:http';
import type { CorsOptions, ServerOptions } from 'vite';
import { hasOwnHostName, hostOf, isOurOrigin } from '../server/access.ts';

/** The default of `server.cors.origin`. Vite 5 leaves it out of the resolved configuration. */
const LOCAL_ORIGINS = /^https?:\/\/(([^:]+\.)?localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/;

const OPEN_PRINTED = 'Open the address that Vite prints, on the machine that runs Vite.';

/** Says why a request may not read from the inspector or act through it. Undefined if it may. */
export function pageRefusal(request: IncomingMessage): string | undefined {
  const { origin } = request.headers;
  const remote = remoteRefusal(request);
  if (remote) return remote;
  if (!hasOwnHostName(request, 'localhost'))
    return `The host ${quote(hostOf(request))} is not localhost. Open the inspector on localhost.`;
  if (origin === undefined || isOurOrigin(request)) return undefined;
  return `The origin ${quote(origin)} is not that of the inspector's page. ${OPEN_PRINTED}`;
}

/** Says why an app may not send its records. Undefined if it may. */
export async function appRefusal(
  request: IncomingMessage,
  { allowedHosts, cors = { origin: LOCAL_ORIGINS } }: Pick<ServerOptions, 'allowedHosts' | 'cors'>,
): Promise<string | undefined> {
  const { origin } = request.headers;
  const remote = remoteRefusal(request);
  if (remote) return remote;
  const host = hostOf(request).replace(/:\d+$/, '');
  // `allowedHosts: true` does not count, because it permits DNS rebinding.
  const isListed = ['.localhost', ...(Array.isArray(allowedHosts) ? allowedHosts : [])].some((name) =>
    name.startsWith('.') ? `.${host}`.endsWith(name) : host === name,
  );
  if (!isListed && !hasOwnHostName(request, 'localhost'))
    return `The host ${quote(host)} is not allowed. List it in server.allowedHosts of the Vite config.`;
  if (origin === undefined || isOurOrigin(request)) return undefined;
  const rule = typeof cors === 'object' ? { origin: '*', ...cors }.origin : cors === true;
  if (await allowsOrigin(rule, origin).catch(() => false)) return undefined;
  return `The origin ${quote(origin)} is not allowed. Add it to server.cors.origin of the Vite config.`;
}

/** Applies `server.cors.origin`, which Vite itself applies only to HTTP requests. */
async function allowsOrigin(rule: CorsOptions['origin'], origin: string): Promise<boolean> {
  const allowed =
    typeof rule === 'function'
      ? await new Promise((resolve) => rule(origin, (error, answer) => resolve(!error && answer)))
      : rule;
  if (allowed === true || allowed === '*') return true;
  return [allowed].flat().some((each) => (each instanceof RegExp ? origin.search(each) >= 0 : each === origin));
}

/**
 * Refuses other machines and proxies. By default, nginx adds no header, but speaks HTTP/1.0. Set up for WebSockets, it
 * often sends `Connection: upgrade` with every request.
 */
function remoteRefusal({ headers, httpVersion, socket }: IncomingMessage): string | undefined {
  if (!/^(::1$|(::ffff:)?127\.)/.test(socket.remoteAddress ?? ''))
    return `The request came from ${socket.remoteAddress}, which is not a loopback address. ${OPEN_PRINTED}`;
  const mark =
    Object.keys(headers).find((name) => /^(x-forwarded-.*|forwarded|x-real-ip|via)$/.test(name)) ||
    (httpVersion === '1.0' && 'HTTP/1.0') ||
    (headers.connection?.toLowerCase() === 'upgrade' && headers.upgrade === undefined && 'Connection: upgrade');
  return mark ? `The request came through a proxy: it has ${quote(mark)}. Connect to Vite's own port.` : undefined;
}

/** Makes a header safe to print in a terminal. */
const quote = (text: string): string => `"${text.slice(0, 200).replace(/[^ -~]/g, '?')}"`;
