import type { System } from '@synod/runtime';
import type { HostContext } from './context.ts';
import type { Part } from './part.ts';
import { Participant } from './participant.ts';
import type { Parts } from './parts.ts';
import type { Runs } from './runs.ts';

const POLL_MS = 5;

/** Whether a part may hold locks or owe a decision, and can be expected to finish soon. */
const isFinishing = ({ row, isUncertain, isBlocked, error }: Part): boolean =>
  (row.operation !== undefined || isUncertain) && !isBlocked && error === undefined;

/** A shutdown aborts the transactions that still collect votes, and gives all others half of `prepareTimeoutMs` to finish. */
export function stopWith(system: System, host: HostContext, parts: Parts, runs: Runs): void {
  const { node, scheduler, journal, endpoint, runtime } = host;
  const isBusy = () =>
    !journal.failure && (runs.size > 0 || parts.forgetting.size > 0 || [...parts.open.values()].some(isFinishing));
  const stopped = new Promise<void>((resolve) =>
    scheduler.signal.addEventListener('abort', () => {
      runs.stop();
      for (const part of parts.open.values()) if (part instanceof Participant) part.interrupt();
      resolve();
    }),
  );
  system.beforeShutdown(async () => {
    parts.isClosing = true;
    for (const part of parts.open.values())
      part.giveUp(`${part.isCoordinator ? `The coordinator ${node}` : part.row.self} shut down.`);
    const end = runtime.clock.now() + host.settings.prepareTimeoutMs / 2;
    while (isBusy() && runtime.clock.now() < end && !scheduler.isStopped)
      await Promise.race([scheduler.sleep(POLL_MS), stopped]);
    await journal.settled();
    endpoint.flush();
    scheduler.stop();
  });
}
