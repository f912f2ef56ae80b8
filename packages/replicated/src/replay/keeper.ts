import type { FinalSnapshot } from '@synod/machines/internal/raft';
import type { RaftContext, RaftSettings, StateMachine as RaftStateMachine } from '@synod/machines/raft';
import type { Clock, System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { SchemaChecker } from '../commands/schema.ts';
import { Checkpoint } from '../compare/checkpoint.ts';
import { itemsOfState } from '../compare/items.ts';
import type { Replica } from '../replica.ts';
import { type AdaptedMachine, type StateMachine, toRaftStateMachine } from '../state-machine.ts';
import { versionOf } from '../versions.ts';
import { checkReplay, HASHED_STATE, type HashedState, type Replay, saveFinalState } from './check.ts';
import { keepRepaired } from './repair.ts';
import { StateHasher } from './state-hasher.ts';

/** The pause between two hashes, and what each hashed slice adds to it. In milliseconds. */
const INTERVAL_MS = 5_000;
const REST_MS = 150;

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

/** Whether the last command after index `after` has no hash in its entry. */
function lacksHash({ log, lastApplied, lastIncludedIndex }: RaftContext, after: number): boolean {
  for (let index = lastApplied; index > Math.max(after, lastIncludedIndex); index--) {
    const entry = log.at(index - 1);
    if (entry?.kind === 'command') return entry.hash === undefined;
  }
  return false;
}

/**
 * Keeps a replica's past from changing with its code. It writes a snapshot when the replica stops. For a crash, it
 * stores hashes of the state, in the leader's entries or, if that is too costly, beside the log. A replica whose
 * state lacks the hash of an entry takes another state.
 */
export class PastKeeper<State, Command, Answer> {
  readonly #parts: KeeperParts<State, Command, Answer>;
  readonly #itemsOf = (state: State) => itemsOfState(state, this.#parts.stateMachine.snapshots);
  readonly #hasher = new StateHasher(this.#itemsOf);
  #replica: Replica<State, Command, unknown> | undefined;
  #timer: Timer | undefined;
  #checkpoint: Checkpoint<State> | undefined;
  #hashedIndex = 0;
  #isClosed = false;
  #final: FinalSnapshot | undefined;
  #endRepairs: (() => void) | undefined;
  /** The index of the last entry whose hash the state has lacked. */
  #differedAt = 0;
  #savesFinalState = false;

  constructor(parts: KeeperParts<State, Command, Answer>) {
    this.#parts = parts;
  }

  /** Call before the replica starts. @throws SynodError `REPLICATED_REPLAY_DIFFERS`. */
  readonly checkReplay = async (): Promise<void> => {
    this.#final = await checkReplay(this.#replay);
  };

  get #replay(): Replay<State> {
    const { system, name, stateMachine, raft } = this.#parts;
    const createMachine = () =>
      toRaftStateMachine(stateMachine, new SchemaChecker(stateMachine)) as RaftStateMachine<State>;
    return { system, name, raft, version: versionOf(stateMachine), createMachine, itemsOf: this.#itemsOf };
  }

  start(replica: Replica<State, Command, unknown>): void {
    this.#replica = replica;
    this.#schedule(this.#lacksBase ? 0 : INTERVAL_MS);
    const { system, clock } = this.#parts;
    this.#endRepairs = keepRepaired(system, clock, replica.actor, this.#final);
    this.#final = undefined;
    internalsOf(system).afterActors.add(this.finish);
    void system.closed.then(() => this.#stop());
  }

  readonly hasHash = (state: State, hash: string, index: number): boolean => {
    const matches = this.#hasher.matches(state, this.#parts.machine.applier.isFrozen, hash);
    if (!matches) this.#differedAt = index;
    return matches;
  };

  /** Whether the state may be wrong. A change in place shows before the replica publishes its step. */
  readonly differs = (): boolean => this.#differedAt > (this.#replica?.context.lastApplied ?? 0);

  readonly hashRehearsed = (result: State): string | undefined => {
    const rehearsed = this.#isInDoubt ? undefined : this.#parts.machine.applier.rehearsedState(result);
    return rehearsed && this.#hasher.hash(rehearsed);
  };

  /** Replaces the log with a snapshot, unless that is known to lose a part of the state. */
  async close(): Promise<void> {
    const replica = this.#replica;
    if (this.#isClosed || !replica) return;
    this.#stop();
    if (replica.problem || this.#isInDoubt || this.#parts.machine.applier.findLoss(replica.state)) return;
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

  /** Whether the leader's steps could hash just their changes, if only one whole state had been hashed. */
  get #lacksBase(): boolean {
    return this.#parts.machine.applier.isFrozen && !this.#hasher.hasBase;
  }

  #stop(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#endRepairs?.();
    this.#checkpoint?.close();
  }

  #schedule(ms: number): void {
    if (this.#isClosed) return;
    this.#timer = this.#parts.clock.setTimer(async () => {
      this.#hasher.refill();
      // The comparison of replicas logs a state that cannot be hashed, and the system logs a failed disk.
      const slices = await this.#storeHash().catch(() => 0);
      this.#schedule(Math.max(INTERVAL_MS, REST_MS * slices));
    }, ms);
  }

  /** Returns the number of slices that the work has taken. */
  async #storeHash(): Promise<number> {
    const { system, clock, name, machine } = this.#parts;
    const replica = this.#replica;
    if (!replica || replica.problem || this.#isInDoubt || this.differs()) return 0;
    const isNeeded = lacksHash(replica.context, this.#hashedIndex);
    if (!isNeeded && !this.#lacksBase) return 0;
    const { state } = replica;
    const pin = () => machine.applier.pinKept(replica.state);
    const checkpoint = new Checkpoint(
      { replica, machine: machine as RaftStateMachine<State>, itemsOf: this.#itemsOf, pin },
      clock,
    );
    this.#checkpoint = checkpoint;
    const { index } = checkpoint;
    const hash = await checkpoint.hashAt(index).finally(() => checkpoint.close());
    if (hash === undefined || this.#isClosed) return checkpoint.slices;
    if (machine.applier.isFrozen) this.#hasher.continueFrom(state, hash);
    if (!isNeeded || replica.status().disk.state !== 'ready') return checkpoint.slices;
    const value: HashedState = { index, hash };
    const { storage } = internalsOf(system).host;
    await storage.write(name, [{ field: HASHED_STATE, kind: 'value', value }]);
    this.#hashedIndex = index;
    return checkpoint.slices;
  }
}
