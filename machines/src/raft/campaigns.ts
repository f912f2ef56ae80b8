import type { RaftSettings } from './settings.ts';

/** An election in which this server stood. */
export interface Campaign {
  readonly term: number;
  readonly begunAt: number;
  /** The longest time that a reply took while there was no leader. */
  readonly roundTripMs: number;
}

/** The age at which a measured round trip no longer counts. */
const MAX_AGE_MS = 15_000;

/**
 * A longer round trip counts as this or as the longest election timeout,
 * because a pause or an outage has probably caused it.
 */
const MAX_ROUND_TRIP_MS = 1_000;

/**
 * The range of timeouts during an election. An election with confirmed votes takes two round trips, and the range must
 * be wider than a round trip to resolve split votes.
 */
export function timeoutsAfter(campaigns: readonly Campaign[], settings: RaftSettings, at: number) {
  const [shortest, longest] = settings.electionTimeoutMs;
  const recent = campaigns.filter(({ begunAt }) => Math.abs(at - begunAt) < MAX_AGE_MS + 5 * longest);
  const measured = Math.max(0, ...recent.map(({ roundTripMs }) => roundTripMs));
  const ms = Math.min(measured, Math.max(MAX_ROUND_TRIP_MS, longest));
  return [Math.max(shortest, 2.5 * ms), Math.max(longest, 5 * ms)] as const;
}
