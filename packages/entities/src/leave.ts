import type { System } from '@synod/runtime';
import type { EntityCalls } from './client/calls.ts';
import type { EntityServer } from './owner/server.ts';
import type { Ownership } from './ownership.ts';

type Stages = Record<'prepared' | 'handedOver', Promise<unknown>>;

/** The kinds of entities that are closing on each system. */
const closing = new WeakMap<System, Set<Stages>>();

/**
 * Hands an instance's shards over, and finishes its requests. Kinds that close at the same time wait for each other
 * after each stage, because the last promises of one may call another.
 */
export async function leaveInstance(server: EntityServer, ownership: Ownership, calls: EntityCalls): Promise<void> {
  const { system, instance } = server.context;
  const kinds = closing.get(system) ?? new Set();
  const allKinds = (stage: keyof Stages) => Promise.allSettled(Array.from(kinds, (each) => each[stage]));
  const prepared = calls.settled().then(() => server.prepareToLeave());
  const stages = { prepared, handedOver: prepared.then(() => allKinds('prepared')).then(() => ownership.handOver()) };
  closing.set(system, kinds.add(stages));
  await stages.handedOver;
  await allKinds('handedOver');
  kinds.delete(stages);
  calls.refuseNew();
  // Requests that came during the hand-over can only succeed at another instance.
  if (ownership.table$.value.members.some(({ id, isLeaving }) => id !== instance && !isLeaving)) await calls.settled();
}
