import { actorOf, address, nodeOf, SynodError } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import type { Replica } from './replica.ts';

/** The default time without progress after which a rebuild fails. Saving a large state may cause elections. */
export const REBUILD_TIMEOUT_MS = 60_000;

/** How often a rebuild asks the leader, in milliseconds. */
const ASK_MS = 250;

interface RebuildParts {
  readonly system: Pick<System, 'closed'>;
  readonly clock: Clock;
  readonly replica: Pick<Replica<unknown, never, unknown>, 'actor' | 'context' | 'errors' | 'members$'>;
}

/**
 * Replaces a replica's state with that of the node `from`, by default the present leader.
 * It fails after `timeoutMs` without progress.
 * @throws SynodError `REPLICATED_REBUILD_FAILED`, `SYSTEM_STOPPED`.
 */
export function rebuildReplica(
  { system, clock, replica }: RebuildParts,
  timeoutMs: number,
  from?: string,
): Promise<void> {
  const { actor, errors } = replica;
  const name = actorOf(actor.address);
  const node = nodeOf(actor.address);
  const failed = (reason: string) =>
    new SynodError('REPLICATED_REBUILD_FAILED', `${node} has not rebuilt "${name}", because ${reason}.`);
  const others = replica.members$.value.voters.filter((voter) => voter !== node);
  const { leader } = replica.context;
  const source = from ?? (leader && nodeOf(leader));
  if (!source || !others.includes(source))
    throw failed(`it needs another voter as its source; pass one of ${JSON.stringify(others)} as the option from`);
  const request = { type: 'rebuild.request', source: address(name, source) } as const;
  // The snapshot must cover the log as it is at the call, unless a leader truncates that.
  const { length } = replica.context.log;
  return new Promise((resolve, reject) => {
    let timer = clock.setTimer(ask, 0);
    let { incoming } = replica.context;
    let progressAt = clock.now();
    const events = actor.emitted$.subscribe(({ type }) => {
      if (type === 'snapshotInstalled' && replica.context.leader === request.source) end();
    });
    void system.closed.then(() => {
      timer.cancel();
      reject(errors.stopped(false));
    });

    function ask(): void {
      const { context } = replica;
      if (context.incoming !== incoming) [incoming, progressAt] = [context.incoming, clock.now()];
      if (clock.now() - progressAt >= timeoutMs) return end(noSnapshot(nodeOf(request.source), timeoutMs));
      actor.send({ ...request, index: Math.min(length, context.log.length) });
      timer = clock.setTimer(ask, ASK_MS);
    }

    function end(reason?: string): void {
      timer.cancel();
      events.unsubscribe();
      actor.send({ type: 'rebuild.cancel' });
      if (reason === undefined) resolve();
      else reject(failed(reason));
    }
  });
}

const noSnapshot = (source: string, timeoutMs: number) =>
  `no snapshot of ${source} came within ${timeoutMs} ms. Raise timeoutMs for a large state. The source must be able to lead and have disk space`;
