import type { System } from '@synod/runtime';
import { drain } from '../drain.ts';
import type { Transactions } from '../types.ts';
import type { HostContext } from './context.ts';
import type { Part } from './part.ts';
import { Participant } from './participant.ts';
import type { Parts } from './parts.ts';
import type { Runs } from './runs.ts';

/** Whether a part may hold locks or owe a decision, and does not wait for a silent node. */
const isFinishing = ({ row, isUncertain, isBlocked }: Part): boolean =>
  (row.operation !== undefined || isUncertain) && !isBlocked;

/** A shutdown aborts the transactions that still collect votes, and waits for the others. */
export function stopWith(
  system: System,
  host: HostContext,
  parts: Parts,
  runs: Runs,
  inDoubt: Transactions['inDoubt'],
): void {
  const { node, scheduler, journal, endpoint } = host;
  const finishing = () => (journal.failure ? [] : [...parts.open.values()].filter(isFinishing));
  const isBusy = () => !journal.failure && (runs.size > 0 || parts.forgetting.size > 0 || finishing().length > 0);
  const holdsLocks = () => finishing().some(({ operation }) => !operation?.needsOperator);
  scheduler.signal.addEventListener('abort', () => runs.stop());
  system.beforeShutdown(async () => {
    parts.isClosing = true;
    for (const part of parts.open.values()) {
      const reason = `${part.isCoordinator ? `The coordinator ${node}` : part.row.self} shut down.`;
      part.giveUp(reason);
      if (part instanceof Participant) part.withdraw(reason);
    }
    await drain(host, { isBusy, holdsLocks, inDoubt }, `start ${node} again before you change their tables`);
    await journal.settled();
    endpoint.flush();
    scheduler.stop();
  });
}
