import { RAFT_OPTIONS } from '@synod/machines/internal/_shared';
import type { Protocol, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import type { SpawnOptions } from '@synod/runtime';
import type { SpawnArguments } from '@synod/runtime/internal';
import { clockOf, internalsOf, logOf } from '@synod/runtime/internal/hosting';
import { checkOptions, isPlainObject } from '@synod/statechart/internal';
import { distinctUntilChanged, map, shareReplay } from 'rxjs';
import type { AnyStateMachine } from 'xstate';
import { isRemoved } from '../members.ts';
import { type Replicated, type ReplicateOptions, startReplicated } from '../replicate.ts';
import { readCoordinateArguments } from './arguments.ts';
import { LeaseCoordinator } from './coordinator.ts';
import type { ElectOptions, LeaderJob } from './elections.ts';
import { LeaseExpiry } from './expiry.ts';
import type { Lock, LockOptions } from './locks.ts';
import { type LeaseAnswer, type LeaseCommand, type LeaseTable, leaseTableGroup } from './names.ts';
import type { CoordinationDeps } from './parts.ts';
import { offerSingletons } from './singleton-access.ts';
import { SingletonRoutes } from './singleton-routes.ts';
import { type Singleton, singleton } from './singletons.ts';

/** The options of `coordinate`. */
export interface CoordinateOptions
  extends Pick<
    ReplicateOptions<LeaseTable, LeaseCommand, LeaseAnswer>,
    'system' | 'peers' | 'join' | 'raft' | 'clock'
  > {
  /** Distinguishes several `coordinate` instances in one system. Must match on all nodes. Default `coordination`. */
  readonly name?: string;
  /**
   * Lease duration in milliseconds: how long a node keeps its locks and jobs without a renewal, and how long the others
   * wait if it dies. May differ between nodes. Default 5,000, and 15,000 for singletons.
   */
  readonly leaseMs?: number;
  /** The maximum ratio between the rates of two nodes' clocks. Default 1.1, or 10 % faster. */
  readonly clockDriftBound?: number;
}

/** One node's handle on the elections, locks and singletons of a cluster. */
export interface Coordination
  extends Pick<Replicated<unknown, unknown, unknown>, 'changeMembers' | 'members$' | 'status'> {
  readonly node: string;
  /**
   * Runs `job` on one of the nodes that call this, and waits until it is done. Returns the job's result if it ran on
   * this node, otherwise undefined. If the job's node dies or is cut off, the job restarts on another node.
   * @throws the job's error if it ran on this node; the reason of `signal`; SynodError `JOB_OUTLASTS_LEASE`,
   * `COORDINATION_NAME_INVALID`, `OPTION_INVALID`.
   */
  elect<T>(name: string, job: LeaderJob<T>, options?: ElectOptions): Promise<T | undefined>;
  /**
   * Acquires a cluster-wide exclusive lock.
   * @throws SynodError `LOCK_TIMEOUT`, `COORDINATION_NOT_MEMBER`, `COORDINATION_NAME_INVALID`, `OPTION_INVALID`,
   * `SYSTEM_STOPPED`; the reason of `signal`.
   */
  lock(name: string, options?: LockOptions): Promise<Lock>;
  /**
   * Runs an actor on one of the nodes that call this. When that node dies, the actor restarts on another one. Resolves
   * when it runs somewhere, or after half a second if the holder of its lease does not answer. With `maxRestarts`, a
   * further failure stops the node's system, as for any actor.
   * @throws SynodError `NAME_INVALID`, `OPTION_INVALID`, and what `spawn` throws if the actor was to run here.
   */
  singleton<TMachine extends AnyStateMachine>(
    name: string,
    logic: TMachine | Protocol<TMachine>,
    ...options: SpawnArguments<TMachine>
  ): Promise<Singleton<TMachine>>;
  /**
   * Aborts this node's jobs and locks, and waits up to 2 seconds for them, then as long for its messages to singletons.
   * `system.shutdown()` does the same.
   */
  close(): Promise<void>;
}

/**
 * Joins the elections, locks and singletons of a cluster. A number in its options, or in those of its calls, may be
 * text, as from an environment variable. Blank text logs `OPTION_INVALID` and counts as 0, or as the default where 0 is
 * invalid.
 * @throws SynodError `OPTION_INVALID`, and what `replicate` throws.
 */
export async function coordinate(options: CoordinateOptions): Promise<Coordination> {
  const names = 'system peers join name raft clock leaseMs clockDriftBound';
  checkNodeOptions('coordinate', options, names, { within: { raft: RAFT_OPTIONS } });
  const warn = ({ code, message }: SynodError) => logOf(options?.system)?.warn(code, message);
  const { leaseMs, clockDriftBound, singletonLease } = readCoordinateArguments(options, warn);
  const { name = 'coordination', leaseMs: _lease, clockDriftBound: _bound, ...rest } = options;
  const { system, clock = clockOf(system) } = rest;
  const { node } = system;
  const { replicated: log, replica } = await startReplicated({ ...rest, name, ...leaseTableGroup });
  const expiry = new LeaseExpiry({ log, clock, leaseMs });
  const isRemoved$ = replica.actor.snapshots$.pipe(
    map(({ context }) => isRemoved(context)),
    distinctUntilChanged(),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
  const parts: CoordinationDeps = {
    log: {
      execute: (command, limits) => log.executeAbortable(command, limits),
      applied$: log.applied$,
      // For a read, the leader sends a heartbeat, which has its commit index. If that fails, the next one has it too.
      announce: () => void log.read(() => {}).catch(() => {}),
    },
    clock,
    node,
    leaseMs,
    clockDriftBound,
    warn,
    seenAt: expiry.seenAt,
    isRemoved$,
    obstacle: () => replica.problem ?? replica.wait,
  };
  const coordinator = new LeaseCoordinator(parts);
  const singletonCoordinator = new LeaseCoordinator({ ...parts, ...singletonLease });
  const { elections } = singletonCoordinator;
  const routes = new SingletonRoutes({ system, clock, gate: `${name}:singletons` }, log.state$);
  offerSingletons(system, routes, name);
  let releasing: Promise<unknown> | undefined;
  let closing: Promise<void> | undefined;
  const release = () => {
    expiry.close();
    releasing ??= Promise.all([coordinator.close(), singletonCoordinator.close()]);
    return releasing;
  };
  const closeRoutes = () => routes.drain().then(() => routes.close());
  const close = () => {
    closing ??= release()
      .then(closeRoutes)
      .then(() => log.close());
    return closing;
  };
  const { handOver, beforeActors } = internalsOf(system);
  system.beforeShutdown(() => {
    expiry.close();
    // The promises of singletons get the time of all actors.
    return Promise.all([coordinator.close(), handOver.finishActors().then(release)]);
  });
  // This node's actors send to singletons for as long as other work delays the shutdown.
  beforeActors.add(closeRoutes);
  // A failed system releases nothing: the other nodes wait for its leases to expire.
  void system.closed.then(() => {
    routes.close();
    return close();
  });
  return {
    node,
    // The coordinator has its own advice for values that are no options, such as a callback.
    async elect(election, job, given) {
      if (isPlainObject(given as unknown)) checkOptions('elect', given, 'once signal togetherMs');
      return coordinator.elect(election, job, given);
    },
    async lock(lock, ...given) {
      if (isPlainObject(given[0] as unknown)) checkOptions('lock', given[0], 'signal timeoutMs');
      return coordinator.lock(lock, ...given);
    },
    singleton: (actor, logic, ...[spawn = {}]) =>
      singleton({ system, clock, elections, routes }, { name: actor, logic, options: spawn as SpawnOptions }),
    changeMembers: (...call) => log.changeMembers(...call),
    members$: log.members$,
    status: () => log.status(),
    close,
  };
}
