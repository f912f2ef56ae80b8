import { createWebSocketTransport, type Transport, type Trust } from '@synod/runtime';
import type { NodeSetup } from '../launcher/messages.ts';
import type { PeerAddresses } from './addresses.ts';

/** Reconnecting is cheap on one machine, and a restarted node should hear from the leader soon. */
const backoff = { maxMs: 500 };

export type NodeTransport = Transport & { rotate?(trust: Trust): void };

/** Creates the transport: NATS, which has its own authentication, or WebSockets. */
export async function createNodeTransport(
  { cluster, host, transportPort: port, nats }: NodeSetup,
  trust: Trust | undefined,
  addresses: PeerAddresses,
): Promise<NodeTransport> {
  // All nodes run on this computer, so those without credentials stay on loopback.
  const listen = trust ? { host, port } : { port };
  // Members come and go, so each address is looked up when it is needed.
  if (nats === undefined) return createWebSocketTransport({ cluster, listen, trust, peers: addresses.of, backoff });
  const { createNatsTransport, natsOptions } = await import('@synod/nats');
  return createNatsTransport({ cluster, backoff, ...natsOptions(nats) });
}
