import type { ConnectionOptions } from 'node:tls';
import { MessagePort, Worker } from 'node:worker_threads';
import { WS_CLOSE_OPTIONS, WsSocket } from '@synod/runtime/internal/wire/node';
import { checkOptions } from '@synod/statechart/internal';
import { WebSocket } from 'ws';
import type { Interface, Procedures } from '../interface.ts';
import { offerLocalLink } from '../links/local.ts';
import type { Thread } from '../links/thread.ts';
import { CONNECT_OPTIONS } from '../option-names.ts';
import { FRAME_OVERHEAD, MAX_RPC_VALUE_BYTES } from '../wire.ts';
import { type Client, dialerFor, openClient, type PortableConnectOptions, type PortableTarget } from './client.ts';
import { dialThread } from './dial-thread.ts';

/** The options of `connect`. */
export interface ConnectOptions extends PortableConnectOptions {
  /** Whether calls bypass the socket if the URL leads to this process. Default true. */
  readonly local?: boolean;
  /** For `wss://`, as for `node:tls`. */
  readonly tls?: ConnectionOptions;
}

/** The server that `connect` connects to. */
export type ConnectTarget = PortableTarget | Thread;

/**
 * Connects to the server of an interface. A client that connects by URL reconnects automatically.
 * @throws SynodError `SERVER_UNREACHABLE`, `TOKEN_REFUSED`, `INTERFACE_UNKNOWN`, `URL_INVALID`, `OPTION_INVALID` and
 * the like.
 */
export async function connect<P extends Procedures>(
  declared: Interface<P>,
  target: ConnectTarget,
  options: ConnectOptions = {},
): Promise<Client<P>> {
  checkOptions('connect', options, `${CONNECT_OPTIONS} local tls`);
  if (target instanceof Worker || target instanceof MessagePort)
    return openClient(declared, dialThread(target), options);
  const { token, tls, local = true } = options;
  const maxPayload = MAX_RPC_VALUE_BYTES + FRAME_OVERHEAD;
  const settings = { ...(tls as object), ...WS_CLOSE_OPTIONS, maxPayload, perMessageDeflate: false };
  const open = (url: string) => new WsSocket(new WebSocket(url, settings), maxPayload);
  return openClient(
    declared,
    dialerFor(target, token, local ? { open, offerLocal: offerLocalLink } : { open }),
    options,
  );
}
