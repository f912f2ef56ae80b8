// What a connection has written cannot be overtaken, and the buffers of a slow link hold many seconds. So the data of
// sessions is written only as fast as it arrives, and waits in the peer's queue, where a heartbeat can pass it.
//
// A ping follows each quarter of the window, and its pong says when it has arrived. That gives the rate, and the time
// that the ping has spent in queues, whatever the peer's own data does to the way back. The window is set so that this
// time is half a round trip plus `SLACK_MS`. At 1 Mbit/s on a short link, it has about 10 kB.
//
// Pongs that have waited behind the peer's data arrive together. So a window is spread over the last round trip, or the
// two directions would take turns.

import type { Clock, Timer } from '../clock.ts';

const SLACK_MS = 25;
const MIN_BYTES = 4 * 1024;

/** Begins the text of the window's pings. */
const PREFIX = 'data ';

/** A ping has the bytes so far. Its pong adds the time of its arrival, except from 0.9. */
const PING = /^data (\d{1,16})(?: (\d{1,16}))?$/;

/** A ping that has no answer yet, with the state of the window when it left. */
interface Mark {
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
  readonly #opened: () => void;
  readonly #marks: Mark[] = [];
  #size = 2 * MIN_BYTES;
  #sent = 0;
  #marked = 0;
  #confirmed = 0;
  #confirmedAt: number;
  readonly #openedAt: number;
  /** The shortest round trip, and the shortest way there, which includes the difference between the two clocks. */
  readonly #shortest = { tripMs: Number.POSITIVE_INFINITY, wayMs: Number.POSITIVE_INFINITY };

  #tripMs = 0;
  /** When the bytes so far have had their share of the round trip. */
  #dueAt = 0;
  #pause: Timer | undefined;

  /** `opened` is called when `isOpen` may have become true. */
  constructor(clock: Clock, ping: (text: string) => void, opened: () => void) {
    this.#opened = opened;
    this.#clock = clock;
    this.#ping = ping;
    this.#openedAt = this.#confirmedAt = clock.now();
  }

  get isOpen(): boolean {
    return this.#sent - this.#confirmed < this.#size && !this.#pause;
  }

  /** How many bytes may be written at once. */
  get quarter(): number {
    return Math.ceil(this.#size / 4);
  }

  /** Whether a ping will follow these bytes. */
  isMarkDue(bytes: number): boolean {
    return this.#sent + bytes - this.#marked >= this.quarter;
  }

  /** Counts bytes that have been written. */
  add(bytes: number): void {
    this.#sent += bytes;
    const sent = this.#sent;
    if (!this.isMarkDue(0)) return;
    const at = this.#clock.now();
    this.#dueAt = Math.max(this.#dueAt, at) + (this.#tripMs * (sent - this.#marked)) / this.#size;
    if (this.#dueAt - at > SLACK_MS)
      this.#pause ??= this.#clock.setTimer(() => this.#resume(), this.#dueAt - at - SLACK_MS / 2);
    this.#marked = sent;
    this.#marks.push({ at, sent, confirmed: this.#confirmed, confirmedAt: this.#confirmedAt, size: this.#size });
    this.#ping(`${PREFIX}${sent}`);
  }

  /** The text of the pong for a ping of the peer's window. Undefined for any other ping. */
  answer(text: string): string | undefined {
    const sent = PING.exec(text)?.[1];
    return sent && `${PREFIX}${sent} ${Math.round(this.#clock.now() - this.#openedAt)}`;
  }

  /** Handles a pong. It may answer another ping than one of the window. */
  pong(text: string): void {
    const [, sent, arrivedAt] = PING.exec(text) ?? [];
    const mark = this.#marks.splice(0, this.#marks.findIndex((each) => each.sent === Number(sent)) + 1).at(-1);
    if (!mark) return;
    const now = this.#clock.now();
    const tripMs = now - mark.at;
    const wayMs = Number(arrivedAt ?? now) - mark.at;
    const shortest = this.#shortest;
    // The smallest window causes no queue, so it reveals a way that has become longer, and clocks that have drifted.
    const isClean = mark.size === MIN_BYTES;
    shortest.tripMs = isClean ? tripMs : Math.min(shortest.tripMs, tripMs);
    shortest.wayMs = isClean ? wayMs : Math.min(shortest.wayMs, wayMs);
    const spareMs = shortest.tripMs / 2 + SLACK_MS - (wayMs - shortest.wayMs);
    const bytesPerMs = (mark.sent - mark.confirmed) / Math.max(1, now - mark.confirmedAt);
    const fitting = bytesPerMs * (tripMs + spareMs);
    // A low rate without a queue means only that there was little to send.
    const least = spareMs < 0 ? Math.max(MIN_BYTES, this.#size / 2) : this.#size;
    this.#size = Math.max(least, Math.min(fitting, 2 * mark.size));
    this.#tripMs = Math.min(tripMs, 2 * shortest.tripMs + SLACK_MS);
    this.#confirmed = mark.sent;
    this.#confirmedAt = now;
    // A window that has shrunk may be full of bytes that no ping follows.
    this.add(0);
    this.#opened();
  }

  stop(): void {
    this.#pause?.cancel();
  }

  #resume(): void {
    this.#pause = undefined;
    this.#opened();
  }
}
