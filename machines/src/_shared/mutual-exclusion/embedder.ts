import type { Address, HostInput } from '@synod/protocol';

// What an app and a member say to each other, whatever the algorithm.

export interface MutexInput extends HostInput {
  /** The names of all other nodes. */
  readonly peers: readonly string[];
}

/** The embedder's requests: to acquire the resource, and to release it. */
export interface MutexRequest {
  readonly type: 'mutex.request' | 'mutex.release';
  readonly at: number;
}

/** The embedder's news that a member is down for good. */
export interface Down {
  readonly type: 'mutex.down';
  readonly peer: Address;
  readonly at: number;
}

/** Emitted when the member has acquired the resource. It keeps it until the embedder sends `mutex.release`. */
export interface Granted {
  readonly type: 'granted';
}
