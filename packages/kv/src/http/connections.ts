import { readFileSync } from 'node:fs';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { endsOf } from '@synod/runtime/internal/wire/node';
import { headersTooLarge, httpRequestInvalid, problemOf, requestTimeout } from './problem.ts';

export interface ConnectionLimits {
  readonly maxConnections: number;
  /** Milliseconds until a connection is closed if its client reads nothing of the response. */
  readonly stalledMs: number;
}

/** How long a refused client may take to read the reason, in milliseconds. */
const LINGER_MS = 1_000;

/** File descriptors that are left for peers, storage and the rest of the process. */
const RESERVED_FILES = 128;

/** Caps `wanted` at the number of connections that the process's file descriptor limit allows. */
export function capConnectionsByFileLimit(wanted: number): number {
  const files = openFilesLimit();
  return Math.min(wanted, files - Math.min(RESERVED_FILES, Math.floor(files / 2)));
}

/** Only Linux exposes the limit. Elsewhere, Node raises the limit as far as the system allows. */
function openFilesLimit(): number {
  try {
    const limits = readFileSync('/proc/self/limits', 'utf8');
    return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/** Returns `response` if it is still being sent. */
const underWay = (response?: ServerResponse): ServerResponse | undefined =>
  response?.writableFinished ? undefined : response;

/** Closes connections that are idle or send invalid HTTP. At the connection limit, closes the longest idle ones. */
export function limitConnections(server: Server, { maxConnections, stalledMs }: ConnectionLimits): void {
  /** Each connection with the response to its last request. Those whose last request began longest ago come first. */
  const connections = new Map<Socket, ServerResponse | undefined>();
  const byEnds = new Map<string, Socket>();
  const track = (socket: Socket) => {
    connections.set(socket, undefined);
    socket.once('close', () => connections.delete(socket));
  };

  server.on('connection', (socket: Socket) => {
    if (connections.size >= maxConnections) {
      const [silent = socket] = [...connections].find(([, response]) => !underWay(response)?.req.complete) ?? [];
      connections.delete(silent);
      silent.destroy();
    }
    if (socket.destroyed) return;
    const ends = endsOf(socket);
    byEnds.set(ends, socket);
    track(socket);
    socket.once('close', () => byEnds.get(ends) === socket && byEnds.delete(ends));
  });

  // Requests refer to the TLS socket, so it replaces the underlying TCP socket.
  server.on('secureConnection', (socket: Socket) => {
    if (connections.delete(byEnds.get(endsOf(socket)) as Socket)) track(socket);
  });

  server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
    connections.delete(socket);
    connections.set(socket, response);
  });

  server.setTimeout(stalledMs, (socket: Socket) => {
    // While the node works on a request, its connection may be idle.
    if (underWay(connections.get(socket))?.headersSent !== false) socket.destroy();
  });

  server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => {
    const isBegun = socket.bytesRead === 0 || underWay(connections.get(socket))?.headersSent;
    if (/^(ECONNRESET|ERR_SSL_|ERR_TLS_)/.test(error.code ?? '') || isBegun) socket.destroy();
    else if (socket.writable) refuse(error, socket);
  });
}

/** Responds to data that is not a valid HTTP request, or not a complete one in time. */
function refuse(error: NodeJS.ErrnoException, socket: Socket): void {
  const problem = problemOf(reasonOf(error));
  const body = JSON.stringify(problem);
  socket.end(
    `HTTP/1.1 ${problem.status} ${problem.title}\r\nContent-Type: application/problem+json\r\n` +
      `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
  );
  // A request that was answered with a timeout must not run if the rest of it arrives now.
  if (problem.status === 408) socket.destroySoon();
  // Closing at once with data in flight would reset the connection before the client reads the error.
  else setTimeout(() => socket.destroy(), LINGER_MS).unref();
}

function reasonOf({ code, message }: NodeJS.ErrnoException) {
  if (code === 'HPE_HEADER_OVERFLOW') return headersTooLarge();
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT') return requestTimeout();
  return httpRequestInvalid(`it is not HTTP (${message.replace(/^Parse Error: /, '')})`);
}
