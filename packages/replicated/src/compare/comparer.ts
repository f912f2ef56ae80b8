import { address } from '@synod/protocol';
import { type Clock, type System, systemClock, type Timer } from '@synod/runtime';
import { logOf } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { askRequestHandler, startRequestHandler } from '../request-handler.ts';
import type { AnswerHash } from './answers.ts';
import { Checkpoint, type HashableReplica } from './checkpoint.ts';
import { laterComparison, type ReplicaComparison, verdictOfComparison } from './comparison.ts';
import { type ComparisonReply, type ComparisonRequest, ComparisonRound, comparisonRequest } from './round.ts';

/** A node answers each question within `WORK_MS`, and the coordinator waits `ANSWER_MS`. In milliseconds. */
const WORK_MS = 500;
const ANSWER_MS = 2_500;

/** How long a checkpoint is kept after the last question about it, in milliseconds. */
const KEEP_MS = 10_000;

/**
 * Each hashed slice adds this many milliseconds to the minimum pause between comparisons. This limits hashing to 1–2
 * % of a core.
 */
const REST_MS = 150;

interface ComparerOptions {
  readonly system: System;
  /** The name of the Raft actor. Default `raft`. */
  readonly name?: string;
  readonly clock?: Clock;
  /** The pause between comparisons, in milliseconds. */
  readonly intervalMs: number;
  /** The pause while all replicas are equal and apply nothing. Default `intervalMs`. */
  readonly idleMs?: number;
}

/** A store as the comparer sees it. A store with one Raft group has the one shard 0. */
export interface ComparableStore<State> {
  readonly shards: number;
  /** The voters of the store, and those of a shard. */
  readonly members: () => readonly string[];
  readonly nodesOf: (shard: number) => readonly string[];
  readonly local: (shard: number) => HashableReplica<State> | undefined;
  /** Called with each result that this node keeps. */
  readonly compared?: (result: ReplicaComparison) => void;
}

/** The checkpoint that one coordinator has asked for. */
interface Held<State> {
  readonly shard: number;
  readonly checkpoint: Checkpoint<State>;
  readonly answers: AnswerHash[] | undefined;
  expiry?: Timer;
  work?: { readonly index: number; readonly hash: Promise<string | undefined> };
}

/** Starts the comparisons of a node, unless `compareIntervalMs` is missing. */
export async function startComparer<State>(
  options: Omit<ComparerOptions, 'intervalMs'> & { readonly compareIntervalMs?: number },
  store: ComparableStore<State>,
): Promise<ReplicaComparer<State> | undefined> {
  if (options.compareIntervalMs === undefined) return undefined;
  const comparer = new ReplicaComparer({ ...options, intervalMs: options.compareIntervalMs }, store);
  await comparer.start();
  return comparer;
}

/**
 * Takes part in comparisons of replicas, and coordinates one when no other node has done so for an interval.
 * The coordinator need not be a leader.
 */
export class ReplicaComparer<State> {
  readonly #options: ComparerOptions;
  readonly #handlerName: string;
  readonly #store: ComparableStore<State>;
  readonly #clock: Clock;
  /** The checkpoints, keyed by coordinator. */
  readonly #held = new Map<string, Held<State>>();
  /** The last result of each shard, and the number of slices that hashing took. */
  readonly #results = new Map<number, ReplicaComparison>();
  readonly #slices = new Map<number, number>();
  #handler: { stop(): Promise<void> } | undefined;
  #timer: Timer | undefined;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<ReplicaComparison[]> | undefined;
  #comparedAt = 0;
  #isClosed = false;

  constructor(options: ComparerOptions, store: ComparableStore<State>) {
    this.#options = options;
    this.#handlerName = `${options.name ?? 'raft'}.hashes`;
    this.#store = store;
    this.#clock = options.clock ?? systemClock;
  }

