import type { Clock, Timer } from '../clock.ts';

interface HeartbeatParts {
  readonly clock: Clock;
  readonly intervalMs: number;
  /** The number of consecutive silent intervals after which a peer counts as dead. */
  readonly maxMissed: number;
  /**
   * Returns the number of bytes received. Any byte counts as activity, so a large frame on a slow link causes no
   * timeout.
   */
  readonly received: () => number;
  /** Sends a ping. */
  readonly beat: () => void;
  /** Called at most once, when the peer counts as dead. */
  readonly dead: () => void;
  /** A callback for a peer that is alive but has confirmed nothing for `ms` milliseconds. */
  readonly stalled?: { readonly ms: number; call(): void };
}

/** Notices that the other side of a connection is gone, after some intervals of silence. */
export class Heartbeat {
  readonly #parts: HeartbeatParts;
  #timer: Timer | undefined;
  #dueAt = 0;
  #missed = 0;
  /** Beats since the peer last confirmed. */
  #unconfirmed = 0;
  #received = -1;
  #isProbing = false;

  constructor(parts: HeartbeatParts) {
    this.#parts = parts;
  }

  /** Starts the heartbeats. Idempotent. */
  start(): void {
    if (this.#timer) return;
    this.#missed = 0;
    this.#received = -1;
    this.#set();
  }

  /**
   * Pings a suspect peer, which counts as dead unless it responds before the next beat.
   * It gets at least half an interval.
   */
  probe(): void {
    const { clock, intervalMs } = this.#parts;
    this.start();
    if (this.#isProbing) return;
    this.#isProbing = true;
    if (this.#dueAt - clock.now() < intervalMs / 2) this.#set(intervalMs / 2);
    this.#missed = this.#parts.maxMissed - 1;
    this.#received = this.#parts.received();
    this.#parts.beat();
  }

  /** Call when the peer has answered a ping, or data delays its answer. */
  confirmed(): void {
    this.#unconfirmed = 0;
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#isProbing = false;
  }

  #set(delayMs = this.#parts.intervalMs): void {
    const { clock } = this.#parts;
    this.#timer?.cancel();
    this.#dueAt = clock.now() + delayMs;
    this.#timer = clock.setTimer(() => this.#tick(), delayMs);
  }

  #tick(): void {
    this.#isProbing = false;
    const received = this.#parts.received();
    this.#missed = received === this.#received ? this.#missed + 1 : 0;
    this.#received = received;
    if (this.#missed >= this.#parts.maxMissed) return this.#parts.dead();
    const { stalled, intervalMs } = this.#parts;
    if (stalled && this.#unconfirmed++ * intervalMs >= stalled.ms) return stalled.call();
    // Use a new timer for each beat, so that a suspended process misses only one.
    this.#set();
    this.#parts.beat();
  }
}
