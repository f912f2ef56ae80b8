import { endsUnhashed, type FinalSnapshot, owesHash } from '@synod/machines/internal/raft';
import type { RaftSettings, StateMachine as RaftStateMachine } from '@synod/machines/raft';
import { SynodError } from '@synod/protocol';
import type { Clock, System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { Subscription } from 'rxjs';
import { SchemaChecker } from '../commands/schema.ts';
import type { Replica } from '../replica.ts';
import { type AdaptedMachine, type StateMachine, toRaftStateMachine } from '../state-machine.ts';
import type { ReplicaStatus } from '../status.ts';
import { versionOf } from '../versions.ts';
import { checkReplay, type Replay, saveFinalState } from './check.ts';
import { Digest } from './digest.ts';
import { keepRepaired, type Repairs } from './repair.ts';
import { StateHasher } from './state-hasher.ts';

/** How long a hash that is due waits for a command that could carry it, in milliseconds. */
const CARRIER_MS = 20;

/** The pause before a read looks at the state again, in milliseconds. */
const READ_PAUSE_MS = 20;

/** How long a stopping replica waits for its disk to take the snapshot, in milliseconds. */
const SAVE_MS = 2_000;

interface KeeperParts<State, Command, Answer> {
  readonly system: System;
  readonly clock: Clock;
  readonly name: string;
  readonly stateMachine: StateMachine<State, Command, Answer>;
  readonly machine: AdaptedMachine<State, Command, Answer>;
  readonly checker: SchemaChecker;
  readonly raft: Partial<RaftSettings> | undefined;
}

/**
 * Keeps a replica's past from changing with its code. As a leader, it stores hashes of the state in the log: as often
 * as it can afford, and before it stops. A replica whose state lacks the hash of an entry takes another state.
 * A replica that stops stores the result of its whole log.
 */
export class PastKeeper<State, Command, Answer> {
  readonly #parts: KeeperParts<State, Command, Answer>;
  readonly #hasher: StateHasher<State>;
  #replica: Replica<State, Command, unknown> | undefined;
  #steps: Subscription | undefined;
  #timer: Timer | undefined;
  /** Whether the replica is about to stop, so that a hash cannot wait. */
  #isLeaving = false;
  #isClosed = false;
  #final: FinalSnapshot | undefined;
  #repairs: Repairs | undefined;
  /** The index of the last entry whose hash differed from that of this replica's state. */
  #differedAt = 0;
  /** Raft's term at that entry. Undefined once the hash of a later entry has matched. */
  #differedInTerm: number | undefined;
  /** The index of the last snapshot that has replaced the state. */
  #installedAt = 0;
  #savesFinalState = false;

  constructor(parts: KeeperParts<State, Command, Answer>) {
    this.#parts = parts;
    this.#hasher = new StateHasher(parts.stateMachine.snapshots, parts.clock);
  }

  /** Call before the replica starts. @throws SynodError `REPLICATED_REPLAY_DIFFERS`. */
  readonly checkReplay = async (): Promise<number | undefined> => {
    const { differsAt, final } = await checkReplay(this.#replay);
    this.#final = final;
    return differsAt;
  };

  get #replay(): Replay<State> {
    const { system, name, stateMachine, raft } = this.#parts;
    const createMachine = () =>
      toRaftStateMachine(stateMachine, new SchemaChecker(stateMachine)) as RaftStateMachine<State>;
    const hashOf = (state: State) => new Digest(state, stateMachine.snapshots).finish();
    return { system, name, raft, version: versionOf(stateMachine), createMachine, hashOf };
  }

  start(replica: Replica<State, Command, unknown>): void {
    this.#replica = replica;
    this.#steps = replica.actor.snapshots$.subscribe(() => this.#scheduleHash(replica));
    replica.actor.on('snapshotInstalled', ({ index }) => {
      this.#installedAt = index;
    });
    const { system, clock, machine } = this.#parts;
    replica.actor.on('snapshotRequested', () => machine.applier.dropSpare());
    this.#repairs = keepRepaired(system, clock, replica.actor, this.#final);
    this.#final = undefined;
    internalsOf(system).afterActors.add(this.finish);
    void system.closed.then(() => this.#stop());
  }

  readonly hasHash = (state: State, hash: string, index: number, inSlices: boolean): boolean | undefined => {
    const { isFrozen } = this.#parts.machine.applier;
    const matches = this.#hasher.matches({ state, isFrozen }, hash, index, inSlices);
    if (matches === false) this.#differedAt = index;
    if (matches !== undefined) this.#differedInTerm = matches ? undefined : this.#replica?.context.currentTerm;
    return matches;
  };

  /**
   * Whether the state may be wrong. A change in place shows before the replica publishes its step. Code that has
   * lacked the last hash is not trusted with the commands since.
   */
  readonly differs = (): boolean => {
    if (!this.#replica) return false;
    const { log, lastApplied, currentTerm, leader, self } = this.#replica.context;
    if (this.#differedAt > lastApplied) return true;
    const isSuspect = this.#differedInTerm === currentTerm && leader !== self;
    return isSuspect && endsUnhashed(log, Math.max(log.start, this.#installedAt), lastApplied);
  };

  /** Set while the state lacks a hash of the log, and for a short time after its repair. */
  get difference(): ReplicaStatus['difference'] {
    return this.#repairs?.difference();
  }

  /** Pauses a read while `differs`. @throws SynodError `REPLICAS_DIFFER` once its deadline has passed. */
  async pauseRead(deadline: number): Promise<void> {
    const { clock, name, system } = this.#parts;
    if (clock.now() >= deadline) throw untested(name, system.node);
    await new Promise<void>((resolve) => clock.setTimer(resolve, READ_PAUSE_MS));
  }

  readonly hashRehearsed = (result: State): string | undefined => {
    if (this.#isLeaving) return this.hashSlice(result, true) ?? undefined;
    const rehearsed = this.#isInDoubt ? undefined : this.#parts.machine.applier.rehearsedState(result);
    return rehearsed && this.#hasher.hashStep(rehearsed);
  };

  readonly hashSlice = (result: State, isFirst: boolean): string | undefined | null => {
    const { applier } = this.#parts.machine;
    if (isFirst) this.#hasher.cancel();
    if (this.#isInDoubt) return null;
    if (!this.#hasher.hasBegun) {
      this.#hasher.charge(applier.renewSpare(this.#isLeaving));
      const rehearsed = applier.rehearsedState(result);
      // The kept state will be at hand once the rehearsed commands are applied.
      if (!rehearsed) return undefined;
      this.#hasher.begin(rehearsed);
    }
    return this.#hasher.advance(this.#isLeaving);
  };

  /** Call before the replica hands over its leadership. Its successor may run other code. */
  leave(): void {
    const replica = this.#replica;
    if (this.#isClosed || replica?.status().role !== 'leader' || replica.context.peers.length === 0) return;
    this.#isLeaving = true;
    replica.actor.send({ type: 'hash.request' });
  }

  /** Replaces the log with a snapshot, unless that is known to lose a part of the state. */
  async close(): Promise<void> {
    const replica = this.#replica;
    if (this.#isClosed || !replica) return;
    this.#stop();
    // Code that has not reached a hash of the log must not add one.
    if (replica.problem || replica.context.unapplied || this.#isInDoubt) return;
    if (this.#parts.machine.applier.findLoss(replica.state)) return;
    this.#savesFinalState = replica.status().disk.state === 'ready';
    replica.actor.send({ type: 'snapshot.request' });
    // Without the snapshot, the next start tests the log.
    await replica.flush(SAVE_MS).catch(() => {});
  }

  /** Call after `close` and the replica's last step. Its log may have commands that the snapshot lacks. */
  readonly finish = async (): Promise<void> => {
    const isDue = internalsOf(this.#parts.system).afterActors.delete(this.finish) && this.#savesFinalState;
    // Without the final state, the next start tests the log.
    if (isDue && !this.#isInDoubt) await saveFinalState(this.#replay).catch(() => {});
  };

  /** Whether this code has got a command that its own schema refuses. Newer code must be free to apply that again. */
  get #isInDoubt(): boolean {
    return this.#parts.checker.doubtfulCommands > 0;
  }

  #stop(): void {
    this.#isClosed = true;
    this.#steps?.unsubscribe();
    this.#timer?.cancel();
    this.#repairs?.stop();
  }

  #scheduleHash(replica: Replica<State, Command, unknown>): void {
    const { context, actor } = replica;
    if (this.#timer || !owesHash(context)) return;
    const isUnderWay = context.rehearsal !== 'failed' && context.rehearsal?.isHashing;
    if (this.#isInDoubt && !isUnderWay) return;
    const request = () => {
      this.#timer = undefined;
      // A command may have carried a hash meanwhile, and used up the leader's share.
      if (isUnderWay || this.#hasher.waitMs === 0) actor.send({ type: 'hash.request' });
      else this.#scheduleHash(replica);
    };
    this.#timer = this.#parts.clock.setTimer(request, isUnderWay ? 1 : this.#hasher.waitMs + CARRIER_MS);
  }
}

const untested = (name: string, node: string) =>
  new SynodError(
    'REPLICAS_DIFFER',
    `${node} answers no reads of "${name}", because its code gives the commands other results than the leader's. Read on another node until all run the same code.`,
    { details: { name, node } },
  );
