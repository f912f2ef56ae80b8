// What a connection has written cannot be overtaken, and the buffers of a slow link hold many seconds. So the data of
// sessions is written only as fast as it arrives, and waits in the peer's queue, where a heartbeat can pass it.
//
// The window is what the link has lately carried in one and a half round trips, plus `SLACK_MS`. A ping follows each
// quarter of it, and its pong gives the rate and the round trip. At 1 Mbit/s on a short link, that is about 10 kB.

import type { Clock } from '../clock.ts';

const SLACK_MS = 25;
const MIN_BYTES = 4 * 1024;

/** Begins the text of the window's pings. */
const PREFIX = 'data ';

/** A ping that has no answer yet, with the state of the window when it left. */
interface Mark {
  readonly text: string;
  readonly at: number;
  readonly sent: number;
  readonly confirmed: number;
  readonly confirmedAt: number;
  readonly size: number;
}

/** Limits the bytes of sessions that are on their way over one connection. */
export class DataWindow {
  readonly #clock: Clock;
  readonly #ping: (text: string) => void;
  readonly #marks: Mark[] = [];
  #size = 2 * MIN_BYTES;
  #sent = 0;
  #marked = 0;
  #confirmed = 0;
  #confirmedAt: number;
  /** The round trip without a queue, as far as it is known. */
  #shortestMs = Number.POSITIVE_INFINITY;

  constructor(clock: Clock, ping: (text: string) => void) {
    this.#clock = clock;
    this.#ping = ping;
    this.#confirmedAt = clock.now();
  }

  get isOpen(): boolean {
    return this.#sent - this.#confirmed < this.#size;
  }

  /** How many bytes may be written at once. */
  get quarter(): number {
    return Math.ceil(this.#size / 4);
  }

  /** Counts bytes that have been written. */
  add(bytes: number): void {
    this.#sent += bytes;
    const sent = this.#sent;
    if (sent - this.#marked < this.quarter) return;
    this.#marked = sent;
    const text = PREFIX + sent;
    const at = this.#clock.now();
    this.#marks.push({ text, at, sent, confirmed: this.#confirmed, confirmedAt: this.#confirmedAt, size: this.#size });
    this.#ping(text);
  }

  /** Handles a pong. Returns false if it answers no ping of the window. */
  pong(text: string): boolean {
    const mark = this.#marks.splice(0, this.#marks.findIndex((each) => each.text === text) + 1).at(-1);
    if (!mark) return false;
    const now = this.#clock.now();
    const tookMs = now - mark.at;
    // The smallest window causes no queue, so it reveals a link whose round trip has grown.
    this.#shortestMs = mark.size === MIN_BYTES ? tookMs : Math.min(this.#shortestMs, tookMs);
    const targetMs = 1.5 * this.#shortestMs + SLACK_MS;
    const fitting = (targetMs * (mark.sent - mark.confirmed)) / Math.max(1, now - mark.confirmedAt);
    // A low rate without a delay means only that there was little to send.
    const least = tookMs > targetMs ? Math.max(MIN_BYTES, this.#size / 2) : this.#size;
    this.#size = Math.max(least, Math.min(fitting, 2 * mark.size));
    this.#confirmed = mark.sent;
    this.#confirmedAt = now;
    // A window that has shrunk may be full of bytes that no ping follows.
    this.add(0);
    return true;
  }
}
