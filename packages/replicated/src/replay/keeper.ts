import type { RaftContext, RaftSettings, StateMachine as RaftStateMachine } from '@synod/machines/raft';
import type { Clock, System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { SchemaChecker } from '../commands/schema.ts';
import { Checkpoint } from '../compare/checkpoint.ts';
import { itemsOfState } from '../compare/items.ts';
import type { Replica } from '../replica.ts';
import { type AdaptedMachine, type StateMachine, toRaftStateMachine } from '../state-machine.ts';
import { versionOf } from '../versions.ts';
import { checkReplay, HASHED_STATE, type HashedState } from './check.ts';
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
 * stores hashes of the state, in the leader's entries or, if that is too costly, beside the log.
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

  constructor(parts: KeeperParts<State, Command, Answer>) {
    this.#parts = parts;
  }

  /** Call before the replica starts. @throws SynodError `REPLICATED_REPLAY_DIFFERS`. */
  checkReplay(raft: Partial<RaftSettings> | undefined): Promise<void> {
    const { system, name, stateMachine } = this.#parts;
    const createMachine = () =>
      toRaftStateMachine(stateMachine, new SchemaChecker(stateMachine)) as RaftStateMachine<State>;
    return checkReplay({ system, name, raft, version: versionOf(stateMachine), createMachine, itemsOf: this.#itemsOf });
  }

  start(replica: Replica<State, Command, unknown>): void {
    this.#replica = replica;
    this.#schedule(this.#lacksBase ? 0 : INTERVAL_MS);
    void this.#parts.system.closed.then(() => this.#stop());
  }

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
    replica.actor.send({ type: 'snapshot.request' });
    // Without the snapshot, the next start tests the log.
    await replica.flush(SAVE_MS).catch(() => {});
  }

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
    if (!replica || replica.problem || this.#isInDoubt) return 0;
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
