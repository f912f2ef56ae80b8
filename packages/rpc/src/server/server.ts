import { nodeOf, type TraceRecord } from '@synod/protocol';
import type { System } from '@synod/runtime';
import type { Observable } from 'rxjs';
import { spawnGateway } from '../links/gateway.ts';
import { TO_SERVER_SCHEMAS, type TracedMessage } from '../wire.ts';
import type { CalleeTable, CalleeTableOptions, ServerStats } from './exporter.ts';

/** The options of `serve` that work in both Node and browsers. */
export interface PortableServeOptions extends CalleeTableOptions {
  /** Accepts calls from all nodes that reach this system, as an actor with the name of the interface. */
  readonly system?: System;
}

/** A running server, which `serve` returns. */
export interface Server {
  /** The server's URL, if it has a `port`. */
  readonly url: string | undefined;
  /** The token that WebSocket clients must present. */
  readonly token: string | undefined;
  /** The server's name in the trace. */
  readonly node: string;
  /** Trace records of the server's callee machines, for the inspector. */
  readonly trace$: Observable<TraceRecord>;
  stats(): ServerStats;
  /** Refuses new calls, waits up to `drainMs` for those that run, and aborts the rest. */
  close(): Promise<void>;
}

/** Lets clients in the same thread find a server's exporter. */
export const calleeTablesByServer = new WeakMap<object, CalleeTable>();

type Listening = Pick<Server, 'url' | 'token'>;

/** Opens a server's transports. If one fails, the others are closed again. */
export async function openServer(
  exporter: CalleeTable,
  system: System | undefined,
  listen?: () => Promise<Listening>,
): Promise<Server> {
  try {
    if (system) await serveActors(exporter, system);
    const listening = await listen?.();
    const server: Server = {
      url: listening?.url,
      token: listening?.token,
      node: exporter.node,
      trace$: exporter.tracer.trace$,
      stats: () => exporter.stats,
      close: () => exporter.close(),
    };
    calleeTablesByServer.set(server, exporter);
    return server;
  } catch (error) {
    await exporter.close();
    throw error;
  }
}

async function serveActors(exporter: CalleeTable, system: System): Promise<void> {
  const gateway = await spawnGateway(system, exporter.name, TO_SERVER_SCHEMAS, (frame, link) => {
    if (frame.type === 'Hello') link.send(exporter.answer(frame));
    else exporter.endFor(frame.from, nodeOf(frame.from)).receive(frame as TracedMessage, link);
  });
  exporter.closers.add(gateway.stop);
  system.beforeShutdown(() => exporter.close());
  void system.closed.then(() => exporter.close());
}
