import { actorOf, address } from '@synod/protocol';
import type { System } from '@synod/runtime';
import type { RaftActor } from '../detector.ts';

/** The replicas of each system that were waiting for their peers after a recovery when they started. */
const recovering = new WeakMap<System, readonly RaftActor[]>();

export function noteRecovery(system: System, actor: RaftActor): void {
  if (actor.getSnapshot().context.recovery) recovering.set(system, [...(recovering.get(system) ?? []), actor]);
}

/** Suspends the recovered groups of `system` for a rival that Raft cannot meet, because the transport refuses it. */
export function reportRival(system: System, node: string): void {
  for (const actor of recovering.get(system) ?? [])
    actor.send({ type: 'rival.met', server: address(actorOf(actor.address), node) });
}
