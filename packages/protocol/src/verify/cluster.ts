import type { Address } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { Property } from '../define/property.ts';

/** An actor in a configuration. Members on the same node crash together. */
export interface Member {
  readonly address: Address;
  /** A role of the specification. */
  readonly role: string;
  /** The machine's input; the runtime adds `self`, `seed` and, after a crash, `recovered`. */
  readonly input?: object;
  /** The input once the disk of its node was replaced with an empty one. Default: `input`. */
  readonly inputOnNewDisk?: object;
  /**
   * Input overrides that the simulator applies in turn, one per restart. They model an operator who changes settings.
   */
  readonly changesOnRestart?: readonly object[];
  /** Excludes the node from crashes, pauses and partitions. Used mostly for clients. */
  readonly stable?: boolean;
}

/** An input that a member receives from outside the protocol, such as a client's command. */
export interface ExternalRequest {
  readonly to: Address;
  /** The event that the member receives. The runtime adds `from` and `at`. */
  readonly event: EventObject;
  readonly from?: Address;
  /** How often the request may occur: once (default), or any number of times. */
  readonly times?: 'once' | 'always';
}

/** The members of a configuration and the properties to check. */
export interface ClusterConfiguration {
  readonly members: readonly Member[];
  readonly properties: readonly Property[];
  /** The names of the findings that fail no check, as its report prints them, such as `time`. */
  readonly accept?: readonly string[];
}
