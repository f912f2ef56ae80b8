import type { FinalSnapshot } from '@synod/machines/internal/raft';
import { actorOf } from '@synod/protocol';
import type { Clock, System, Timer } from '@synod/runtime';
import { logOf } from '@synod/runtime/internal/hosting';
import type { RaftActor } from '../detector.ts';
import type { ReplicaStatus } from '../status.ts';

/** The pause between two requests for a state, and between two warnings. In milliseconds. */
const ASK_MS = 250;
const WARN_MS = 60_000;

/** How long the status shows a difference after its repair, in milliseconds. A scrape each minute must not miss it. */
const SHOWN_MS = 120_000;

export interface Repairs {
  /** The difference that is under repair, or was so a short time ago. */
  difference(): ReplicaStatus['difference'];
  stop(): void;
}

/** Replaces a replica's state whenever it lacks a hash of its log: with `final`, or else with the leader's. */
export function keepRepaired(
  system: System,
  clock: Clock,
  actor: RaftActor,
  final: FinalSnapshot | undefined,
): Repairs {
  let own = final;
  let timer: Timer | undefined;
  let warnAt = Number.NEGATIVE_INFINITY;
  let last: { readonly message: string; readonly at: number } | undefined;
  const steps = actor.snapshots$.subscribe(({ context }) => {
    if (own && context.lastApplied >= own.lastIncludedIndex) own = undefined;
    if (context.unapplied?.differs) timer ??= clock.setTimer(ask, 0);
  });

  function ask(): void {
    const { unapplied } = actor.getSnapshot().context;
    timer = unapplied?.differs && clock.setTimer(ask, ASK_MS);
    if (!unapplied?.differs) return;
    actor.send({ type: 'repair.request', own });
    last = { message: takesState(actorOf(actor.address), system.node, unapplied.index), at: clock.now() };
    if (last.at < warnAt) return;
    warnAt = last.at + WARN_MS;
    logOf(system)?.warn('REPLICAS_DIFFER', last.message);
  }

  return {
    difference: () =>
      last && clock.now() - last.at < SHOWN_MS ? { code: 'REPLICAS_DIFFER', message: last.message } : undefined,
    stop() {
      steps.unsubscribe();
      timer?.cancel();
    },
  };
}

const takesState = (name: string, node: string, index: number) =>
  `"${name}": the commands up to index ${index} give ${node} another state than their leader, so it takes a snapshot of the leader's. That is expected if apply or initial has just changed. Otherwise let apply depend only on its arguments, or the next change of the leader may stop all nodes.`;
