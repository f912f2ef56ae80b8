import type { Envelope } from '@synod/protocol';
import type { Clock, Timer, Transport, TransportEvents } from '@synod/runtime';

/** Maximum number of messages buffered for a paused member. Further ones are dropped, as with a full socket buffer. */
const MAX_HELD = 10_000;

/**
 * Pauses one of many actor systems in a process, as SIGSTOP pauses a whole process.
 * It wraps the transport and the clock: during a pause, no message goes in or out and no timer fires, but time passes.
 */
export class PauseGate {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly #inner: { readonly transport: Transport; readonly clock: Clock };
  #events: TransportEvents | undefined;
  #paused = false;
  /** Timers that expired during the pause, and incoming and outgoing messages in order. */
  #timers: (() => void)[] = [];
  #envelopes: (() => void)[] = [];

  constructor(inner: { readonly transport: Transport; readonly clock: Clock }) {
    this.#inner = inner;
    this.transport = {
      start: (node, events) => this.#start(node, events),
      send: (envelope) => this.#orHold(envelope, () => inner.transport.send(envelope)),
      get url() {
        return inner.transport.url;
      },
      learn: (...place) => inner.transport.learn?.(...place),
      release: (node, seedUrl) => inner.transport.release?.(node, seedUrl),
      forget: (node) => inner.transport.forget?.(node),
      stop: () => inner.transport.stop(),
    };
    this.clock = {
      now: () => inner.clock.now(),
      defer: (callback) => inner.clock.defer(() => this.#fire(callback)),
      setTimer: (callback, delayMs) => this.#setTimer(callback, delayMs),
    };
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  pause(): void {
    this.#paused = true;
  }

  /** Releases what was held back: first the timers, then the messages, in the order of Node's event loop. */
  resume(): void {
    this.#paused = false;
    const held = [...this.#timers, ...this.#envelopes];
    this.#timers = [];
    this.#envelopes = [];
    for (const each of held) each();
  }

  async #start(node: string, events: TransportEvents): Promise<void> {
    this.#events = events;
    await this.#inner.transport.start(node, {
      ...events,
      receive: (envelope) => this.#orHold(envelope, () => events.receive(envelope)),
      drop: (reason, envelope, detail) => events.drop(reason, envelope, detail),
      note: (text, code) => events.note(text, code),
    });
  }

  #orHold(envelope: Envelope, act: () => void): void {
    if (!this.#paused) act();
    else if (this.#envelopes.length < MAX_HELD) this.#envelopes.push(act);
    else this.#events?.drop('queue-full', envelope, 'NODE_PAUSED: This node is paused, and holds all it can.');
  }

  #setTimer(callback: () => void, delayMs: number): Timer {
    let cancelled = false;
    const timer = this.#inner.clock.setTimer(() => this.#fire(() => cancelled || callback()), delayMs);
    return {
      cancel() {
        cancelled = true;
        timer.cancel();
      },
    };
  }

  #fire(callback: () => void): void {
    if (this.#paused) this.#timers.push(callback);
    else callback();
  }
}
