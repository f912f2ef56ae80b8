import type { Address, Envelope, Message } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';
import * as v from 'valibot';
import type { Clock } from '../clock.ts';
import { randomSeed } from '../random.ts';
import type { Interruption } from './interruptions.ts';

/** How many messages may be on their way to one node. The send queue of a transport holds more by default. */
export const WINDOW = 4_096;

/** How many bytes may be unconfirmed, or wait in the mailbox of one actor, before the senders of that actor wait. */
export const CREDIT_BYTES = 8 * 1024 * 1024;

/** A session stops for all its actors while one of them has got this much more than its credit. */
export const OVERDRAFT_BYTES = 56 * 1024 * 1024;

/** The memory that a waiting message needs besides its contents, roughly. */
export const OVERHEAD_BYTES = 200;

/** What the runtime adds to each message of the charts. */
export const senderFacts = v.object({
  /** The incarnation of the node, as its cluster knows it. */
  life: v.pipe(v.string(), v.maxLength(256)),
  /** A random number for this start of the node. A test with a fixed seed repeats `life`. */
  run: v.number(),
  /** How long ago the receiver has lost the session that it resets, at least: by its start, or by ending it. */
  ageMs: v.optional(v.number()),
  /** Names the last end of a session that has left messages of the app unconfirmed. */
  loss: v.optional(v.number()),
  /** The `run` for which those messages were meant, if the sender has met one. */
  lossFor: v.optional(v.number()),
});

export type SenderFacts = v.InferOutput<typeof senderFacts>;

/** What both directions between this node and another one need of the system. */
export interface Link {
  readonly node: string;
  /** The other node's `system` address. */
  readonly peer: Address;
  readonly clock: Clock;
  /** Builds an envelope of the session itself. */
  wrap(message: Message, facts?: Pick<SenderFacts, 'ageMs' | 'loss' | 'lossFor'>): Envelope;
  transmit(envelope: Envelope): void;
  /** Reports a message that is given up. `detail` begins with an error code. */
  lose(reason: DropReason, envelope: Envelope, detail: string): void;
  /** Reports that a session has ended with a possible loss. */
  interrupted(reason: Interruption): void;
  /** Whether the other node is a page, for which no actor waits. */
  isPage(): boolean;
  /** The size of the largest message that the transport carries, with its envelope. */
  maxBytes(): number;
  /** The `run` of the other node that was heard last. */
  lastRun(): number | undefined;
}

/** Where the tickets or attempts of a link begin. All values have the same size on the wire, so runs repeat. */
export const randomOrigin = (): number => 2 ** 16 + (randomSeed() >>> 2);
