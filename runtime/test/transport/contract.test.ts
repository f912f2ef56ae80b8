/** @module-tag slow */

import { type StartTransport, startTransport, testTransportContract } from '@synod/test-support/transport/contract';
import { describe } from 'vitest';
import { WebSocket as NodeWebSocket } from 'ws';
import { createBroadcastTransport } from '../../src/transport/broadcast.ts';
import { createMemoryNetwork } from '../../src/transport/memory.ts';
import { PageTransport } from '../../src/transport/page.ts';
import { createWebSocketTransport } from '../../src/transport/websocket.ts';

const BACKOFF = { minMs: 5, maxMs: 50 };
/** The class in `ws` has the browser's API. Node has its own since version 22. */
const WebSocketClass = (globalThis.WebSocket ?? NodeWebSocket) as typeof WebSocket;
let networks = 0;

/**
 * For each transport, creates a network and returns the function that starts its nodes. The nodes are n1, n2 and so
 * on, and all know n1.
 */
const NETWORKS: Readonly<Record<string, () => StartTransport>> = {
  'in memory': () => {
    const network = createMemoryNetwork({ serialise: true });
    return (name) => startTransport(name, network.transport());
  },
  'over WebSockets': () => {
    const urls: Record<string, string> = {};
    return async (name) => {
      const options = { cluster: 'test', backoff: BACKOFF, forgetMs: 300, peers: (node: string) => urls[node] };
      const transport = createWebSocketTransport(options);
      const node = await startTransport(name, transport);
      urls[name] = transport.url;
      return node;
    };
  },
  "over a browser's WebSockets": () => {
    let port = 0;
    const options = { cluster: 'test', backoff: BACKOFF, forgetMs: 300, heartbeatMs: 200 };
    return async (name) => {
      if (name !== 'n1') {
        const peers = { n1: `ws://127.0.0.1:${port}` };
        return startTransport(name, new PageTransport({ ...options, peers }, WebSocketClass));
      }
      const transport = createWebSocketTransport({ ...options, listen: { port } });
      const node = await startTransport(name, transport);
      port = transport.port;
      return node;
    };
  },
  'between tabs': () => {
    const cluster = `contract-${process.pid}-${++networks}`;
    return (name) =>
      startTransport(name, createBroadcastTransport({ cluster, backoff: BACKOFF, forgetMs: 300, heartbeatMs: 200 }));
  },
};

describe.each(Object.entries(NETWORKS))('a transport %s', (_, network) => testTransportContract(network));
