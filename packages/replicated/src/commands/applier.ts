import { sizeOf } from '@synod/machines/internal/raft';
import type { StateMachine as RaftStateMachine } from '@synod/machines/raft';
import { assert } from '@synod/protocol';
import { checkSerialisable, packValue, unpackValue } from '@synod/runtime/internal';
import { describeError } from '@synod/statechart/internal';
import * as v from 'valibot';
import { copyOf, shareObjects } from './copy.ts';
import { StateFreezer } from './freezer.ts';
import { lossIn } from './losses.ts';
import { ImpureApply, refuseImpure } from './purity.ts';
import { RehearsedResults } from './rehearsed-results.ts';
import { packedSnapshots } from './snapshots.ts';
import { LARGE_BYTES, SpareState } from './spare-state.ts';

/** The result of a command: its answer, or the message of the error that `apply` threw. */
export type CommandOutcome<Answer> = { readonly answer: Answer } | { readonly error: string };

/** Largest size of a command and of an answer, so that each fits into a message. */
export const MAX_PAYLOAD_BYTES = 1_048_576;

/** The size up to which a state that is not frozen is copied again after each exception of `apply`. */
const MAX_RENEWED_BYTES = 1_048_576;

/** The size up to which a state is restored for a test. A larger one would block the process for too long. */
const MAX_TESTED_BYTES = 262_144;

type Codec<State> = NonNullable<RaftStateMachine<State>['snapshots']>;

interface AppliedMachine<State, Command, Answer>
  extends Pick<RaftStateMachine<State, Command, Answer>, 'initial' | 'apply' | 'isRead'> {
  readonly snapshots?: Codec<State> | undefined;
  readonly isImmutable?: boolean;
}

/** Calls a user's `apply`, so that the state which a replica keeps gets each committed command once, and no other. */
export class CommandApplier<State, Command, Answer> {
  readonly snapshots: Codec<State>;
  /** The index of the last committed command that was passed to `apply`, even if that threw. */
  lastTried = 0;
  /** Why `snapshots` cannot make a second copy of a state, if they cannot. */
  readonly copyProblem: string | undefined;
  readonly #machine: AppliedMachine<State, Command, Answer>;
  readonly #codec: Codec<State>;
  readonly #freezer = new StateFreezer();
  readonly #results: RehearsedResults<State, Command, CommandOutcome<Answer>>;
  readonly #spare: SpareState<State, Command, CommandOutcome<Answer>>;
  #bytes = 0;
  /** The index of the command for which `apply` is being watched. A new spare gets earlier commands meanwhile. */
  #watchedIndex: number | undefined;
  /** The kept state after the last command. Undefined if none has followed the last restore. */
  #latest: { readonly state: State; readonly index: number } | undefined;

