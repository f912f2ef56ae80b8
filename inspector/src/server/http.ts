import type { IncomingMessage, ServerResponse } from 'node:http';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { AccessControl } from './access.ts';
import { cookieName, hostOf, parseRequestUrl } from './access.ts';
import { SECURITY_HEADERS } from './headers.ts';
import type { OmittedValues } from './omitted-values.ts';
import type { PageFile } from './page-files.ts';
import type { RecordingDownloads } from './recordings.ts';

/** Serves the page. Exchanges a single-use token for a session cookie, and redirects to a URL without the token. */
export function servePage(
  request: IncomingMessage,
  response: ServerResponse,
  {
    access,
    files,
    recordings,
    values,
  }: {
    access: AccessControl;
    files: ReadonlyMap<string, PageFile>;
    recordings: RecordingDownloads;
    values: OmittedValues;
  },
): void {
  const url = parseRequestUrl(request);
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return sendText(response, 405, 'Only GET requests are supported.', { allow: 'GET, HEAD' });
  const token = url.searchParams.get('token');
  const known = access.session(request);
  if (url.pathname === '/' && token !== null) {
    // A new token can upgrade a read-only session, but never downgrades one.
    const session = known && !access.isMore(token, known) ? undefined : access.redeem(token, hostOf(request));
    if (!known && session === undefined) return sendText(response, 403, USED);
    // With `SameSite=Strict`, the browser would omit the cookie after following a link from another site.
    const header = session && { 'set-cookie': `${cookieName(request)}=${session}; HttpOnly; SameSite=Lax; Path=/` };
    return sendText(response, 303, 'The page is at /.', { location: '/', ...header });
  }
  if (!known) return sendText(response, 403, USED);
  if (request.method === 'GET' && recordings.serve(url.pathname, response)) return;
  if (url.pathname === '/value')
    return values.ask(url.searchParams.get('node') ?? '', url.searchParams.get('id') ?? '', (json) =>
      json === undefined
        ? sendText(response, 410, VALUE_GONE)
        : sendText(response, 200, json, { 'content-type': 'application/json' }),
    );
  const file = files.get(url.pathname === '/' ? '/index.html' : url.pathname);
  if (!file) return sendText(response, files.size === 0 ? 503 : 404, files.size === 0 ? NOT_BUILT : 'File not found.');
  const cache = url.pathname.startsWith('/assets/') ? 'private, max-age=31536000, immutable' : 'no-store';
  response
    .writeHead(200, { ...SECURITY_HEADERS, 'content-type': file.type, 'cache-control': cache })
    .end(request.method === 'HEAD' ? undefined : file.body);
}

/** Sends a plain text response. */
export function sendText(
  response: ServerResponse,
  status: number,
  text: string,
  headers: Record<string, string> = {},
): void {
  response
    .writeHead(status, {
      ...SECURITY_HEADERS,
      'content-type': 'text/plain; charset=utf-8',
      'cache-control': 'no-store',
      ...headers,
    })
    .end(`${text}\n`);
}

const USED =
  'INSPECTOR_TOKEN: the token in this address is missing, invalid or already used. Each token opens the inspector once. "synod inspect" prints an address with a new token.';
const VALUE_GONE = describeError(
  new SynodError('VALUE_GONE', 'The app no longer has this value, or is paused. Raise its "limits" to record more.'),
);
const NOT_BUILT = 'INSPECTOR_NOT_BUILT: the page is not built. Run "npm --prefix inspector run build:page".';
