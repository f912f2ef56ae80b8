import type { LeaseRecord } from './names.ts';
import type { AppliedCommand, CoordinationDeps } from './parts.ts';
import { leaseMsOf } from './times.ts';
import { interruptibleSleep } from './waiting.ts';

/** Tracks the holder of a name for a contender, and when the holder's lease expires on the local clock. */
export class HolderTracker {
  readonly #parts: Pick<CoordinationDeps, 'clock' | 'leaseMs' | 'seenAt'>;
  #seen: (Pick<LeaseRecord, 'token' | 'renewal' | 'node'> & { readonly overAt: number }) | undefined;
  /** Highest released token. The local replica may be ahead of an answer, which must not revive a released lease. */
  #released = 0;
  #wake = () => {};

  constructor(parts: Pick<CoordinationDeps, 'clock' | 'leaseMs' | 'seenAt'>) {
    this.#parts = parts;
  }

  /** The holder's node. */
  get node(): string | undefined {
    return this.#seen?.node;
  }

  /** The lease that was not renewed for its full duration and may therefore be replaced, or null. */
  get over(): { token: number; renewal: number } | null {
    if (!this.#seen || this.#remainingMs > 0) return null;
    const { token, renewal } = this.#seen;
    return { token, renewal };
  }

  /** Whether a lease is known that has not expired. */
  get isHeld(): boolean {
    return this.#remainingMs > 0;
  }

  get #remainingMs(): number {
    return this.#seen ? this.#seen.overAt - this.#parts.clock.now() : 0;
  }

  see(lease: LeaseRecord): void {
    const { token, renewal, node } = lease;
    const { clock, leaseMs, seenAt } = this.#parts;
    const seen = this.#seen;
    // The local replica may also lag behind an answer.
    const isNews = !seen || token > seen.token || (token === seen.token && renewal > seen.renewal);
    if (isNews && token > this.#released)
      this.#seen = { token, renewal, node, overAt: (seenAt?.(lease) ?? clock.now()) + leaseMsOf(lease, leaseMs) };
  }

  follow({ command, answer }: AppliedCommand): void {
    if (answer.type === 'granted' || answer.type === 'renewed') this.see(answer);
    if (answer.type !== 'released' || command.type === 'acquire') return;
    this.#released = Math.max(this.#released, command.token);
    if (this.#seen && this.#seen.token > command.token) return;
    this.#seen = undefined;
    this.#wake();
  }

  /**
   * Resolves when the name may be free: it was released, or not renewed for a whole lease.
   * Also when `signal` is aborted.
   */
  async change(signal: AbortSignal): Promise<void> {
    const wake = (end: () => void) => {
      this.#wake = end;
    };
    while (this.#remainingMs > 0 && !signal.aborted)
      await interruptibleSleep(this.#parts.clock, this.#remainingMs, { signal, wake });
  }
}
