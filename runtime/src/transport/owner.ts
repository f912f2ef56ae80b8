import type { Envelope } from '@synod/protocol';
import type { CellHost } from '../host.ts';
import type { TransportEvents } from './transport.ts';

/** What the sessions must know about their transport. */
export interface TransportFacts {
  /** The size of the largest envelope that it carries. */
  readonly maxBytes: number;
  /** Whether a node is no member, and has connected with a token, or can be reached only through a member. */
  isPage(node: string): boolean;
}

/** The system that starts a transport. */
export interface TransportOwner {
  readonly host: Pick<CellHost, 'storage' | 'warn' | 'crashed' | 'escalate'>;
  /** How often its storage has been opened. */
  readonly incarnation: number;
  /** Whether it has the option `rules`. */
  readonly hasRules: boolean;
  /** Whether its rules allow a message, which may be for an actor of another node. */
  allows(envelope: Envelope): boolean;
  /** Called by the transport as it starts. */
  learn(facts: TransportFacts): void;
}

export const OWNER: unique symbol = Symbol.for('synod.owner');

/** The events of a system. A transport that wraps another one passes the owner on by spreading them. */
export type OwnedEvents = TransportEvents & { readonly [OWNER]?: TransportOwner };
