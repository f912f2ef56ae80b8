import type { EntityCalls } from '../client/calls.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntityServer } from '../owner/shards/server.ts';
import { attached } from '../shared/attached.ts';

type Stage = 'first' | 'last' | 'handedOver';

/** The kinds of entities that are closing on each system. */
const closingOn = attached('closingEntities', () => new Map<EntityServer, Record<Stage, Promise<unknown>>>());

/**
 * Hands an instance's shards over, and finishes its requests. Kinds that close at the same time wait for each other
 * after each stage, because the last promises of one may call another. `holdRequests` must keep further requests away.
 */
export async function leaveInstance(
  server: EntityServer,
  ownership: Ownership,
  calls: EntityCalls,
  holdRequests?: () => void,
): Promise<void> {
  const { system, instance, hasHandOverMs } = server.context;
  const kinds = closingOn(system);
  const allKinds = (stage: Stage) => () => Promise.allSettled(Array.from(kinds.values(), (each) => each[stage]));
  const finishEvents = () => server.lateEvents.finish();
  // After a reload, the process goes on, and so do its actions.
  const finishWork = (stage: 'first' | 'last'): Promise<unknown> =>
    holdRequests
      ? server.finishPromises(stage)
      : Promise.all([server.finishPromises(stage, server.shards, !hasHandOverMs), server.actions.finish()]);
  const first = calls
    .settled()
    .then(finishEvents)
    .then(() => finishWork('first'));
  const last = first
    .then(allKinds('first'))
    .then(() => finishWork('last'))
    .then(finishEvents);
  const handedOver = last.then(allKinds('last')).then(() => {
    if (!holdRequests) return ownership.handOver();
    holdRequests();
    return calls.settled().then(() => ownership.handOver());
  });
  kinds.set(server, { first, last, handedOver });
  await handedOver.then(allKinds('handedOver'));
  kinds.delete(server);
  // A refused request may come from a promise of another kind, whose failure must not be stored.
  calls.refuseNew(() => {
    for (const other of kinds.keys()) other.abandonPromises();
  });
  // Requests that came during the hand-over can only succeed at another instance.
  if (ownership.table$.value.members.some(({ id, isLeaving }) => id !== instance && !isLeaving)) await calls.settled();
  if (holdRequests) return;
  // The last steps may have begun actions.
  await server.actions.finish();
  server.actions.reportUnfinished();
}
