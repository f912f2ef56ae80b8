import type { Address, HostInput } from '@synod/protocol';

// The events between an app and a member, shared by all mutual exclusion algorithms.

export interface MutexInput extends HostInput {
  /** The names of all other nodes. */
  readonly peers: readonly string[];
}

/** The app's requests: to acquire the resource, and to release it. */
export interface MutexRequest {
  readonly type: 'mutex.request' | 'mutex.release';
  readonly at: number;
}

/** The app's notification that a member has crashed permanently. */
export interface MemberDown {
  readonly type: 'mutex.down';
  readonly peer: Address;
  readonly at: number;
}

/** Emitted when the member has acquired the resource. It keeps it until the embedder sends `mutex.release`. */
export interface Granted {
  readonly type: 'granted';
}
