import { type Address, isSynodError, type Message } from '@synod/protocol';
import type { Clock, System, Timer } from '@synod/runtime';
import { RequestDelivery, type TrackedAskOptions } from '@synod/runtime/internal/wire';
import type { Observable } from 'rxjs';

/** How long one copy of a request waits for its reply at most, in milliseconds. A request may have no deadline. */
const LONGEST_MS = 300_000;

/** A server's reply. A server that is not the leader adds a hint about which one is. */
export type LeaderReply = Message & { readonly status: string; readonly leaderHint?: Address | null };

/** `superseded`: another leader was elected, so the answer may never come. Undefined: there is no reply. */
export type AttemptOutcome<R> = R | 'superseded' | undefined;

interface AttemptDeps {
  readonly system: Pick<System, 'ask'>;
  readonly clock: Clock;
  readonly elected$: Observable<Address>;
}

/** The copies of one request to a leader. The reply to any copy answers it, even after later copies were sent. */
export class RequestAttempts<R extends LeaderReply> {
  /** The first reply from a leader. */
  reply: R | undefined;
  /** The last error. */
  cause: unknown;
  /**
   * How many copies may have reached the log. Those answered with NOT_LEADER count too: a leader that steps down sends
   * it for requests that are in its log and may still commit.
   */
  sent = 0;
  readonly #parts: AttemptDeps;
  readonly #message: Message;
  readonly #deadline: number;
  readonly #signals: readonly AbortSignal[];
  #wake = () => {};

  /** The abort of one of `signals` withdraws a copy that has not left. */
  constructor(parts: AttemptDeps, message: Message, deadline: number, signals: readonly AbortSignal[]) {
    this.#parts = parts;
    this.#message = message;
    this.#deadline = deadline;
    this.#signals = signals;
  }

  /** Whether a further copy would be useless. */
  get isOver(): boolean {
    const { reply, cause } = this;
    const isFatal = cause !== undefined && (!isSynodError(cause) || cause.code === 'SYSTEM_STOPPED');
    return reply !== undefined || isFatal || this.#remainingMs <= 0;
  }

  get #remainingMs(): number {
    return this.#deadline - this.#parts.clock.now();
  }

  /**
   * Sends a copy, and waits `patienceMs` for a reply.
   * Waits longer while the copy is on its way, because the next would only queue behind it.
   */
  send(to: Address, leader: Address, patienceMs: number): Promise<AttemptOutcome<R>> {
    const { system, clock, elected$ } = this.#parts;
    const delivery = new RequestDelivery();
    const withdraw = () => delivery.withdraw();
    return new Promise((resolve) => {
      let timer: Timer;
      const wait = () => {
        timer = clock.setTimer(() => (delivery.isUnconfirmed ? wait() : end()), patienceMs);
      };
      const elections = elected$.subscribe((elected) => elected !== leader && end('superseded'));
      const end = (outcome?: AttemptOutcome<R>, isRefused = false) => {
        if (hasEnded) return;
        hasEnded = true;
        timer.cancel();
        elections.unsubscribe();
        for (const signal of this.#signals) signal.removeEventListener('abort', withdraw);
        withdraw();
        if (!isRefused && !delivery.isUnsent) this.sent++;
        resolve(outcome);
      };
      let hasEnded = false;
      wait();
      this.#wake = end;
      for (const signal of this.#signals) signal.addEventListener('abort', withdraw);
      const options: TrackedAskOptions = {
        timeoutMs: Math.min(this.#remainingMs, LONGEST_MS),
        delivery,
        isLossy: true,
      };
      system.ask<R>(to, this.#message, options).then(
        (reply) => {
          if (reply.status === 'NOT_LEADER') return end(reply);
          this.reply ??= reply;
          this.#wake();
        },
        (error: unknown) => {
          this.cause = error;
          end(undefined, isSynodError(error) && error.definite);
        },
      );
    });
  }

  /** Waits for `ms` milliseconds, the deadline, an election or a late reply. */
  pause(ms: number): Promise<void> {
    const { clock, elected$ } = this.#parts;
    return new Promise((resolve) => {
      const end = () => {
        timer.cancel();
        elections.unsubscribe();
        resolve();
      };
      const timer = clock.setTimer(end, Math.min(ms, this.#remainingMs));
      const elections = elected$.subscribe(end);
      this.#wake = end;
    });
  }
}
