import { createWebSocketTransport, type Transport, type Trust } from '@synod/runtime';
import type { NodeConfig } from '../launcher/messages.ts';
import type { Addresses } from './addresses.ts';

/** On one machine, attempts cost little, and a restarted node is to hear from the leader soon. */
const backoff = { maxMs: 500 };

export type NodeTransport = Transport & { rotate?(trust: Trust): void };

/** How a node reaches the others: through a NATS server, which has keys of its own, or by WebSockets. */
export async function transportOf(
  { cluster, host, transportPort: port, nats }: NodeConfig,
  trust: Trust | undefined,
  addresses: Addresses,
): Promise<NodeTransport> {
  // Members come and go, so each address is looked up when it is needed.
  if (nats === undefined)
    return createWebSocketTransport({ cluster, listen: { host, port }, trust, peers: addresses.of, backoff });
  const { createNatsTransport, natsOptions } = await import('@synod/nats');
  return createNatsTransport({ cluster, backoff, ...natsOptions(nats) });
}
