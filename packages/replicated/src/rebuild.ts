import { actorOf, nodeOf, SynodError } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import type { Replica } from './replica.ts';

/** How often a rebuild asks the leader, in milliseconds. */
const ASK_MS = 250;

interface RebuildParts {
  readonly system: Pick<System, 'closed'>;
  readonly clock: Clock;
  readonly replica: Pick<Replica<unknown, never, unknown>, 'actor' | 'context' | 'errors'>;
}

/**
 * Replaces a follower's state with a new snapshot of the leader. It fails after `timeoutMs` without progress.
 * @throws SynodError `REPLICATED_REBUILD_FAILED`, `SYSTEM_STOPPED`.
 */
export function rebuildReplica({ system, clock, replica }: RebuildParts, timeoutMs: number): Promise<void> {
  const { actor, errors } = replica;
  return new Promise((resolve, reject) => {
    let timer = clock.setTimer(ask, 0);
    let { incoming } = replica.context;
    let progressAt = clock.now();
    const events = actor.emitted$.subscribe(({ type }) => type === 'snapshotInstalled' && end());
    void system.closed.then(() => {
      timer.cancel();
      reject(errors.stopped(false));
    });

    function ask(): void {
      const { context } = replica;
      if (context.incoming !== incoming) [incoming, progressAt] = [context.incoming, clock.now()];
      if (context.leader === context.self) return end(IS_LEADER);
      if (clock.now() - progressAt >= timeoutMs) return end(noSnapshot(timeoutMs));
      actor.send({ type: 'rebuild.request' });
      timer = clock.setTimer(ask, ASK_MS);
    }

    function end(reason?: string): void {
      timer.cancel();
      events.unsubscribe();
      actor.send({ type: 'rebuild.cancel' });
      if (reason === undefined) return resolve();
      const text = `${nodeOf(actor.address)} has not rebuilt "${actorOf(actor.address)}", because ${reason}.`;
      reject(new SynodError('REPLICATED_REBUILD_FAILED', text));
    }
  });
}

const IS_LEADER =
  'it is the leader. Rebuild the followers; if they have the right state, restart this node and call rebuild again';

const noSnapshot = (timeoutMs: number) =>
  `no snapshot came within ${timeoutMs} ms. It needs a leader that is newer than Synod 0.5.0, and whose disk is not full`;
