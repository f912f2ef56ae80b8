import { type AppliedEntry, applyCommand } from '@synod/machines/internal/raft';
import type { RaftContext, StateMachine } from '@synod/machines/raft';
import type { Clock } from '@synod/runtime';
import { type Subscription, takeWhile } from 'rxjs';
import type { RaftActor } from '../detector.ts';
import type { AnswerHash } from './answers.ts';
import { HashSum } from './hash-sum.ts';

interface PinnedState<State> {
  readonly index: number;
  readonly state: () => State;
  /** Set if the state is no copy. No command may then be applied to it, and its hash counts only while this holds. */
  readonly isUnchanged?: (() => boolean) | undefined;
}

/** A replica on this node, and the means to hash its state. */
export interface HashableReplica<State> {
  readonly replica: {
    readonly actor: RaftActor;
    readonly context: RaftContext;
    readonly state: State;
  };
  readonly machine: StateMachine<State>;
  /** Lists the content of a state, in any order. An undefined item only gives the chance to pause. */
  readonly itemsOf: (state: State) => Iterable<string | undefined>;
  /** Keeps the present state, if `apply` may change it in place. */
  readonly pin?: () => PinnedState<State> | undefined;
  /** Whether the replica has stopped at a command that had another outcome on the leader. */
  readonly hasStopped?: () => boolean;
  /** The hashes of the recent answers, if they are compared too. */
  readonly answers?: () => AnswerHash[];
}

/**
 * Characters hashed between two pauses, which takes one or two milliseconds. Each item or command counts as
 * `ITEM_UNITS` extra characters, and an undefined item as `VISIT_UNITS`.
 */
const SLICE_UNITS = 262_144;
const ITEM_UNITS = 512;
const VISIT_UNITS = 32;
const PAUSE_MS = 10;

/** How long a replica may take to reach the index of a comparison, in milliseconds. */
const REACH_MS = 3_000;

/**
 * The state of a replica at one index, and the entries that it applies afterwards. Replicas apply entries in batches of
 * different sizes, so under load they may never stop at the same index. A checkpoint rebuilds the state at any later
 * index.
 */
export class Checkpoint<State> {
  readonly index: number;
  /** The number of slices that the work has taken so far. */
  slices = 0;
  readonly #source: HashableReplica<State>;
  readonly #clock: Clock;
  readonly #state: () => State;
  readonly #pinned: PinnedState<State> | undefined;
  readonly #entries: AppliedEntry[] = [];
  readonly #following: Subscription;
  #units = 0;
  #isClosed = false;

  constructor(source: HashableReplica<State>, clock: Clock) {
    const { replica } = source;
    this.#source = source;
    this.#clock = clock;
    const { state } = replica;
    const pinned = source.pin?.();
    this.index = Math.max(replica.context.lastApplied, pinned?.index ?? 0);
    this.#state = pinned?.state ?? (() => state);
    this.#pinned = pinned;
    // An installed snapshot skips entries, so the entries after it are of no use.
    const events$ = replica.actor.emitted$.pipe(takeWhile(({ type }) => type !== 'snapshotInstalled'));
    this.#following = events$.subscribe((event) => {
      if (event.type !== 'applied') return;
      for (const entry of event.entries) if (entry.index > this.#reached) this.#entries.push(entry);
    });
  }

  /** Returns the hash of the state at `index`, or undefined if the replica does not get there in time. Call it once. */
  async hashAt(index: number): Promise<string | undefined> {
    if (this.#source.hasStopped?.()) return 'stopped';
    const state = await this.#stateAt(index);
    if (state === undefined) return undefined;
    const sum = new HashSum();
    for (const item of this.#source.itemsOf(state)) {
      if (item !== undefined) sum.add(item);
      if (this.#isSliceOver(item === undefined ? VISIT_UNITS : ITEM_UNITS + item.length) && !(await this.#pause()))
        return undefined;
    }
    return sum.toString();
  }

  /** Ends the work at its next pause. */
  close(): void {
    this.#isClosed = true;
    this.#following.unsubscribe();
  }

  get #reached(): number {
    return this.#entries.at(-1)?.index ?? this.index;
  }

  async #stateAt(index: number): Promise<State | undefined> {
    const { replica, machine } = this.#source;
    const deadline = this.#clock.now() + REACH_MS;
    const isThere = () => replica.context.lastApplied === index;
    while (this.#reached < index && !isThere() && this.#clock.now() < deadline) if (!(await this.#pause())) break;
    this.#following.unsubscribe();
    if (isThere() && !this.#pinned) return replica.state;
    if (this.#pinned?.isUnchanged) return this.#pinned.isUnchanged() && isThere() ? this.#state() : undefined;
    if (index < this.index || this.#reached < index) return undefined;
    let state = this.#state();
    for (const { index: at, entry } of this.#entries.splice(0)) {
      if (at > index) break;
      if (entry.kind === 'command' && typeof entry.error !== 'string')
        [state] = applyCommand(machine, state, entry.command, at);
      if (this.#isSliceOver(ITEM_UNITS) && !(await this.#pause())) return undefined;
    }
    return state;
  }

  #isSliceOver(units: number): boolean {
    this.#units += units;
    if (this.#units < SLICE_UNITS) return false;
    this.slices += this.#units / SLICE_UNITS;
    this.#units = 0;
    return true;
  }

  /** Yields to requests. Returns whether to continue hashing. */
  async #pause(): Promise<boolean> {
    await new Promise<void>((resolve) => this.#clock.setTimer(resolve, PAUSE_MS));
    return !this.#isClosed && (this.#pinned?.isUnchanged?.() ?? true);
  }
}
