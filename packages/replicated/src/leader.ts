import { type Address, isSynodError, type Message } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import { Backoff, DEFAULT_BACKOFF } from '@synod/runtime/internal/wire';
import type { Observable } from 'rxjs';
import { type AttemptOutcome, type LeaderReply, RequestAttempts } from './attempts.ts';
import type { FailedDisk } from './errors.ts';

/** Exponential backoff between retries. The election of a new leader ends the wait early. */
const RETRY = { ...DEFAULT_BACKOFF, minMs: 25, maxMs: 400, jitter: 0 };

/** The slowest rate at which commands are expected to commit: four transfers, one after the other, at 1 Mbit/s. */
const BYTES_PER_MS = 32;

/** The result of a request that no leader answered. */
export interface RequestFailure {
  /** How many copies of the request may have reached the log. */
  readonly sent: number;
  /** The last error. */
  readonly cause: unknown;
  /** Set if no leader is known and the local disk has failed, so that waiting is pointless. */
  readonly failedDisk?: FailedDisk;
}

/** The result of a request to the leader. `reply` is undefined after a timeout. */
export interface LeaderResult<R> extends RequestFailure {
  readonly reply: R | undefined;
}

export interface LeaderRequestOptions {
  /** How often the request was sent already. Default 0. */
  readonly before?: number;
  /** Sends the request to the local Raft server, which then asks the leader. */
  readonly own?: boolean;
  /** Approximate size of the request's commands. Default 0. */
  readonly bytes?: number;
  /** Ends the request if no copy has left this node. */
  readonly signal?: AbortSignal | undefined;
}

export interface LeaderClientDeps {
  readonly system: Pick<System, 'ask' | 'instruments'>;
  readonly clock: Clock;
  /** This node's own Raft actor. */
  readonly self: Address;
  /** The leader as this node's own Raft actor knows it. */
  readonly known: () => Address | null;
  /** Emits each newly known leader. */
  readonly elected$: Observable<Address>;
  /** Returns the local disk while it is in a failed state. */
  readonly failedDisk: () => FailedDisk | undefined;
  /** Milliseconds until a request that is not answered is sent again. */
  readonly attemptTimeoutMs: number;
}

/** Sends requests to the current leader, and retries after elections and lost messages until a deadline. */
export class LeaderClient {
  readonly #parts: LeaderClientDeps;
  /** The size of the commands that wait for an answer. */
  #bytes = 0;

  constructor(parts: LeaderClientDeps) {
    this.#parts = parts;
  }

  get isKnown(): boolean {
    return this.#parts.known() !== null;
  }

  /**
   * Records in OpenTelemetry that the calling request waits for `part`: a command,
   * or a message that it shares with others.
   */
  join(part: unknown): void {
    this.#parts.system.instruments.spans?.join(part);
  }

  /**
   * Sends `message` to the leader and retries until it is answered or the clock reaches `deadline`.
   * The message must be idempotent or carry a session's sequence number.
   */
  async request<R extends LeaderReply>(
    message: Message,
    deadline: number,
    { before = 0, own = false, bytes = 0, signal }: LeaderRequestOptions = {},
  ): Promise<LeaderResult<R>> {
    const { known, self, failedDisk } = this.#parts;
    const attempts = new RequestAttempts<R>(this.#parts, message, deadline, signal ? [signal] : []);
    const backoff = new Backoff(RETRY, () => 0);
    let hint: Address | null = null;
    let broken: FailedDisk | undefined;
    this.#bytes += bytes;
    while (!attempts.isOver && !(signal?.aborted && before + attempts.sent === 0)) {
      const leader: Address | null = hint ?? known();
      broken = leader === null ? failedDisk() : undefined;
      if (broken) break;
      const hinted: boolean = hint !== null;
      const outcome: AttemptOutcome<R> = leader
        ? await attempts.send(own ? self : leader, leader, this.#patienceMs)
        : undefined;
      hint = null;
      if (outcome === 'superseded') continue;
      // Follow only one hint without a pause, because successive hints may form a cycle.
      if (!hinted && outcome?.leaderHint !== leader) hint = outcome?.leaderHint ?? null;
      if (!hint && !attempts.isOver) await attempts.pause(backoff.next());
    }
    this.#bytes -= bytes;
    const { reply, sent, cause } = attempts;
    if (cause !== undefined && !isSynodError(cause)) throw cause;
    return { reply, sent: before + sent, cause, ...(broken && { failedDisk: broken }) };
  }

  /**
   * Sends `message` to the leader once, if one is known. Each of `signals` withdraws it.
   * `sent`: how many copies may have reached the log.
   */
  async tryOnce<R extends LeaderReply>(
    message: Message,
    { deadline, bytes, signals }: { deadline: number; bytes: number; signals: readonly AbortSignal[] },
  ): Promise<Pick<LeaderResult<R>, 'reply' | 'sent'>> {
    const leader = this.#parts.known();
    const attempts = new RequestAttempts<R>(this.#parts, message, deadline, signals);
    if (leader !== null && !attempts.isOver && !signals.some(({ aborted }) => aborted)) {
      this.#bytes += bytes;
      await attempts.send(leader, leader, this.#patienceMs);
      this.#bytes -= bytes;
    }
    return { reply: attempts.reply, sent: attempts.sent };
  }

  /**
   * The time until a request is sent again.
   * It grows with the unanswered commands, which the leader has to replicate first.
   */
  get #patienceMs(): number {
    return this.#parts.attemptTimeoutMs + Math.floor(this.#bytes / BYTES_PER_MS);
  }
}
