import type { Clock } from '@synod/runtime';
import type { JobRun } from './names.ts';
import type { CoordinationDeps } from './parts.ts';

// Time calculations for leases and runs. They are separate functions so that the simulation can inject a bug into each.

/**
 * Returns a lease's expiry time on the holder's clock. It counts from the request, and is shortened by the drift
 * bound. Called when the answer arrives.
 */
export const leaseEndOf = ({ leaseMs, clockDriftBound }: CoordinationDeps, requestedAt: number): number =>
  requestedAt + leaseMs / clockDriftBound;

/**
 * A new id for an attempt to acquire a name.
 * It includes the length of the lease, because commands of older nodes have no field for that.
 */
export const newHolderId = (leaseMs: number): string => `${crypto.randomUUID()} ${leaseMs}`;

/**
 * For how long a contender must see no renewal before it replaces `holder`.
 * Falls back to `ownMs` for older nodes, which do not send their lease duration.
 */
export function leaseMsOf(holder: string, ownMs: number): number {
  const announcedMs = Number(holder.split(' ')[1]);
  return announcedMs > 0 ? announcedMs : ownMs;
}

/** Milliseconds since 1970. */
export const wallTimeOf = (clock: Clock): number => clock.wall?.() ?? Date.now();

/** The default of `togetherMs`. */
export const TOGETHER_MS = 10_000;

/** The lower bound for runs that serve a call made at `now`: they ended recently, and after this node's last run. */
export const earliestServingRun = (last: JobRun | undefined, now: number, togetherMs: number): JobRun => ({
  number: last?.number ?? 0,
  at: Math.max(last?.at ?? 0, now - togetherMs),
});
