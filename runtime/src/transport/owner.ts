import type { Envelope } from '@synod/protocol';
import type { CellHost } from '../host.ts';
import type { TransportEvents } from './transport.ts';

/** The system that starts a transport. */
export interface TransportOwner {
  readonly host: Pick<CellHost, 'storage' | 'warn' | 'crashed' | 'escalate'>;
  /** How often its storage has been opened. */
  readonly incarnation: number;
  /** Whether it has the option `rules`. */
  readonly hasRules: boolean;
  /** Whether its rules allow a message, which may be for an actor of another node. */
  allows(envelope: Envelope): boolean;
}

export const OWNER: unique symbol = Symbol.for('synod.owner');

/** The events of a system. A transport that wraps another one passes the owner on by spreading them. */
export type OwnedEvents = TransportEvents & { readonly [OWNER]?: TransportOwner };
