import type { HandOverStage } from '@synod/runtime/internal/hosting';
import type { EntityCalls } from '../client/calls.ts';
import type { Ownership } from '../hosts/ownership.ts';
import type { EntityServer } from '../owner/shards/server.ts';
import { attached } from '../shared/attached.ts';

/** The kinds of entities that are closing on each system, with the end of their hand-over. */
const closingOn = attached('closingEntities', () => new Map<EntityServer, Promise<unknown>>());

/**
 * Hands an instance's shards over, and finishes its requests. Kinds that close at the same time wait for each other,
 * because the last promises of one may call another. `holdRequests` must keep further requests away.
 */
export async function leaveInstance(
  server: EntityServer,
  ownership: Ownership,
  calls: EntityCalls,
  holdRequests?: () => void,
): Promise<void> {
  const { system, internals, instance, hasHandOverMs, warn } = server.context;
  const kinds = closingOn(system);
  const finishEvents = () => server.lateEvents.finish();
  // After a reload, the process goes on, and so do its actions.
  const finishWork = (stage: HandOverStage): Promise<unknown> =>
    holdRequests
      ? server.finishPromises(stage)
      : Promise.all([server.finishPromises(stage, server.shards, !hasHandOverMs), server.actions.finish()]);
  const waited = internals.handOver.waitTwice(async (stage) => {
    if (stage === 'first') await calls.settled().then(finishEvents);
    await finishWork(stage);
    if (stage === 'last') await finishEvents();
  });
  const handedOver = waited.then(() => {
    if (!holdRequests) return ownership.handOver();
    holdRequests();
    return calls.settled().then(() => ownership.handOver());
  });
  kinds.set(server, handedOver);
  await handedOver.then(() => Promise.allSettled(kinds.values()));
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
  server.actions.reportUnfinished((text) => warn('ENTITY_ACTION_UNFINISHED', text));
}
