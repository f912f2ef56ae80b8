import type { Address, SimulationConfiguration } from '@synod/protocol';
import { toTimedEvent } from '@synod/protocol/internal/define';
import type { SimActor } from './actor.ts';
import type { SimCluster } from './cluster.ts';
import type { SimNode } from './node.ts';
import { ScheduledEvent } from './queue.ts';
import type { Micros } from './time.ts';

// The perfect failure detector of a cluster with `crashStop`.

/**
 * Schedules each member's detection of a permanent crash, `delay()` after the last message from the crashed node.
 * In these events, `source` is the detecting member and `from` the crashed one.
 */
export function scheduleDetection(cluster: SimCluster, fault: number, down: SimNode, delay: () => Micros): void {
  const { queue, actors, now } = cluster;
  const inFlight = queue.all().filter(({ kind, source }) => kind === 'deliver' && source === down.index);
  for (const { index: member } of actors) {
    const last = inFlight.reduce((latest, { target, at }) => (target === member ? Math.max(latest, at) : latest), now);
    const at = last + delay();
    for (const { address: from } of down.actors)
      queue.push(Object.assign(new ScheduledEvent('faultEnds', at, fault), { source: member, from }));
  }
}

/** Gives a member the event for a crash that `scheduleDetection` has scheduled. */
export function detect(
  cluster: SimCluster,
  scheduled: ScheduledEvent,
  configuration: Pick<SimulationConfiguration, 'crashStop'>,
): void {
  const actor = cluster.actors[scheduled.source] as SimActor;
  const node = cluster.nodes[actor.node.index] as SimNode;
  const event = configuration.crashStop?.(scheduled.from as Address);
  if (!node.up || !event) return;
  if (node.paused || node.blocked) return void node.backlog.push(scheduled);
  cluster.steps++;
  actor.take(toTimedEvent(event, node.clock.read(cluster.now)));
}