  async start(): Promise<void> {
    const { system } = this.#options;
    this.#handler = await startRequestHandler(system, this.#handlerName, comparisonRequest, (asked) =>
      this.#answer(asked).catch((error: unknown) => {
        // Hashing runs the user's code, whose failure must not stop the system.
        logOf(system)?.warn(
          'REPLICAS_NOT_COMPARED',
          `${this.#handlerName} cannot hash its state: ${describeError(error)}`,
        );
        return null;
      }),
    );
    this.#schedule();
    void system.closed.then(() => this.close());
  }

  /** The last result for each shard of which this node is a voter. */
  get results(): ReplicaComparison[] {
    const isHeld = ({ shard }: ReplicaComparison) => this.#store.nodesOf(shard).includes(this.#options.system.node);
    return [...this.#results.values()].filter(isHeld).sort((a, b) => a.shard - b.shard);
  }

  /** Compares all shards in a round that begins after the call. Callers that wait for the same round share it. */
  compare = (): Promise<ReplicaComparison[]> => {
    this.#next ??= this.#running.then(() => {
      this.#next = undefined;
      return this.#round();
    });
    this.#running = this.#next.catch(() => {});
    return this.#next;
  };

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const coordinator of this.#held.keys()) this.#release(coordinator);
    await this.#handler?.stop();
  }

  async #round(): Promise<ReplicaComparison[]> {
    const { system } = this.#options;
    const round = new ComparisonRound({
      coordinator: system.node,
      ask: async (node, asked) =>
        this.#isClosed ? null : askRequestHandler(system, address(this.#handlerName, node), asked, ANSWER_MS),
      now: () => this.#clock.wall?.() ?? Date.now(),
    });
    const results: ReplicaComparison[] = [];
    for (let shard = 0; shard < this.#store.shards; shard++)
      results.push(await round.compare(shard, this.#store.nodesOf(shard).toSorted()));
    return results;
  }

  /** Each question restarts the timer. Nodes wait for different times, so one coordinates and the rest only answer. */
  #schedule(): void {
    this.#timer?.cancel();
    if (this.#isClosed) return;
    const { system } = this.#options;
    const voters = this.#store.members().toSorted();
    const rank = voters.includes(system.node) ? voters.indexOf(system.node) : voters.length;
    const restMs = REST_MS * [...this.#slices.values()].reduce((sum, slices) => sum + slices, 0);
    const due = () => {
      (this.#store.members().includes(system.node) && !this.#isIdle() ? this.compare() : Promise.resolve())
        .catch((error: unknown) => system.failed('Comparing the replicas', error))
        .finally(() => this.#schedule());
    };
    this.#timer = this.#clock.setTimer(due, Math.max(this.#options.intervalMs, restMs) * (1 + rank / 4));
  }

  #isIdle(): boolean {
    const { results } = this;
    const isCurrent = (result: ReplicaComparison) =>
      verdictOfComparison(result) === 'equal' &&
      result.notCompared.length === 0 &&
      result.index === this.#store.local(result.shard)?.replica.context.lastApplied;
    const isRecent = this.#clock.now() - this.#comparedAt < (this.#options.idleMs ?? 0);
    return isRecent && results.length > 0 && results.every(isCurrent);
  }

  async #answer(asked: ComparisonRequest): Promise<ComparisonReply> {
    const { coordinator, shard } = asked;
    // A node that was removed may not know it, and would compare the wrong nodes.
    if (!this.#store.members().includes(coordinator)) return null;
    const source = this.#isClosed ? undefined : this.#store.local(shard);
    if (asked.type !== 'hash') this.#release(coordinator);
    this.#schedule();
    if (!source) return null;
    if (asked.type === 'result') {
      const result = laterComparison(this.#results.get(shard), asked.result);
      this.#results.set(shard, result);
      this.#comparedAt = this.#clock.now();
      this.#store.compared?.(result);
      return null;
    }
    if (asked.type === 'checkpoint')
      this.#held.set(coordinator, {
        shard,
        checkpoint: new Checkpoint(source, this.#clock),
        answers: source.answers?.(),
      });
    const held = this.#held.get(coordinator);
    if (held?.shard !== shard) return null;
    held.expiry?.cancel();
    held.expiry = this.#clock.setTimer(() => this.#release(coordinator), KEEP_MS);
    return asked.type === 'hash' ? this.#hash(held, asked.index) : held.checkpoint.index;
  }

  #hash(held: Held<State>, index: number): Promise<ComparisonReply> | ComparisonReply {
    held.work ??= { index, hash: held.checkpoint.hashAt(index) };
    const { work, answers } = held;
    // A late message of an earlier round may have named another index.
    if (work.index !== index) return null;
    return new Promise((resolve, reject) => {
      const timer = this.#clock.setTimer(() => resolve('working'), WORK_MS);
      work.hash
        .then((hash) => {
          if (hash !== undefined) this.#slices.set(held.shard, held.checkpoint.slices);
          resolve(hash || answers ? { ...(hash && { hash }), ...(answers && { answers }) } : null);
        }, reject)
        .finally(() => timer.cancel());
    });
  }

  #release(coordinator: string): void {
    const held = this.#held.get(coordinator);
    held?.expiry?.cancel();
    held?.checkpoint.close();
    this.#held.delete(coordinator);
  }
}
