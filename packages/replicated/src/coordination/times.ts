import type { Clock } from '@synod/runtime';
import type { JobRun, LeaseRecord } from './names.ts';
import type { CoordinationDeps } from './parts.ts';

// Time calculations for leases and runs. They are separate functions so that the simulation can inject a bug into each.

/**
 * Returns a lease's expiry time on the holder's clock. It counts from the request, and is shortened by the drift
 * bound. Called when the answer arrives.
 */
export const leaseEndOf = ({ leaseMs, clockDriftBound }: CoordinationDeps, requestedAt: number): number =>
  requestedAt + leaseMs / clockDriftBound;

/** For how long a contender must see no renewal before it replaces the holder of `lease`. */
export const leaseMsOf = (lease: LeaseRecord, ownMs: number): number => lease.leaseMs ?? ownMs;

/** Milliseconds since 1970. */
export const wallTimeOf = (clock: Clock): number => clock.wall?.() ?? Date.now();

/** The default of `togetherMs`. */
export const TOGETHER_MS = 10_000;

/** The lower bound for runs that serve a call made at `now`: they ended recently, and after this node's last run. */
export const earliestServingRun = (last: JobRun | undefined, now: number, togetherMs: number): JobRun => ({
  number: last?.number ?? 0,
  at: Math.max(last?.at ?? 0, now - togetherMs),
});
