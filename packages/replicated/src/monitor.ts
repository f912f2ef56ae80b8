import {
  awaitsPeers,
  isEmptyServer,
  isSuspended,
  requiredVersion,
  silentFounders,
} from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { type Address, actorOf, isSynodError, nodeOf, type SynodError } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { EMPTY, type Observable } from 'rxjs';
import type { RaftActor } from './detector.ts';
import type { RequestErrors } from './errors.ts';
import { askingMs, findingOf, foreignFinding, JOINING_MS } from './findings.ts';
import { isRemoved } from './members.ts';
import { RECOVERY_HINT } from './replica-errors.ts';

/** How long the leader of a recovered group waits for its peers before it logs their absence, in milliseconds. */
const PEERS_MS = 30_000;

/** How long a replica that needs a leader's state waits for one before its requests fail at once, in milliseconds. */
const REPAIR_MS = 3_000;

interface MonitorParts {
  readonly system: System;
  readonly clock: Clock;
  readonly actor: RaftActor;
  readonly errors: RequestErrors;
  /** The option `peers`; undefined with `join`. */
  readonly peers: readonly string[] | undefined;
}

/** Finds out whether a replica may serve, and logs each reason why it may not. */
export class ReplicaMonitor {
  /** Emits when the runtime stops the Raft actor until an operator acts. */
  readonly halted$: Observable<unknown>;
  readonly #parts: MonitorParts;
  readonly #internals: ReturnType<typeof internalsOf>;
  readonly #cell: ReturnType<ReturnType<typeof internalsOf>['cells']['get']>;
  readonly #name: string;
  readonly #warnings = new Set<string>();
  /** When each server last granted this replica a vote or a pre-vote. */
  readonly #grantedAt = new Map<Address, number>();
  #before: RaftContext | undefined;
  #problem: SynodError | undefined;
  #leaderlessSince: number | undefined;
  /** When missing peers are logged; infinite once they were. */
  #peersDueAt: number;
  /** From this time, the requests to a recovered group without a majority fail at once. */
  readonly #joiningEndsAt: number;
  /** Whether the current time without a leader was logged. */
  #hasLoggedWait = false;

