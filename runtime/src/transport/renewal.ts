import type { Clock, Timer } from '../clock.ts';

interface RenewalParts {
  readonly clock: Clock;
  /** How long to wait for the peer to complete the renewal while no data moves. */
  readonly patienceMs: number;
  /**
   * The longest time that a transfer may postpone the renewal.
   * It is limited because the peer's credentials may be revoked.
   */
  readonly longestMs: number;
  /** Whether the peer has confirmed all sent messages. */
  readonly isSettled: () => boolean;
  /** Sends the frame `renew`. */
  readonly ask: () => void;
  readonly close: () => void;
}

/**
 * Ends a connection without losing a message. One side stops sending, and sends `renew` once its messages are
 * confirmed. The other side then stops too, and closes once its own are confirmed.
 */
export class ConnectionRenewal {
  readonly #parts: RenewalParts;
  #timer: Timer | undefined;
  #latestAt = 0;
  #state: 'unneeded' | 'draining' | 'asked' | 'closing' = 'unneeded';

  constructor(parts: RenewalParts) {
    this.#parts = parts;
  }

  /** Whether messages must wait for the next connection. */
  get isBegun(): boolean {
    return this.#state !== 'unneeded';
  }

  beginIn(ms: number | undefined): void {
    if (ms !== undefined) this.#timer = this.#parts.clock.setTimer(() => this.begin(), ms);
  }

  begin({ byPeer = false } = {}): void {
    if (!this.isBegun) {
      this.cancel();
      this.#timer = this.#parts.clock.setTimer(this.#parts.close, this.#parts.patienceMs);
      this.#latestAt = this.#parts.clock.now() + this.#parts.longestMs;
      this.#state = 'draining';
    }
    if (byPeer) this.#state = 'closing';
    this.advance();
  }

  /** Gives a renewal more time, because data is still on its way. */
  extend(): void {
    const { clock, close, patienceMs } = this.#parts;
    if (!this.isBegun || clock.now() + patienceMs > this.#latestAt) return;
    this.cancel();
    this.#timer = clock.setTimer(close, patienceMs);
  }

  /** Continues the renewal. Call after each confirmation. */
  advance(): void {
    if (!this.#parts.isSettled()) return;
    if (this.#state === 'closing') return this.#parts.close();
    if (this.#state !== 'draining') return;
    this.#state = 'asked';
    this.#parts.ask();
  }

  cancel(): void {
    this.#timer?.cancel();
  }
}
