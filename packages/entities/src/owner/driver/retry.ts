import type { PromisePolicy } from '../../api/types.ts';
import type { RunRecord } from '../../row/state.ts';
import type { RowView } from '../context.ts';

// Whether and when a promise is called again after a failure.

/** The default of `backoffMs`, and how often it doubles. */
const BACKOFF_MS = 1_000;
const MAX_DOUBLINGS = 6;

/** The longest pause that an error may name: 31 days. It keeps a time of day from passing as a duration. */
const MAX_NAMED_MS = 31 * 86_400_000;

const backoffOf = ({ backoffMs = BACKOFF_MS }: PromisePolicy, failures: number): number =>
  backoffMs * 2 ** Math.min(failures - 1, MAX_DOUBLINGS);

/** The rest of a stored pause. The clock that has set `retryAt` may have been ahead. */
export const restOfPause = (policy: PromisePolicy, run: RunRecord | undefined, now: number): number =>
  Math.min((run?.retryAt ?? 0) - now, run?.pauseMs ?? backoffOf(policy, Infinity));

export async function mayRetry(row: RowView, { retryIf }: PromisePolicy, error: unknown): Promise<boolean> {
  try {
    return !retryIf || (await retryIf(error));
  } catch (cause) {
    row.host.context.system.failed(`The function retryIf of ${row.label}`, cause);
    return false;
  }
}

/**
 * The pause after a failure, in milliseconds. Its random part keeps calls that have failed together apart.
 * A `VirtualClock` gets none, because its test must know how far to advance it.
 */
export async function pauseAfter(row: RowView, policy: PromisePolicy, failures: number, error: unknown) {
  const backoffMs = backoffOf(policy, failures);
  const leastMs = (await namedPause(row, policy, error)) ?? backoffMs;
  const { clock, random } = row.host.context.internals.host;
  return Math.ceil('advance' in clock ? leastMs : leastMs + (random() * backoffMs) / 2);
}

async function namedPause({ host: { context } }: RowView, { retryAfterMs }: PromisePolicy, error: unknown) {
  const report = (what: string, cause?: unknown) => {
    const text = `The function retryAfterMs of the entities "${context.name}" ${what}, so backoffMs applies; return undefined, or milliseconds up to 31 days.`;
    return void context.warn('ENTITY_INVALID', text, cause);
  };
  try {
    const ms: unknown = await retryAfterMs?.(error);
    if (ms === undefined) return undefined;
    // A date in `Retry-After` may have passed.
    if (typeof ms === 'number' && ms <= MAX_NAMED_MS) return Math.max(0, ms);
    return report(`has returned ${typeof ms === 'number' || ms === null ? ms : `a value of the type ${typeof ms}`}`);
  } catch (cause) {
    return report('has thrown', cause);
  }
}
