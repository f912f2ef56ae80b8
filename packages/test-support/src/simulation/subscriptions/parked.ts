import type { RandomStream } from '@synod/protocol/internal/values';
import type { BillingFleet } from './fleet.ts';
import { BUG } from './machines.ts';
import { PERIOD_MS } from './releases.ts';

/** Plays an impatient operator, who discards receipts and resumes subscriptions while `version` still has its bug. */
export async function handleParked(fleet: BillingFleet, random: RandomStream, version: number): Promise<void> {
  const { world, oracle } = fleet;
  const ids = new Set(oracle.accounts.keys());
  if (random.chance(0.5)) {
    for (const id of random.shuffle([...ids]).slice(0, 3)) {
      const isAnswered = await fleet.attempt('subscription', (kind) => kind.get(id).resume({ discardResults: true }));
      // A discard without an answer may still remove a later receipt.
      if (isAnswered) world.count('resume with discardResults');
      else ids.delete(id);
    }
    await world.sleep(PERIOD_MS);
  }
  for (const id of ids)
    await fleet.attempt('subscription', async (kind) => {
      const snapshot = await kind.get(id).getSnapshot();
      if (!snapshot?.error?.includes(BUG)) return;
      oracle.receiptArrived(snapshot.context.invoice, version);
      if (random.chance(0.3)) await kind.get(id).resume();
    });
}
