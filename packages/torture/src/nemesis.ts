import { setTimeout } from 'node:timers/promises';
import type { HistoryRecord } from './history.ts';
import type { PlannedFault } from './plan.ts';
import type { FaultTarget } from './target.ts';

/** Interval between checks for a connected majority, in milliseconds. */
const WATCH_MS = 100;

interface NemesisOptions<TTarget> {
  readonly target: TTarget;
  readonly plan: readonly PlannedFault<TTarget>[];
  readonly signal: AbortSignal;
  /** Milliseconds since the start. */
  readonly now: () => number;
  /** Called when a fault begins. */
  readonly tell: (text: string) => void;
}

/**
 * Carries out a plan until it is over or the signal is aborted.
 * Returns the records of the faults; some may still be active.
 */
export async function runFaults<TTarget>({
  target,
  plan,
  signal,
  now,
  tell,
}: NemesisOptions<TTarget>): Promise<HistoryRecord[]> {
  const records: HistoryRecord[] = [];
  const faults = plan.map(async ({ kind, atMs, forMs, act }) => {
    await sleep(atMs - now(), signal);
    if (signal.aborted) return;
    const begun = { type: 'fault', kind, what: act.what, at: now() } as const;
    const at = records.push(begun) - 1;
    tell(act.end ? `${act.what}, for ${(forMs / 1_000).toFixed(1)} s` : act.what);
    await act.begin(target);
    if (act.end) await sleep(forMs, signal);
    if (signal.aborted) return;
    await act.end?.(target);
    records[at] = { ...begun, until: now() };
  });
  await Promise.all(faults);
  return records;
}

/** Records when a connected majority is up, until the signal is aborted. */
export async function watchMajority(
  target: FaultTarget,
  now: () => number,
  signal: AbortSignal,
): Promise<HistoryRecord[]> {
  const records: HistoryRecord[] = [];
  for (let before = true; !signal.aborted; await sleep(WATCH_MS, signal)) {
    const up = target.hasMajority;
    if (up !== before) records.push({ type: 'majority', at: now(), up });
    before = up;
  }
  return records;
}

/** Resolves after this time, or when the signal is aborted. */
export const sleep = (ms: number, signal: AbortSignal): Promise<void> =>
  setTimeout(Math.max(0, ms), undefined, { signal }).catch(() => {});
