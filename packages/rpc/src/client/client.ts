import { SynodError, type TraceRecord } from '@synod/protocol';
import type { Observable } from 'rxjs';
import { SERVER_CLOSED } from '../errors.ts';
import type { Interface, Procedures, Stubs } from '../interface.ts';
import { directLinks, type TransportKind } from '../links/link.ts';
import type { MarshallingStats } from '../marshaller.ts';
import type { CalleeTable } from '../server/exporter.ts';
import { calleeTablesByServer, type Server } from '../server/server.ts';
import { type Dialer, expectWelcome } from './dial.ts';
import { dialActor, type NodeTarget } from './dial-actor.ts';
import { dialSocket, type SocketPlatform, type TokenSource } from './dial-socket.ts';
import { CallerPool, type CallerPoolOptions } from './importer.ts';
import { stubOf } from './stubs.ts';

/** The options of `connect` that work in both Node and browsers. */
export interface PortableConnectOptions extends CallerPoolOptions {
  /** The token of a server that is reached by its URL. A function is asked again for each connection. */
  readonly token?: TokenSource;
}

/** A connection to a server. `call` has a typed function for each procedure. */
export interface Client<P extends Procedures = Procedures> {
  /** A function for each procedure. */
  readonly call: Stubs<P>;
  /** The transport in use. */
  readonly via: TransportKind;
  /** The client's name in the trace. */
  readonly node: string;
  /** Trace records of the client's caller machines, for the inspector. */
  readonly trace$: Observable<TraceRecord>;
  stats(): MarshallingStats;
  /** Cancels the outstanding calls, and ends the connection. */
  close(): Promise<void>;
}

/** A URL, a server of this thread, or a node. */
export type PortableTarget = string | Server | NodeTarget;

const CLOSED = { code: 'CLIENT_CLOSED', message: 'The client was closed; connect again.' };

const dialDirect =
  (exporter: CalleeTable): Dialer =>
  async ({ hello, end, lost }) => {
    const welcome = expectWelcome(exporter.answer(hello));
    const [link] = directLinks(end, exporter.endFor());
    const closer = () => lost(SERVER_CLOSED);
    exporter.closers.add(closer);
    return { link, welcome, close: () => exporter.closers.delete(closer) && link.close() };
  };

/** @throws SynodError `URL_INVALID`, `TARGET_INVALID`. */
export function dialerFor(target: PortableTarget, token: TokenSource, sockets: SocketPlatform): Dialer {
  if (typeof target === 'string') return dialSocket(target, token, sockets);
  const exporter = calleeTablesByServer.get(target);
  if (exporter) return dialDirect(exporter);
  if ((target as NodeTarget | undefined)?.system) return dialActor(target as NodeTarget);
  const text = 'Cannot connect to this; pass a URL as a string, a server, { system, node }, or in Node a worker.';
  throw new SynodError('TARGET_INVALID', text);
}

export async function openClient<P extends Procedures>(
  { name, procedures }: Interface<P>,
  dial: Dialer,
  options: CallerPoolOptions,
): Promise<Client<P>> {
  const importer = new CallerPool(name, dial, options);
  await importer.connection.open();
  const stubs = Object.entries(procedures).map(([key, procedure]) => [key, stubOf(importer, key, procedure)]);
  return {
    call: Object.fromEntries(stubs),
    get via() {
      return importer.connection.via;
    },
    node: importer.node,
    trace$: importer.tracer.trace$,
    stats: () => importer.marshaller.stats,
    close: () => importer.close(CLOSED),
  };
}
