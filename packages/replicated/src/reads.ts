import type { ReadRequest } from '@synod/machines/internal/raft';
import type { ReadReply } from '@synod/machines/raft';
import type { Clock } from '@synod/runtime';
import type { LeaderClient, RequestFailure } from './leader.ts';
import type { BatchScheduler } from './rounds.ts';

/**
 * How long a read waits for this node's copy of the state, in milliseconds.
 * It may lag for long: a node whose disk is full, or that was removed, gets no more entries.
 */
const LAG_MS = 200;

/** Milliseconds for which reads go to the leader after the local replica has lagged. */
const LEADER_FALLBACK_MS = 1_000;

/** One ReadRequest, shared by all reads that have arrived since the previous one. */
interface ReadBatch {
  readonly request: ReadRequest;
  /** The earliest deadline of these reads. */
  deadline: number;
  reads: number;
  /** Resolves with undefined once this node is up to date, or with the failure. */
  readonly answered: Promise<RequestFailure | undefined>;
  readonly answer: (failure: RequestFailure | undefined) => void;
}

export interface ReadBarrierDeps {
  readonly leader: LeaderClient;
  readonly clock: Clock;
  readonly rounds: BatchScheduler;
}

/**
 * Makes reads from the local replica linearizable. A read gets the leader's commit index and waits until the replica
 * has applied it (Raft dissertation §6.4). Reads that arrive meanwhile share the next request.
 */
export class ReadBarrier {
  readonly #parts: ReadBarrierDeps;
  #next: ReadBatch | undefined;
  #fallbackUntil = 0;

  constructor(parts: ReadBarrierDeps) {
    this.#parts = parts;
  }

  /** Waits up to `LAG_MS` for this node to apply all commands acknowledged before the call. Returns whether it has. */
  async isUpToDate(deadline: number): Promise<boolean> {
    const { clock } = this.#parts;
    const now = clock.now();
    if (now < this.#fallbackUntil) return false;
    const failure = await this.catchUp(Math.min(deadline, now + LAG_MS));
    if (failure) this.#fallbackUntil = clock.now() + LEADER_FALLBACK_MS;
    return failure === undefined;
  }

  /**
   * Waits until this node has every command that was acknowledged before the call.
   * Returns the failure if `deadline` passes first.
   */
  async catchUp(deadline: number): Promise<RequestFailure | undefined> {
    const { clock } = this.#parts;
    for (;;) {
      const batch = this.#next ?? this.#gather(deadline);
      batch.deadline = Math.min(batch.deadline, deadline);
      batch.reads++;
      this.#parts.rounds.count();
      this.#parts.leader.join(batch.request);
      const failure = await batch.answered;
      // Retry only if the batch timed out on another read's earlier deadline. Other failures apply to all its reads.
      const isOnlyLate = clock.now() >= batch.deadline && batch.deadline < deadline;
      if (!failure || !isOnlyLate) return failure;
    }
  }

  #gather(deadline: number): ReadBatch {
    let answer: ReadBatch['answer'] = () => {};
    const answered = new Promise<RequestFailure | undefined>((resolve) => {
      answer = resolve;
    });
    const batch: ReadBatch = { request: { type: 'ReadRequest' }, deadline, reads: 0, answered, answer };
    this.#next = batch;
    this.#parts.rounds.add({ size: () => batch.reads, send: () => this.#ask(batch) });
    return batch;
  }

  async #ask(batch: ReadBatch): Promise<void> {
    this.#next = undefined;
    const { request } = batch;
    const { reply, ...rest } = await this.#parts.leader.request<ReadReply>(request, batch.deadline, { own: true });
    batch.answer(reply ? undefined : rest);
  }
}
