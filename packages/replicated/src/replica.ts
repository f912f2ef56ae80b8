import { type RaftContext, type RaftInput, type RaftSettings, raft, type StateMachine } from '@synod/machines/raft';
import { actorOf, address, nodeOf, type SynodError } from '@synod/protocol';
import type { Clock, SpawnOptions } from '@synod/runtime';
import type { StorageCondition } from '@synod/runtime/internal';
import { clockOf, internalsOf, type LagCheck, logOf, requireStorage } from '@synod/runtime/internal/hosting';
import {
  type BehaviorSubject,
  distinctUntilChanged,
  filter,
  map,
  merge,
  type Observable,
  ReplaySubject,
  share,
  take,
  takeUntil,
} from 'rxjs';
import { type CheckDeps, checkedMemberChanges, checkRemainingVoters, commitEntry } from './change-checks.ts';
import { type ClientOptions, type CommandOptions, RaftGroupClient, type RequestOptions } from './client.ts';
import { type RaftActor, watchLeader } from './detector.ts';
import { createErrors, type RequestErrors } from './errors.ts';
import { voucherOf } from './founding/voucher.ts';
import { lagOf } from './lag.ts';
import { type MemberChange, type Members, trackMembers } from './members.ts';
import { ReplicaMonitor } from './monitor.ts';
import { finishRecovery, type RecoveryRules } from './recovery/found-group.ts';
import { noteRecovery } from './recovery/rivals.ts';
import type { Session } from './requests.ts';
import { type ReplicaStatus, replicaStatusOf } from './status.ts';

export interface ReplicaOptions extends ClientOptions {
  /** The names of the other founding nodes. Ignored once the log contains a membership. */
  readonly peers: readonly string[];
  /** With an empty disk, wait to be added by `changeMembers` instead of bootstrapping a cluster. Default false. */
  readonly join?: boolean;
  /** The name of the Raft actor, the same on all nodes. */
  readonly name?: string;
  readonly raft?: Partial<RaftSettings>;
  /** Mailbox limits and supervision of the Raft actor. */
  readonly spawn?: Omit<SpawnOptions, 'input'>;
  /** Whether a φ detector watches the leader's heartbeats and starts an early election if they stop. Default false. */
  readonly detector?: boolean;
}

interface StartRules<State> {
  readonly recovery?: RecoveryRules<State>;
  /**
   * Called after a recovery is carried out. It throws if the stored replica must not start, and returns the index of a
   * stored hash that this code does not reach, if any.
   */
  readonly checkStored?: (() => Promise<number | undefined>) | undefined;
  /** Whether the replica's state may be wrong, so that it must answer no read. */
  readonly differs?: (() => boolean) | undefined;
}

/** The leader's node, null while none is known. */
export interface LeaderState {
  readonly leader: string | null;
  readonly term: number;
}

/** How long a stopping leader waits for another node to take over, in milliseconds. */
const HAND_OVER_MS = 1_000;

/**
 * Starts a replica of `stateMachine`: its Raft actor on `system`, recovered from what the system's storage holds.
 * @throws SynodError what `system.spawn` throws; `PEERS_INVALID`, `STORAGE_MISSING`.
 */
export async function startReplica<State, Command, Response>(
  stateMachine: StateMachine<State, Command, Response>,
  options: ReplicaOptions & StartRules<State>,
  safeguards: RaftInput['safeguards'] = {},
): Promise<Replica<State, Command, Response>> {
  const { system, peers, name = 'raft', spawn = {} } = options;
  requireStorage(system, `the replicated state "${name}"`);
  const join = !!options.join;
  // A text from an environment variable must not found a group.
  if (join && options.join !== true)
    logOf(system)?.warn('OPTION_INVALID', 'The option join is no boolean, and counts as true; pass true or false.');
  const input = { writesInParallel: true, gathersUnderLoad: true, ...options.raft, peers, join, safeguards };
  const voucher = await voucherOf(system);
  // An empty group would hide the node's other data.
  if (!safeguards.hasOtherData)
    await finishRecovery(stateMachine as StateMachine, { ...options, name, version: safeguards.version });
  const differsAt = await options.checkStored?.();
  if (differsAt) input.safeguards = { ...safeguards, differsAt };
  const actor = await system.spawn(name, raft(stateMachine), { ...spawn, input });
  voucher.follow(system, actor);
  noteRecovery(system, actor);
  return new Replica(stateMachine, options, actor);
}