  constructor(parts: MonitorParts) {
    const { system, actor, errors } = parts;
    this.#parts = parts;
    this.#peersDueAt = parts.clock.now() + PEERS_MS;
    this.#joiningEndsAt = parts.clock.now() + JOINING_MS;
    this.#internals = internalsOf(system);
    this.#name = actorOf(actor.address);
    this.#cell = this.#internals.cells.get(this.#name);
    this.halted$ = this.#cell?.snapshots.parked$ ?? EMPTY;
    actor.snapshots$.subscribe(({ context }) => this.#see(context));
    actor.on('groupRefused', ({ server }) => {
      const { context } = actor.getSnapshot();
      // The problem of a node with rivals has the remedy. The general one would advise another recovery.
      if (!isSuspended(context))
        this.#warn(errors.groupMismatch(this.#name, system.node, foreignFinding(context, server)));
    });
  }

  get hasEnded(): boolean {
    return this.#cell?.hasEnded === true;
  }

  get isHalted(): boolean {
    return this.#cell?.isParked === true;
  }

  /** The error of all requests while the replica must not serve, or cannot without an operator. */
  get problem(): SynodError | undefined {
    const failure = this.#cell?.failure?.error;
    return isSynodError(failure, 'ACTOR_HALTED') ? failure : this.#problem;
  }

  /** Names the nodes for which the replica waits while it has no leader. Its requests wait too. */
  get wait(): SynodError | undefined {
    const { system, errors, clock } = this.#parts;
    const context = this.#before;
    if (!context || context.leader !== null || isRemoved(context)) return undefined;
    const silent = isEmptyServer(context) ? silentFounders(context) : [];
    if (silent.length > 0) return errors.waitsForFounders(this.#name, silent.map(nodeOf));
    const voters = (Object.keys(context.configurations.at(-1)?.voters ?? {}) as Address[]).sort();
    const since = clock.now() - askingMs(context);
    const hasGranted = (voter: Address) => (this.#grantedAt.get(voter) ?? since) > since;
    const missing = voters.filter((voter) => voter !== context.self && !hasGranted(voter));
    if (missing.length === 0) return undefined;
    return errors.waitsForMajority(this.#name, system.node, voters.map(nodeOf), missing.map(nodeOf));
  }

  /** The same, once the wait has outlasted an ordinary election. */
  get longWait(): SynodError | undefined {
    const now = this.#parts.clock.now();
    const isLong = this.#before && now - (this.#leaderlessSince ?? now) >= askingMs(this.#before);
    return isLong && !this.hasEnded ? this.wait : undefined;
  }

  #see(context: RaftContext): void {
    const { leader, group, unapplied, configurations, shown } = context;
    if (context.recovery && leader === context.self && !awaitsPeers(context)) this.#warnOfMissingPeers(context);
    const before = this.#before;
    this.#before = context;
    const isSame =
      leader === before?.leader &&
      group === before.group &&
      shown === before.shown &&
      unapplied === before.unapplied &&
      configurations === before.configurations;
    // A server without a leader takes a step at each timeout.
    if (isSame && leader !== null && (this.#problem || !awaitsPeers(context))) return;
    const now = this.#parts.clock.now();
    this.#leaderlessSince = leader === null ? (this.#leaderlessSince ?? now) : undefined;
    if (leader !== null) this.#hasLoggedWait = false;
    else if (context.votesGranted !== before?.votesGranted)
      for (const voter of context.votesGranted) this.#grantedAt.set(voter, now);
    const leaderlessMs = now - (this.#leaderlessSince ?? now);
    const hadProblem = this.#problem !== undefined;
    this.#problem = this.#problemOf(context, leaderlessMs);
    if (this.#problem) this.#warn(this.#problem);
    else if (hadProblem) {
      this.#warnings.clear();
      // The problem has explained the time without a leader so far.
      this.#hasLoggedWait = leader === null;
    } else if (leaderlessMs >= JOINING_MS) this.#warnOfNoLeader(context);
  }

  #problemOf(context: RaftContext, leaderlessMs: number): SynodError | undefined {
    const { system, errors } = this.#parts;
    const { unapplied, group } = context;
    const required = requiredVersion(context);
    if (group && group.version < required)
      return errors.versionOutdated(this.#name, system.node, group.version, required);
    if (unapplied && !unapplied.differs) return errors.entryUnapplied(this.#name, system.node, unapplied);
    if (unapplied && leaderlessMs >= REPAIR_MS)
      return errors[unapplied.isReplay ? 'replayDiffers' : 'stateDiffers'](this.#name, system.node, unapplied.index);
    const finding = findingOf(context, leaderlessMs);
    if (finding) return errors.groupMismatch(this.#name, system.node, finding);
    const learners = (Object.keys(context.configurations.at(-1)?.learners ?? {}) as Address[]).map(nodeOf);
    const isOverdue = awaitsPeers(context) && learners.length > 0 && this.#parts.clock.now() >= this.#joiningEndsAt;
    return isOverdue ? errors.waitsForPeers(this.#name, learners) : undefined;
  }

  #warnOfMissingPeers({ peers, configurations }: RaftContext): void {
    if (this.#parts.clock.now() < this.#peersDueAt) return;
    this.#peersDueAt = Number.POSITIVE_INFINITY;
    const missing = peers.filter((peer) => configurations.at(-1)?.learners[peer] === null).map(nodeOf);
    if (missing.length > 0) this.#warn(this.#parts.errors.peersMissing(this.#name, missing));
  }

  #warnOfNoLeader(context: RaftContext): void {
    const { configurations } = context;
    const { system, errors, peers } = this.#parts;
    const voters = (Object.keys(configurations.at(-1)?.voters ?? {}) as Address[]).map(nodeOf);
    const { code, message } = this.wait ?? {};
    const wait = code && { code, message: `${message} ${RECOVERY_HINT}` };
    if (voters.length === 0) this.#warn(errors.notAdded(this.#name, system.node));
    else if (wait && isEmptyServer(context) && silentFounders(context).length > 0) this.#warn(wait);
    else if (peers && voters.some((node) => node !== system.node && !peers.includes(node)))
      this.#warn(errors.peersIgnored(this.#name, voters));
    else if (wait && !this.#hasLoggedWait) {
      this.#hasLoggedWait = true;
      this.#internals.host.warn(wait.code, wait.message);
    }
  }

  #warn({ code, message }: Pick<SynodError, 'code' | 'message'>): void {
    if (!this.#warnings.has(message)) this.#internals.host.warn(code, message);
    this.#warnings.add(message);
  }
}
