import { readOptions, type WebSocketTransportOptions } from '../../../../runtime/src/transport/options.ts';
import { SocketTransport } from '../../../../runtime/src/transport/socket-transport.ts';
import type { Endpoint } from './network.ts';

/** The WebSocket transport with simulated sockets. Only `ws`, HTTP and TLS are left out. */
export class SimulatedTransport extends SocketTransport {
  readonly url: string;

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
}
