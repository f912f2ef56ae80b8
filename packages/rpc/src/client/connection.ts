import { isSynodError } from '@synod/protocol';
import { Backoff, DEFAULT_BACKOFF, systemClock, type Timer } from '@synod/runtime/internal/wire';
import type { FailureReason } from '../errors.ts';
import type { LinkEndpoint, RpcLink, TransportKind } from '../links/link.ts';
import { helloFrame, type RpcWelcome, randomName } from '../wire.ts';
import type { DialContext, Dialer, RpcSession } from './dial.ts';

/** Error codes after which reconnecting is pointless. */
const FINAL = ['TOKEN_REFUSED', 'INTERFACE_UNKNOWN', 'FRAME_VERSION'];

interface ConnectionParts {
  readonly name: string;
  readonly dial: Dialer;
  readonly end: LinkEndpoint;
  readonly connectMs: number;
  reconnected(): void;
  ended(reason: FailureReason): void;
}

/** A client's connection to its server. It reconnects automatically. */
export class RpcConnection {
  /** Undefined between two sessions. */
  link: RpcLink | undefined;
  readonly #parts: ConnectionParts;
  readonly #dialling: DialContext;
  readonly #closing = new AbortController();
  readonly #backoff = new Backoff({ ...DEFAULT_BACKOFF, minMs: 50, maxMs: 2_000 }, Math.random);
  /** The latest session. It is set before `open` resolves, and not used earlier. */
  #session!: RpcSession;
  #timer: Timer | undefined;
  #losses = 0;

  constructor(parts: ConnectionParts) {
    const { name, end, connectMs } = parts;
    const hello = { ...helloFrame(name), client: randomName(16) };
    this.#parts = parts;
    this.#dialling = { hello, end, connectMs, signal: this.#closing.signal, lost: (final) => this.#lost(final) };
  }

  get welcome(): RpcWelcome {
    return this.#session.welcome;
  }

  get via(): TransportKind {
    return this.#session.link.via;
  }

  async open(): Promise<void> {
    const losses = this.#losses;
    this.#session = await this.#parts.dial(this.#dialling);
    if (this.#closing.signal.aborted) return void this.#session.close();
    if (losses !== this.#losses) return;
    this.link = this.#session.link;
    this.#backoff.reset();
    this.#parts.reconnected();
  }

  reset(): void {
    this.#session.reset?.();
  }

  async close(): Promise<void> {
    this.link = undefined;
    this.#timer?.cancel();
    this.#closing.abort();
    await this.#session?.close();
  }

  #lost(final: FailureReason | undefined): void {
    this.link = undefined;
    this.#losses++;
    if (this.#closing.signal.aborted) return;
    if (final) return this.#parts.ended(final);
    const again = () =>
      this.open().catch((error) => this.#lost(isSynodError(error) && FINAL.includes(error.code) ? error : undefined));
    this.#timer = systemClock.setTimer(again, this.#backoff.next());
  }
}
