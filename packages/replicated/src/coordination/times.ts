import type { Clock } from '@synod/runtime';
import type { Run } from './names.ts';
import type { Parts } from './parts.ts';

// The times on which nodes rely. The simulation replaces each of these functions with a mistake.

/** When a lease ends for its holder: counted from the request, and shortened by the drift of clocks. Called when the answer has arrived. */
export const endOf = ({ leaseMs, clockDriftBound }: Parts, requestedAt: number): number =>
  requestedAt + leaseMs / clockDriftBound;

/** A new id for an attempt to acquire a name. It includes the length of the lease, because commands of older nodes have no field for that. */
export const newHolder = (leaseMs: number): string => `${crypto.randomUUID()} ${leaseMs}`;

/** For how long a contender must see no renewal before it replaces `holder`. Older nodes do not tell their lease; then `ownMs` counts. */
export function leaseMsOf(holder: string, ownMs: number): number {
  const told = Number(holder.split(' ')[1]);
  return told > 0 ? told : ownMs;
}

/** Milliseconds since 1970. */
export const wallTimeOf = (clock: Clock): number => clock.wall?.() ?? Date.now();

/** The runs that answer a call at the time `now`: those that recently ended, after the last one in which this node has taken part. */
export const sinceOf = (last: Run | undefined, now: number, togetherMs: number): Run => ({
  number: last?.number ?? 0,
  at: Math.max(last?.at ?? 0, now - togetherMs),
});
