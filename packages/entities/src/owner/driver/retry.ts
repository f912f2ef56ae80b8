import { backoffOf, isRetryable, pauseAfterFailure } from '@synod/statechart/internal/host';
import type { PromisePolicy } from '../../api/types.ts';
import type { RunRecord } from '../../row/state.ts';
import type { RowView } from '../context.ts';

// Applies the rules for retries with an entity's clock and log.

/** The rest of a stored pause. The clock that has set `retryAt` may have been ahead. */
export const restOfPause = (policy: PromisePolicy, run: RunRecord | undefined, now: number): number =>
  Math.min((run?.retryAt ?? 0) - now, run?.pauseMs ?? backoffOf(policy, Infinity));

export const mayRetry = (row: RowView, policy: PromisePolicy, error: unknown): Promise<boolean> =>
  isRetryable(policy, error, (cause) => row.host.context.system.failed(`The function retryIf of ${row.label}`, cause));

/** A `VirtualClock` gets no jitter, because its test must know how far to advance it. */
export function pauseAfter(row: RowView, policy: PromisePolicy, failures: number, error: unknown): Promise<number> {
  const { name, internals, warn } = row.host.context;
  const { clock, random } = internals.host;
  return pauseAfterFailure(policy, failures, error, {
    owner: `the entities "${name}"`,
    random: 'advance' in clock ? undefined : random,
    warn: (text, cause) => warn('ENTITY_INVALID', text, cause),
  });
}
