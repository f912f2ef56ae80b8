import type { Timer } from '@synod/runtime';
import { leaseLost, released } from './errors.ts';
import { type Parts, RETRY_MS, unanswered } from './parts.ts';
import { endOf } from './times.ts';
import { pause } from './waiting.ts';

/** Renewals in the time of one lease, so that one may be lost. */
const RENEWALS = 3;

interface Grant {
  readonly name: string;
  readonly token: number;
  /** When this node asked for the lease, by its own clock. Others count theirs from later on. */
  readonly requestedAt: number;
}

/** A name that this node holds. It is renewed until `release`, and is over by this node's own clock before another node may have the name. */
export class Lease {
  readonly name: string;
  /** Higher than that of every earlier holder. */
  readonly token: number;
  /** Resolves when the lease is over, or was released. */
  readonly ended: Promise<void>;
  readonly #parts: Parts;
  readonly #controller = new AbortController();
  #end = () => {};
  #isOver = false;
  #endsAt: number;
  #expiry: Timer;
  #renewal: Timer;

  constructor(parts: Parts, { name, token, requestedAt }: Grant) {
    this.#parts = parts;
    this.name = name;
    this.token = token;
    this.ended = new Promise((resolve) => {
      this.#end = resolve;
    });
    this.#endsAt = endOf(parts, requestedAt);
    this.#expiry = this.#watch();
    this.#renewal = this.#renewLater(requestedAt);
    watchful(this.#controller.signal, () => this.#check());
  }

  /** Aborted when the work that needs the name must end. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Whether another node may have the name. */
  get isOver(): boolean {
    this.#check();
    return this.#isOver;
  }

  /** Tells the work to end. The name is kept until `release`. */
  quit(reason: unknown): void {
    this.#controller.abort(reason);
  }

  /**
   * Lets others have the name at once. `done`: when the job ended, if nobody else needs to run it. Returns the number of the run; null if there is
   * none, or if nobody heard of it.
   */
  async release(done: number | null = null): Promise<number | null> {
    if (this.isOver) return null;
    this.#stop(released(this.name));
    const { log, clock } = this.#parts;
    const command = { type: 'release', name: this.name, token: this.token, done } as const;
    try {
      // Without an answer until then, the others wait for the end of the lease.
      for (let restMs = this.#restMs; restMs > 0; restMs = this.#restMs) {
        const answer = await log.execute(command, { timeoutMs: restMs }).catch(unanswered);
        if (answer) return answer.type === 'released' ? answer.run : null;
        await pause(clock, RETRY_MS);
      }
      return null;
    } catch {
      // The system has stopped.
      return null;
    } finally {
      this.#end();
    }
  }

  get #restMs(): number {
    return this.#endsAt - this.#parts.clock.now();
  }

  /** Timers may fire late: after a pause of the process, whoever looks at the signal may come first. */
  #check(): void {
    if (this.#isOver || this.#restMs > 0) return;
    this.#stop(leaseLost(this.name));
    this.#end();
  }

  #stop(reason: unknown): void {
    this.#isOver = true;
    this.#expiry.cancel();
    this.#renewal.cancel();
    this.#controller.abort(reason);
  }

  #watch(): Timer {
    const look = () => {
      if (!this.isOver) this.#expiry = this.#watch();
    };
    return this.#parts.clock.setTimer(look, Math.max(0, this.#restMs));
  }

  /** `since`: when the last renewal was asked for. */
  #renewLater(since: number): Timer {
    const { clock, leaseMs } = this.#parts;
    return this.#renewIn(Math.max(0, since + leaseMs / RENEWALS - clock.now()));
  }

  #renewIn(ms: number): Timer {
    // When the system has stopped, the lease ends by itself.
    return this.#parts.clock.setTimer(() => void this.#renew().catch(() => {}), ms);
  }

  async #renew(): Promise<void> {
    if (this.isOver) return;
    const { log, clock } = this.#parts;
    const { name, token } = this;
    const requestedAt = clock.now();
    const answer = await log.execute({ type: 'renew', name, token }, { timeoutMs: this.#restMs }).catch(unanswered);
    if (this.#isOver) return;
    if (!answer) this.#renewal = this.#renewIn(RETRY_MS);
    else if (answer.type === 'renewed') {
      // Even after the former end: nobody else can have had the name, or there would be no such answer.
      this.#endsAt = endOf(this.#parts, requestedAt);
      this.#renewal = this.#renewLater(requestedAt);
    } else {
      this.#stop(leaseLost(name));
      this.#end();
    }
  }
}

/** Calls `look` before anybody learns from the signal whether it is aborted. */
function watchful(signal: AbortSignal, look: () => void): void {
  const { get: isAborted } = Object.getOwnPropertyDescriptor(AbortSignal.prototype, 'aborted') as { get(): boolean };
  const aborted = () => {
    look();
    return isAborted.call(signal);
  };
  Object.defineProperties(signal, {
    aborted: { get: aborted },
    // Node's own looks at a private field.
    throwIfAborted: {
      value: () => {
        if (aborted()) throw signal.reason;
      },
    },
  });
}
