import type { MessagePort, Worker } from 'node:worker_threads';
import type { RpcHello } from '../wire.ts';
import type { RingBufferPair } from './shared-memory.ts';

/** A handle on another thread: a worker, `parentPort`, or a port of a `MessageChannel`. */
export type Thread = Worker | MessagePort;

/**
 * The connection request that a client posts to the thread of its server.
 * The answer comes through `port`, which closes when either thread ends.
 */
export interface ThreadConnectRequest {
  readonly synodRpc: RpcHello;
  readonly port: MessagePort;
  readonly rings: RingBufferPair;
  readonly forBytes: MessagePort;
}