  constructor(machine: AppliedMachine<State, Command, Answer>) {
    this.#machine = machine;
    // Commands can nest a state ever deeper, because the freezer visits only new objects. A restore must accept that.
    this.#codec = machine.snapshots ?? packedSnapshots((state) => this.#freezer.freeze(state, 'state', -Infinity));
    this.#frozen(machine.initial);
    if (machine.snapshots && this.#mayChangeInPlace) this.copyProblem = this.#findCopyProblem();
    this.#results = new RehearsedResults(this.run);
    this.#spare = new SpareState({
      apply: this.run,
      copy: (state) => this.#pin(state)(),
      bytes: () => this.#bytes,
      maxRenewedBytes: machine.snapshots ? MAX_RENEWED_BYTES : 0,
    });
    const { part = v.unknown() } = this.#codec;
    this.snapshots = {
      // The schema's output could lack fields that `save` has written.
      part: v.custom((value) => v.is(part, value), 'does not fit snapshots.part'),
      save: (state, maxBytes) => {
        this.#spare.renew();
        return this.#ownParts(this.#codec.save(state, maxBytes));
      },
      restore: (parts) => this.#startAt(this.#restored(this.#ownParts(parts))),
    };
  }

  /** The state of a server without a snapshot. A server that restarts within its process needs it again. */
  initial(): State {
    const { initial, snapshots } = this.#machine;
    // Stored logs rely on a copy that shares no objects: `apply` may change one of two equal buffers in place.
    const separate = this.#copies && !snapshots ? (unpackValue(packValue(initial)) as State) : initial;
    return this.#startAt(this.#pin(separate)());
  }

  /**
   * Pins the kept state, unless it is immutable. A change in place also shows in the actor's last snapshot, which may
   * be of an earlier step. So the result has the index of the last command.
   * Copying a large state would block the process, so it stays valid only until the next command.
   */
  pinKept(published: State) {
    if (!this.#mayChangeInPlace) return undefined;
    const latest = this.#latest;
    const { state, index } = latest ?? { state: published, index: 0 };
    if (this.#copies && this.#bytes <= LARGE_BYTES) return { index, state: this.#pin(state) };
    return { index, state: () => state, isUnchanged: () => this.#latest === latest };
  }

  /** Whether all states so far are plain data that never changes. */
  get isFrozen(): boolean {
    return !this.#machine.snapshots && !this.#mayChangeInPlace;
  }

  /** The state after the last rehearsal, which has returned `result`. Undefined if it is not at hand. */
  rehearsedState(result: State) {
    const rehearsed = this.#spare.resolve(result);
    return rehearsed && { state: rehearsed.state, isFrozen: this.isFrozen };
  }

  /** Replaces a spare that may be wrong, but a large one only if `isUrgent`. Returns the bytes that this copies. */
  renewSpare(isUrgent: boolean): number {
    return (isUrgent || this.#bytes <= LARGE_BYTES) && this.#spare.renewNow() ? this.#bytes : 0;
  }

  /** Call when a follower asks for the state. The hashes that it lacks may be those of a spare that differs. */
  dropSpare(): void {
    this.#spare.drop();
  }

  /** Saves and restores the kept state if it is small, and describes the first difference that this makes. */
  findLoss(published: State): string | undefined {
    if (this.copyProblem || this.#bytes > MAX_TESTED_BYTES) return undefined;
    const state = this.#latest ? this.#latest.state : published;
    try {
      const parts = this.#ownParts(this.#codec.save(state));
      if (this.#bytes > MAX_TESTED_BYTES) return undefined;
      const loss = lossIn(state, this.#restored(parts.map((part) => unpackValue(packValue(part)))));
      return loss && `state${loss}`;
    } catch (error) {
      return `saving or restoring it throws: ${describeError(error)}`;
    }
  }

  #findCopyProblem(): string | undefined {
    const copy = () => this.#pin(this.#machine.initial)();
    try {
      return shareObjects(copy(), copy()) ? 'restore returns the same objects again' : undefined;
    } catch (error) {
      return `save or restore throws for the initial state: ${describeError(error)}`;
    }
  }

  /** Returns a function, to be called once, that gives `state` as it is now. */
  #pin(state: State): () => State {
    if (!this.#copies) return () => state;
    const parts = this.#ownParts(this.#codec.save(state));
    return () => this.#restored(parts);
  }

  /** Calls `apply` and checks its result. Raft turns an exception into the outcome `{ error }`. */
  readonly run = (state: State, command: Command, index: number): readonly [State, CommandOutcome<Answer>] => {
    const machine = this.#machine;
    // The command and the answer may share objects with the state, which must not be frozen if the state is not.
    // A read gives nothing to the state, so its Dates must not make the freezer ask for copies.
    const isRead = machine.isRead?.(command);
    const own = machine.snapshots || isRead ? copyOf(command) : this.#freezer.freeze(copyOf(command), 'command');
    const apply = () => machine.apply(state, own, index);
    const result = index === this.#watchedIndex && !isRead ? refuseImpure(apply) : apply();
    assert(Array.isArray(result) && result.length === 2, 'apply must return [state, answer]');
    const [next, answer] = result as readonly [State, Answer];
    assert(next === state || !isRead, 'apply changed the state for a command that isRead calls a read');
    checkSerialisable(answer, 'the answer');
    assert(sizeOf(answer) <= MAX_PAYLOAD_BYTES, `the answer is larger than ${MAX_PAYLOAD_BYTES} bytes`);
    return [this.#frozen(next), { answer: this.#freezer.freeze(copyOf(answer), 'answer') }];
  };

  /**
   * `isWatched`: the command fails if `apply` reads the clock or draws a random number. That is only for new commands,
   * because one that a log has must keep its outcome.
   */
  rehearse(
    state: State,
    command: Command,
    index: number,
    isWatched: boolean,
  ): readonly [State, CommandOutcome<Answer>] {
    if (isWatched) this.#watchedIndex = index;
    try {
      return (this.#copies ? this.#spare : this.#results).rehearse(state, command, index);
    } catch (error) {
      // `apply` has run to its end, so even a large spare must go.
      if (error instanceof ImpureApply) this.#spare.drop();
      throw error;
    } finally {
      this.#watchedIndex = undefined;
    }
  }

  endRehearsal(): void {
    this.#results.reset();
    this.#spare.reset();
  }

  apply(state: State, command: Command, index: number): readonly [State, CommandOutcome<Answer>] {
    if (this.#machine.isRead?.(command)) return this.run(state, command, index);
    this.lastTried = index;
    const needsSpare = this.#copies && !this.#results.has(index);
    const result = (needsSpare ? this.#spare : this.#results).apply(state, command, index);
    this.#latest = { state: result[0], index };
    return result;
  }

  get #mayChangeInPlace(): boolean {
    const { isImmutable, snapshots } = this.#machine;
    return isImmutable !== true && (!!snapshots || this.#freezer.hasLeftUnfrozen);
  }

  get #copies(): boolean {
    return this.#mayChangeInPlace && this.copyProblem === undefined;
  }

  #frozen(state: State): State {
    return this.#machine.snapshots ? state : this.#freezer.freeze(state, 'state');
  }

  #startAt(state: State): State {
    this.#latest = undefined;
    this.#results.reset();
    if (this.#copies) this.#spare.replace(state);
    return state;
  }

  #restored(parts: readonly unknown[]): State {
    const state = this.#codec.restore(parts);
    return state === undefined ? this.#machine.initial : state;
  }

  /** Returns parts that share no object with a state that may change, and notes their size. */
  #ownParts(parts: Iterable<unknown>): unknown[] {
    const { isImmutable, snapshots } = this.#machine;
    const own = snapshots && isImmutable !== true ? Array.from(parts, copyOf) : [...parts];
    // Beyond the largest limit, the size does not matter.
    this.#bytes = own.reduce((sum: number, part) => (sum > LARGE_BYTES ? sum : sum + sizeOf(part)), 0);
    return own;
  }
}
