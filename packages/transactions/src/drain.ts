import type { NodeContext } from './node.ts';
import type { TransactionInDoubt } from './types.ts';

/**
 * A shutdown waits this many times `prepareTimeoutMs` for locks.
 * Both protocols can decide without their coordinator in that time.
 */
const LOCK_WAITS = 3;

const MAX_NAMED = 20;

interface Draining {
  /** Whether the host has work that should finish soon. */
  isBusy(): boolean;
  /** Whether a resource holds locks, and may release them without an operator or a silent node. */
  holdsLocks(): boolean;
  inDoubt(): readonly Partial<TransactionInDoubt>[];
}

/** Waits for a closing host to finish its transactions, and logs those that it leaves. */
export async function drain(
  { scheduler, settings, runtime }: NodeContext,
  host: Draining,
  advice: string,
): Promise<void> {
  await scheduler.until(() => !host.isBusy(), settings.prepareTimeoutMs / 2);
  await scheduler.until(() => !host.holdsLocks(), (LOCK_WAITS - 0.5) * settings.prepareTimeoutMs);
  const left = host.inDoubt().filter(({ state }) => state !== 'orphaned');
  if (left.length === 0) return;
  const names = left.slice(0, MAX_NAMED).map(({ id, resource }) => `${id} (${resource ?? 'coordinator'})`);
  const more = left.length > MAX_NAMED ? ` and ${left.length - MAX_NAMED} more` : '';
  const text = `The shutdown leaves transactions open, which may keep their locks: ${names.join(', ')}${more}; ${advice}.`;
  runtime.warn('TRANSACTION_LEFT_OPEN', text);
}
