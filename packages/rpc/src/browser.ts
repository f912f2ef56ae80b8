// The entry point of this package in browsers: no listener, and no threads.

import { checkNodeOptions } from '@synod/protocol/internal/host';
import { PageSocket, systemClock } from '@synod/runtime/internal/wire';
import { checkOptions } from '@synod/statechart/internal';
import {
  type Client,
  dialerFor,
  openClient,
  type PortableConnectOptions,
  type PortableTarget,
} from './client/client.ts';
import type { Implementation, Interface, Procedures } from './interface.ts';
import { CONNECT_OPTIONS, SERVE_OPTIONS } from './option-names.ts';
import { CalleeTable } from './server/exporter.ts';
import { openServer, type PortableServeOptions, type Server } from './server/server.ts';

export * from './portable.ts';
export type {
  PortableConnectOptions as ConnectOptions,
  PortableServeOptions as ServeOptions,
  PortableTarget as ConnectTarget,
};

/** Serves an interface to clients in this page and, with the option `system`, on other nodes. */
export const serve = async <P extends Procedures>(
  declared: Interface<P>,
  implementation: NoInfer<Implementation<P>>,
  options: PortableServeOptions = {},
): Promise<Server> => {
  checkNodeOptions('serve', options, SERVE_OPTIONS);
  return openServer(new CalleeTable(declared, implementation, options), options.system);
};

/** Connects to the server of an interface, and returns a client. */
export async function connect<P extends Procedures>(
  declared: Interface<P>,
  target: PortableTarget,
  options: PortableConnectOptions = {},
): Promise<Client<P>> {
  checkOptions('connect', options, CONNECT_OPTIONS);
  const open = (url: string) => new PageSocket(url, systemClock, WebSocket);
  return openClient(declared, dialerFor(target, options.token, { open }), options);
}
