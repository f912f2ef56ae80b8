import { checkNodeOptions } from '@synod/protocol/internal/host';
import type { Transport } from '@synod/runtime';
import type { TransportStats } from '@synod/runtime/internal';
import { type ConnectOptions, RelayTransport, SOCKET_OPTIONS, WITHIN_SOCKET } from '@synod/runtime/internal/wire';
import { type NatsOptions, serverUrlsOf } from '../options.ts';
import { NatsSocketProvider } from './line.ts';

/** Options of `createNatsTransport`. Limits and timeouts are the same as for `createWebSocketTransport`. */
export interface NatsTransportOptions
  extends NatsOptions,
    Omit<ConnectOptions, 'peers' | 'path' | 'token' | 'highWaterBytes'> {}

/** A transport through a NATS server. Nodes reach each other by name; they need no address and no open port. */
export interface NatsTransport extends Transport {
  /** Returns the counters since the start. */
  stats(): TransportStats;
}

const OPTIONS = `${SOCKET_OPTIONS} idleMs maxPeers servers token user password nkey creds key cert ca` as const;

/**
 * Creates a transport through a NATS server. Its start fails with `NATS_OPTIONS`, `NATS_UNREACHABLE`, `NATS_TLS`,
 * `NATS_REFUSED`, `NATS_PERMISSION` or `NODE_TAKEN`. After the start, it reconnects to the server for as long as it
 * takes. Messages arrive at most once, and in the order that `Transport` describes. The server cuts off a node for
 * which more than its `max_pending` waits; the node then reconnects.
 * @throws SynodError `CLUSTER_INVALID` or `NATS_OPTIONS`.
 */
export const createNatsTransport = (options: NatsTransportOptions): NatsTransport => {
  checkNodeOptions('createNatsTransport', options, OPTIONS, { within: WITHIN_SOCKET });
  serverUrlsOf(options);
  // Keep the NATS server's token out of the transport settings, or it would be sent to other nodes.
  const { token: _, ...limits } = options;
  return new RelayTransport(limits, (settings, events) => new NatsSocketProvider(options, settings, events));
};
