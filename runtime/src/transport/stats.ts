import type { DropReason } from '@synod/protocol/internal/trace';

/** Counters of a transport since its start. */
export interface TransportStats {
  /** Envelopes written to a connection. */
  readonly sent: number;
  /** Envelopes received and passed to the system. */
  readonly received: number;
  /** Losses reported through `drop`, by reason. */
  readonly dropped: Readonly<Partial<Record<DropReason, number>>>;
  /** Frames that carried envelopes. */
  readonly framesSent: number;
  readonly framesReceived: number;
  /** Connections currently established. */
  readonly connections: number;
  /** Connections established to a peer that had been connected before. */
  readonly reconnects: number;
  /** Connections that either side refused during the handshake. */
  readonly refused: number;
  /** Connections that this node refused or cut off, by code. It includes those that never became a WebSocket. */
  readonly refusals: Readonly<Record<string, number>>;
}

export type TransportCounters = {
  -readonly [K in keyof Omit<TransportStats, 'dropped' | 'refusals'>]: TransportStats[K];
} & {
  dropped: Partial<Record<DropReason, number>>;
  refusals: Record<string, number>;
};

export const createCounters = (): TransportCounters => ({
  sent: 0,
  received: 0,
  dropped: {},
  framesSent: 0,
  framesReceived: 0,
  connections: 0,
  reconnects: 0,
  refused: 0,
  refusals: {},
});

export function countRefusal({ refusals }: TransportCounters, code: string): void {
  refusals[code] = (refusals[code] ?? 0) + 1;
}
