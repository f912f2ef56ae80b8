import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

export interface Exchange {
  readonly authorization: string | undefined;
  readonly kind: 'read' | 'write' | 'stream';
  /** The status line and the headers of the answer. */
  head: string;
  body: string;
  isOpen: boolean;
  isHeld: boolean;
}

/** Relays HTTP to `target` until the test ends, and records each answer. A broken connection breaks its other half. */
export async function startTap(target: string) {
  const tap = {
    target,
    authority: '',
    exchanges: [] as Exchange[],
    /** While this is set, the answer to a successful write stays on its way until `cut`. */
    holdsAnswers: false,
    cut() {
      tap.holdsAnswers = false;
      server.closeAllConnections();
    },
  };
  const server = createServer((incoming, outgoing) => {
    const { method, url: path, headers } = incoming;
    const kind = headers.accept === 'text/event-stream' ? 'stream' : method === 'GET' ? 'read' : 'write';
    const { authorization } = headers;
    const exchange: Exchange = { authorization, kind, head: '', body: '', isOpen: true, isHeld: false };
    tap.exchanges.push(exchange);
    const relayed = request(tap.target, { method, path, headers, agent: false }, (answer) => {
      const { statusCode = 0, statusMessage, rawHeaders } = answer;
      exchange.head = [statusCode, statusMessage, ...rawHeaders].join(' ');
      exchange.isHeld = tap.holdsAnswers && kind === 'write' && statusCode === 200;
      answer.on('error', () => outgoing.destroy());
      answer.on('data', (bytes: Buffer) => (exchange.body += bytes.toString('latin1')));
      if (!exchange.isHeld) answer.pipe(outgoing.writeHead(statusCode, rawHeaders));
    });
    incoming.pipe(relayed).on('error', () => outgoing.destroy());
    outgoing.on('close', () => {
      exchange.isOpen = false;
      relayed.destroy();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  tap.authority = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return tap;
}

export type Tap = Awaited<ReturnType<typeof startTap>>;
