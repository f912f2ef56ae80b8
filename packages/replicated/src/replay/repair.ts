import type { FinalSnapshot } from '@synod/machines/internal/raft';
import { actorOf } from '@synod/protocol';
import type { Clock, System, Timer } from '@synod/runtime';
import { logOf } from '@synod/runtime/internal/hosting';
import type { RaftActor } from '../detector.ts';

/** The pause between two requests for a state, and between two warnings. In milliseconds. */
const ASK_MS = 250;
const WARN_MS = 60_000;

/**
 * Replaces a replica's state whenever it lacks a hash of its log: with `final`, or else with the leader's.
 * Returns a function that ends this.
 */
export function keepRepaired(system: System, clock: Clock, actor: RaftActor, final: FinalSnapshot | undefined) {
  let own = final;
  let timer: Timer | undefined;
  let warnAt = Number.NEGATIVE_INFINITY;
  const steps = actor.snapshots$.subscribe(({ context }) => {
    if (own && context.lastApplied >= own.lastIncludedIndex) own = undefined;
    if (context.unapplied?.differs) timer ??= clock.setTimer(ask, 0);
  });

  function ask(): void {
    const { unapplied } = actor.getSnapshot().context;
    timer = unapplied?.differs && clock.setTimer(ask, ASK_MS);
    if (!unapplied?.differs) return;
    actor.send({ type: 'repair.request', own });
    if (clock.now() < warnAt) return;
    warnAt = clock.now() + WARN_MS;
    logOf(system)?.warn('REPLICAS_DIFFER', takesState(actorOf(actor.address), system.node, unapplied.index));
  }

  return () => {
    steps.unsubscribe();
    timer?.cancel();
  };
}

const takesState = (name: string, node: string, index: number) =>
  `"${name}": the commands up to index ${index} give ${node} another state than their leader, so it takes a snapshot of the leader's. That is expected if apply or initial has just changed. Otherwise remove time and randomness from apply, or the next change of the leader may stop all nodes.`;
