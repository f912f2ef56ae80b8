import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';

export interface LoopbackProxy {
  readonly url: string;
  close(): void;
}

/**
 * Starts a reverse proxy for the node at `upstream()`.
 * Like a load balancer, it answers 502 with an HTML page while the node is down.
 */
export async function startProxy(upstream: () => string | undefined): Promise<LoopbackProxy> {
  const agent = new Agent({ keepAlive: true });
  const server = createServer((incoming, outgoing) => {
    const fail = () => {
      incoming.resume();
      if (outgoing.headersSent) outgoing.destroy();
      else outgoing.writeHead(502, { 'content-type': 'text/html' }).end('<h1>502 Bad Gateway</h1>');
    };
    const node = upstream();
    if (node === undefined) return fail();
    const { method, headers, url: path } = incoming;
    const forwarded = request(node, { method, headers, path, agent }, (response) => {
      outgoing.writeHead(response.statusCode ?? 502, response.headers).flushHeaders();
      pipeline(response, outgoing, () => {});
    });
    outgoing.on('close', () => forwarded.destroy());
    incoming.pipe(forwarded.on('error', fail));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.close().closeAllConnections();
      agent.destroy();
    },
  };
}
