import type { IncomingMessage, ServerResponse } from 'node:http';

export interface HttpAnswer {
  readonly status: number;
  /** Alternating header names and values. */
  readonly headers: readonly string[];
  readonly body?: string;
}

/**
 * Headers of every response. They stop browsers from running it as a page or script, or embedding it in another site.
 */
export const SECURITY_HEADERS = new Map([
  ['cross-origin-resource-policy', 'same-origin'],
  ['cross-origin-opener-policy', 'same-origin'],
  ['origin-agent-cluster', '?1'],
  ['referrer-policy', 'no-referrer'],
  ['x-content-type-options', 'nosniff'],
  ['x-dns-prefetch-control', 'off'],
  ['x-download-options', 'noopen'],
  ['x-frame-options', 'SAMEORIGIN'],
  ['x-permitted-cross-domain-policies', 'none'],
  ['x-xss-protection', '0'],
]);

/** For responses that must not be cached. */
export const NO_STORE = { 'cache-control': 'no-store' } as const;

const SECURITY = [...SECURITY_HEADERS].flat();

/** How long a client may keep sending a request after the response, in milliseconds. */
const REST_MS = 500;

export function sendHttpAnswer(response: ServerResponse, { status, headers, body }: HttpAnswer): void {
  const length = body === undefined ? [] : ['content-length', `${Buffer.byteLength(body)}`];
  response.writeHead(status, [...headers, ...length, ...SECURITY]);
  response.end(body);
  if (!response.req.complete) skipRest(response.req);
}

/** Closing at once with data in flight would reset the connection before the client reads the response. */
function skipRest(request: IncomingMessage): void {
  const patience = setTimeout(() => request.socket.destroySoon(), REST_MS);
  request.once('close', () => clearTimeout(patience)).resume();
}