/**
 * One node's replica of a state machine, with a client for its Raft group.
 * It does not validate or copy commands and answers; prefer `replicate`, which does.
 */
export class Replica<State, Command, Response> {
  readonly node: string;
  readonly actor: RaftActor;
  readonly errors: RequestErrors;
  /** Emits the current leader, then each change. Completes when the node stops. */
  readonly leader$: Observable<LeaderState>;
  /** Emits the current members as known to this node, then each change. Completes when the node stops. */
  readonly members$: BehaviorSubject<Members>;
  /**
   * Emits when other nodes detect that this node's disk is outdated, such as a restored copy.
   * The node votes again once it has caught up.
   */
  readonly identityRefused$: Observable<void>;
  readonly #client: RaftGroupClient<State, Command, Response>;
  readonly #clock: Clock;
  readonly #monitor: ReplicaMonitor;
  readonly #checks: CheckDeps;
  readonly #changeMembers: ReturnType<typeof checkedMemberChanges>;
  #disk: StorageCondition = { state: 'ready' };
  #closing: Promise<void> | undefined;
  #isClosed = false;

  constructor(
    stateMachine: StateMachine<State, Command, Response>,
    options: ReplicaOptions & StartRules<State>,
    actor: RaftActor,
  ) {
    const { system, clock = clockOf(system), errors: general = createErrors() } = options;
    const errors: RequestErrors = {
      ...general,
      noLeader: (timeoutMs, cause) => general.noLeader(timeoutMs, cause, this.wait),
      timedOut: (timeoutMs, definite, cause) => general.timedOut(timeoutMs, definite, cause, this.wait),
    };
    this.node = system.node;
    this.actor = actor;
    this.#clock = clock;
    this.#monitor = new ReplicaMonitor({
      system,
      clock,
      actor,
      errors,
      peers: options.join ? undefined : options.peers,
    });
    this.leader$ = merge(
      actor.snapshots$.pipe(
        map(({ context: { leader, currentTerm } }) => ({ leader: leader && nodeOf(leader), term: currentTerm })),
      ),
      this.#monitor.halted$.pipe(map(() => ({ leader: null, term: this.context.currentTerm }))),
    ).pipe(
      distinctUntilChanged((a, b) => a.leader === b.leader && a.term === b.term),
      takeUntil(system.closed),
      // Shared, so that the cost of a Raft step does not grow with the number of subscribers.
      share({ connector: () => new ReplaySubject(1) }),
    );
    this.members$ = trackMembers(
      actor.snapshots$.pipe(
        map(({ context }) => context),
        takeUntil(system.closed),
      ),
    );
    this.identityRefused$ = actor.emitted$.pipe(
      filter(({ type }) => type === 'identityRefused'),
      map(() => undefined),
    );
    system.disk$.subscribe((condition) => {
      this.#disk = condition;
    });
    const elected$ = actor.emitted$.pipe(
      map((event) => (event.type === 'leaderChanged' ? event.leader : null)),
      filter((leader) => leader !== null),
      share(),
    );
    const known = () => this.context.leader;
    this.#client = new RaftGroupClient(
      stateMachine,
      { ...options, errors },
      {
        self: actor.address,
        known,
        elected$,
        copy: () => this.context,
        problem: () => this.problem,
        differs: options.differs,
      },
    );
    this.errors = errors;
    this.#checks = { system, clock, errors, replica: this };
    this.#changeMembers = checkedMemberChanges({ ...this.#checks, client: this.#client });
    const { lagChecks } = internalsOf(system).host.storage as { lagChecks?: Map<string, LagCheck> };
    lagChecks?.set(actorOf(actor.address), () => lagOf(this, !this.#monitor.hasEnded && !this.#monitor.isHalted));
    if (options.detector) watchLeader(actor, clock, system.closed);
  }

  get context(): RaftContext {
    return this.actor.getSnapshot().context;
  }

  /** This node's copy of the state. It may lag behind the others. */
  get state(): State {
    return this.context.replicated.state as State;
  }

  /** The error of all requests while this replica must not serve, or cannot without an operator. */
  get problem(): SynodError | undefined {
    return this.#monitor.problem;
  }

  /** Names the nodes for which this replica waits while it has no leader. */
  get wait(): SynodError | undefined {
    return this.#monitor.wait;
  }

  /** Executes `command` and returns its answer. See `RaftGroupClient.execute`. */
  execute(command: Command, options?: CommandOptions): Promise<Response> {
    return this.#client.execute(command, options);
  }

  /** Resolves when this node's copy has every command that was answered before the call. */
  catchUp(options?: RequestOptions): Promise<void> {
    return this.#client.catchUp(options);
  }

  /** Resolves when the steps so far are on this node's disk. Unlike the answer to a read, a profile waits for them. */
  async flush(timeoutMs: number): Promise<void> {
    await this.#checks.system.ask(this.actor.address, { type: 'AskProfile' }, { timeoutMs });
  }

  /**
   * Opens a session in which a client numbers its commands, so that each takes effect once even if it is retried on
   * another node.
   */
  openSession(options?: RequestOptions & Pick<Session, 'owner'>): Promise<number> {
    return this.#client.openSession(options);
  }

  /** Changes the members, unless a new node belongs to another group or the remaining voters would have no majority. */
  changeMembers(change: MemberChange, options?: RequestOptions): Promise<void> {
    return this.#changeMembers(change, options);
  }

  /**
   * Resolves when a majority of the voters after `change` is up to date.
   * For callers that make a change in several steps. With `writes`, it commits an entry first.
   */
  async checkRemainingVoters(
    { add = [], remove = [] }: MemberChange,
    timeoutMs: number,
    writes = false,
  ): Promise<void> {
    const servers = (nodes: readonly string[]) => nodes.map((node) => address(actorOf(this.actor.address), node));
    const change = { add: servers(add), remove: servers(remove) };
    const limit = { timeoutMs, deadline: this.#clock.now() + timeoutMs };
    if (writes) await commitEntry(this.#checks, change, limit);
    await checkRemainingVoters(this.#checks, change, limit);
  }

  /** Resolves when the log requires `version` of the state machine, which all voters must have first. */
  raiseVersion(version: number, timeoutMs: number): Promise<void> {
    return this.#client.raiseVersion(version, timeoutMs);
  }

  status(): ReplicaStatus {
    const problem = this.problem ?? this.#monitor.longWait;
    const status = replicaStatusOf(this.actor.getSnapshot(), {
      node: this.node,
      members: this.members$.value,
      disk: this.#disk,
    });
    return {
      ...status,
      ...(this.#monitor.isHalted && { role: 'halted', leader: null }),
      ...(problem && { problem: { code: problem.code, message: problem.message } }),
    };
  }

  /** Transfers leadership if this node leads, calls `beforeStop`, and then stops the Raft actor. */
  close(beforeStop?: () => Promise<void>): Promise<void> {
    this.#closing ??= this.handOver()
      .then(beforeStop)
      .then(() => {
        this.#isClosed = true;
        this.#client.close();
        return this.actor.stop();
      });
    return this.#closing;
  }

  /** Transfers leadership if this node leads, so the others need not wait for an election timeout after it stops. */
  async handOver(): Promise<void> {
    const { role, peers } = this.status();
    if (this.#isClosed || this.#monitor.hasEnded || role !== 'leader' || peers.length === 0) return;
    await new Promise<void>((resolve) => {
      const timer = this.#clock.setTimer(resolve, HAND_OVER_MS);
      const gone$ = this.leader$.pipe(filter(({ leader }) => leader !== null && leader !== this.node));
      const done = () => {
        timer.cancel();
        resolve();
      };
      gone$.pipe(take(1)).subscribe({ complete: done });
      this.actor.send({ type: 'leadership.transfer' });
    });
  }
}

export { type CommandOptions, RaftGroupClient, type RequestOptions } from './client.ts';
export { createErrors, type RequestErrors } from './errors.ts';
export type { GroupFinding } from './findings.ts';
export { isSharedReplica, otherSources, REPLICA_FIELDS } from './lag.ts';
export type { MemberChange, Members } from './members.ts';
export { foundGroup, type RecoveryRules } from './recovery/found-group.ts';
export { createOrder } from './recovery/orders.ts';
export { reportRival } from './recovery/rivals.ts';
export { describeRivals, RECOVERY_HINT } from './replica-errors.ts';
export { askRequestHandler, requestHandlerProtocol, startRequestHandler } from './request-handler.ts';
export type { Session } from './requests.ts';
export { type BatchSchedulers, createBatchSchedulers } from './rounds.ts';
export type { ReplicaStatus } from './status.ts';
