import type { Protocol } from '@synod/protocol';
import { type SpawnArguments, type SpawnOptions, systemClock } from '@synod/runtime';
import { BehaviorSubject } from 'rxjs';
import type { AnyStateMachine } from 'xstate';
import { type ReplicateOptions, replicate } from '../replicate.ts';
import { Coordinator } from './coordinator.ts';
import type { ElectOptions, Job } from './elections.ts';
import type { Lock, LockOptions } from './locks.ts';
import { type Names, type NamesAnswer, type NamesCommand, names } from './names.ts';
import { type Singleton, singleton } from './singletons.ts';

export interface CoordinateOptions
  extends Pick<ReplicateOptions<Names, NamesCommand, NamesAnswer>, 'system' | 'peers' | 'join' | 'raft' | 'clock'> {
  /** Tells several coordinations of one system apart. Must be the same on all nodes. Default `coordination`. */
  readonly name?: string;
  /**
   * Milliseconds for which a node keeps what it holds without news from the others. So long must others wait when it dies. Nodes may have different
   * values. Default 5,000.
   */
  readonly leaseMs?: number;
  /** How much faster one clock may run than another. Default 1.1: by a tenth. */
  readonly clockDriftBound?: number;
}

/** One node's part in the elections, locks and singletons of a cluster. */
export interface Coordination {
  readonly node: string;
  /**
   * Runs `job` on one node of those that call this. Waits until the job is done, here or elsewhere: returns what it returned if it ran here, else undefined.
   * If the job's node dies or is cut off, the job begins anew on another one.
   * @throws what the job throws if it ran here; the reason of `signal`; SynodError `COORDINATION_NAME_INVALID`.
   */
  elect<T>(name: string, job: Job<T>, options?: ElectOptions): Promise<T | undefined>;
  /**
   * Waits for a lock, which nobody else in the cluster has until its release.
   * @throws SynodError `LOCK_TIMEOUT`, `COORDINATION_NAME_INVALID`, `SYSTEM_STOPPED`; the reason of `signal`.
   */
  lock(name: string, options?: LockOptions): Promise<Lock>;
  /**
   * Has one node of those that call this run an actor. When that node dies, the actor begins anew on another one. Resolves when it runs somewhere.
   * @throws SynodError `NAME_INVALID`, and what `spawn` throws if the actor was to run here.
   */
  singleton<TMachine extends AnyStateMachine>(
    name: string,
    logic: TMachine | Protocol<TMachine>,
    ...options: SpawnArguments<TMachine>
  ): Promise<Singleton<TMachine>>;
  /** Tells jobs to end, and lets other nodes have what this one holds. `system.shutdown()` does this by itself. */
  close(): Promise<void>;
}

/**
 * Joins the elections, locks and singletons of a cluster.
 * @throws SynodError what `replicate` throws.
 */
export async function coordinate(options: CoordinateOptions): Promise<Coordination> {
  const { name = 'coordination', leaseMs = 5_000, clockDriftBound = 1.1, ...rest } = options;
  const { system, clock = systemClock } = rest;
  const { node } = system;
  const log = await replicate({ ...rest, name, stateMachine: names });
  const coordinator = new Coordinator({ log, clock, node, leaseMs, clockDriftBound });
  const { elections } = coordinator;
  const local$ = new BehaviorSubject<readonly string[]>([]);
  let closing: Promise<void> | undefined;
  const close = () => {
    closing ??= coordinator.close().then(() => log.close());
    return closing;
  };
  system.beforeShutdown(close);
  // Of a system that fails, nothing is released: the others wait for the end of its leases.
  void system.closed.then(close);
  return {
    node,
    elect: (...call) => coordinator.elect(...call),
    lock: (...call) => coordinator.lock(...call),
    singleton: (actor, logic, ...[spawn = {}]) =>
      singleton(
        { system, clock, elections, state$: log.state$, local$ },
        { name: actor, logic, options: spawn as SpawnOptions },
      ),
    close,
  };
}
