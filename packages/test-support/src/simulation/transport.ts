import type { TransportEvents } from '@synod/runtime';
import { GuardedTransport } from '../../../../runtime/src/transport/guarded-transport.ts';
import { readOptions, type WebSocketTransportOptions } from '../../../../runtime/src/transport/options.ts';
import type { Endpoint } from './network.ts';

/** The WebSocket transport with simulated sockets. Only `ws`, HTTP and TLS are left out. */
export class SimulatedTransport extends GuardedTransport {
  readonly url: string;
  /** Decides when and how often an envelope that has arrived is delivered. Default: once, at once. */
  route: ((deliver: () => void) => void) | undefined;

  constructor(endpoint: Endpoint, options: WebSocketTransportOptions) {
    super(readOptions(options), {
      dial: (_node, url) => endpoint.dial(url),
      async start(_node, accept) {
        endpoint.listener = accept;
      },
      close() {
        endpoint.listener = undefined;
      },
    });
    this.url = endpoint.url;
  }

  override start(node: string, events: TransportEvents): Promise<void> {
    return super.start(node, {
      ...events,
      receive: (envelope) => (this.route ? this.route(() => events.receive(envelope)) : events.receive(envelope)),
    });
  }
}
