import type { Clock, Timer } from '@synod/runtime';

/** A message that collects requests until it is sent. */
export interface PendingBatch {
  /** The number of requests in the message. */
  size(): number;
  /** Sends the message. Resolves when it is answered or abandoned. */
  send(): Promise<void>;
}

interface RoundSettings {
  /** While a round with at least this many requests is in flight, new requests wait for the next round. */
  readonly many: number;
  /** The longest wait for such a round, in milliseconds. */
  readonly patienceMs: number;
}

/**
 * A round ends when at most this fraction of its requests is unanswered,
 * so that one slow Raft group does not delay the others.
 */
const LEFT = 0.25;

/**
 * Each message costs its own Raft steps, however small it is. Most clients send a new request right after an answer, so
 * the next round waits for them: as long as the last round took, and at most `ms`.
 */
const LINGER = {
  ms: 10,
  /** Linger only after a round with at least `least` requests, and on average fewer than `full` per message. */
  least: 5,
  full: 32,
  /** Stop lingering when new requests reach this fraction of the last round's size. */
  part: 0.9,
};

/** Sends batches in rounds, because under load a few large messages cost less than many small ones. */
export class BatchScheduler {
  readonly #clock: Clock;
  readonly #settings: RoundSettings;
  #gathering: PendingBatch[] = [];
  /** The number of large rounds in flight. */
  #large = 0;
  #patience: Timer | undefined;
  /** The total number of requests so far. */
  #count = 0;
  /** Set while the next round waits for the request count to reach `until`. */
  #linger: { readonly until: number; readonly end: () => void } | undefined;

  constructor(clock: Clock, settings: RoundSettings) {
    this.#clock = clock;
    this.#settings = settings;
  }

  /** Queues a message for the next round, which starts after this turn of the event loop at the earliest. */
  add(message: PendingBatch): void {
    if (this.#gathering.push(message) > 1) return;
    const gathering = this.#gathering;
    this.#clock.defer(() => {
      if (this.#gathering !== gathering) return;
      if (this.#large === 0) this.#begin();
      else this.#patience = this.#clock.setTimer(() => this.#begin(), this.#settings.patienceMs);
    });
  }

  /** Must be called for each request that is put into a message. */
  count(): void {
    if (++this.#count === this.#linger?.until) this.#clock.defer(this.#linger.end);
  }

  #begin(): void {
    const messages = this.#gathering;
    this.#gathering = [];
    const hasWaited = this.#patience !== undefined;
    this.#patience?.cancel();
    this.#patience = undefined;
    const size = messages.reduce((sum, message) => sum + message.size(), 0);
    let waiting = size;
    let holds = size >= this.#settings.many;
    if (holds) this.#large++;
    const hasRoom = size >= LINGER.least && size < LINGER.full * messages.length;
    const begunAt = this.#clock.now();
    let until: number | undefined;
    for (const message of messages) {
      void message.send().then(() => {
        until ??= this.#count + Math.ceil(LINGER.part * size);
        waiting -= message.size();
        if (!holds || waiting > LEFT * size) return;
        holds = false;
        // A client that awaits its answers never waits for a round, so a request that has waited shows a second client.
        const lingers = hasRoom && (hasWaited || this.#patience !== undefined);
        this.#endRound(until, lingers ? Math.min(LINGER.ms, this.#clock.now() - begunAt) : 0);
      });
    }
  }

  /** Lets the next round begin when the count has reached `until`, or after `ms` milliseconds. */
  #endRound(until: number, ms: number): void {
    // No timer is shorter than a millisecond.
    if (ms < 1 || this.#count >= until || this.#linger) return this.#release();
    const end = () => {
      if (this.#linger?.end !== end) return;
      this.#linger = undefined;
      timer.cancel();
      this.#release();
    };
    const timer = this.#clock.setTimer(end, ms);
    this.#linger = { until, end };
  }

  #release(): void {
    if (--this.#large === 0 && this.#patience) this.#begin();
  }
}

/** A node's schedulers for commands and reads. Raft groups that share them share network frames and disk commits. */
export interface BatchSchedulers {
  readonly commands: BatchScheduler;
  readonly reads: BatchScheduler;
}

export const createBatchSchedulers = (clock: Clock): BatchSchedulers => ({
  commands: new BatchScheduler(clock, { many: 5, patienceMs: 100 }),
  reads: new BatchScheduler(clock, { many: 1, patienceMs: 10 }),
});
