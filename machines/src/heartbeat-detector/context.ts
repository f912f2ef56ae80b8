import { type Address, assert, type HostInput, peerAddresses } from '@synod/protocol';

export interface DetectorContext {
  /** The monitored process. */
  readonly watched: Address;
  /** The detectors of the same process on other nodes. */
  readonly others: readonly Address[];
  /** The latest known incarnation number of the process; 0 before the first heartbeat. */
  readonly life: number;
  /** The incarnation (`life`) of the process that this detector last suspected. */
  readonly suspectedLife: number;
  /** Other detectors that suspect the process in the current `life`, sorted. */
  readonly sources: readonly Address[];
  /** Time of the last heartbeat on this node's clock. Null if the start of the silence is unknown. */
  readonly lastAt: number | null;
  /** How long the detector waits for a heartbeat, in milliseconds. Grows with each false suspicion. */
  readonly timeoutMs: number;
  /** Number of false suspicions. */
  readonly mistakes: number;
  /** Added to the timeout after each false suspicion, in milliseconds. */
  readonly incrementMs: number;
  /** Maximum timeout, in milliseconds. */
  readonly maxTimeoutMs: number;
  /** Number of detectors, including this one, that must suspect the process before it counts as failed. */
  readonly quorum: number;
}

export interface DetectorInput extends HostInput {
  readonly watched: Address;
  /** The names of the other nodes whose detectors watch the same process. Default none. */
  readonly peers?: readonly string[];
  /** Initial timeout in milliseconds. Must exceed the heartbeat interval. Default 2,000. */
  readonly timeoutMs?: number;
  /** Default 500. */
  readonly incrementMs?: number;
  /** Upper bound of the timeout: the algorithm assumes that delays are bounded. Default 60,000. */
  readonly maxTimeoutMs?: number;
  /** Default: a majority of this detector and the others. */
  readonly quorum?: number;
}

export function initialContext(input: DetectorInput): DetectorContext {
  const { watched, timeoutMs = 2_000, incrementMs = 500, maxTimeoutMs = 60_000 } = input;
  const others = peerAddresses(input.peers ?? [], input.self);
  const quorum = input.quorum ?? Math.floor((others.length + 1) / 2) + 1;
  assert(
    0 < timeoutMs && timeoutMs <= maxTimeoutMs && incrementMs > 0,
    '0 < timeoutMs ≤ maxTimeoutMs, incrementMs > 0',
  );
  assert(quorum >= 1 && quorum <= others.length + 1, 'quorum is from 1 to the number of detectors');
  return {
    watched,
    others,
    life: 0,
    suspectedLife: 0,
    sources: [],
    lastAt: null,
    timeoutMs,
    mistakes: 0,
    incrementMs,
    maxTimeoutMs,
    quorum,
  };
}
