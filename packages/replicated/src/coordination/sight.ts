import type { Holding } from './names.ts';
import type { AppliedCommand, Parts } from './parts.ts';
import { leaseMsOf } from './times.ts';
import { pause } from './waiting.ts';

/** What a contender sees of the holder of a name, and since when by its own clock. */
export class Sight {
  readonly #parts: Pick<Parts, 'clock' | 'leaseMs'>;
  #seen: (Pick<Holding, 'token' | 'renewal' | 'node'> & { readonly overAt: number }) | undefined;
  /** The copy of this node may be ahead of an answer: what was released is not seen again. */
  #released = 0;
  #wake = () => {};

  constructor(parts: Pick<Parts, 'clock' | 'leaseMs'>) {
    this.#parts = parts;
  }

  /** The holder's node. */
  get node(): string | undefined {
    return this.#seen?.node;
  }

  /** The holding that was not renewed for a whole lease, and may therefore be replaced. */
  get over(): { token: number; renewal: number } | null {
    if (!this.#seen || this.#restMs > 0) return null;
    const { token, renewal } = this.#seen;
    return { token, renewal };
  }

  get #restMs(): number {
    return this.#seen ? this.#seen.overAt - this.#parts.clock.now() : 0;
  }

  see({ holder, token, renewal, node }: Holding): void {
    const { clock, leaseMs } = this.#parts;
    const seen = this.#seen;
    // The copy of this node may also lag behind an answer.
    const isNews = !seen || token > seen.token || (token === seen.token && renewal > seen.renewal);
    if (isNews && token > this.#released)
      this.#seen = { token, renewal, node, overAt: clock.now() + leaseMsOf(holder, leaseMs) };
  }

  follow({ command, answer }: AppliedCommand): void {
    if (answer.type === 'granted' || answer.type === 'renewed') this.see(answer);
    if (answer.type !== 'released' || command.type === 'acquire') return;
    this.#released = Math.max(this.#released, command.token);
    if (this.#seen && this.#seen.token > command.token) return;
    this.#seen = undefined;
    this.#wake();
  }

  /** Resolves when the name may be free: it was released, or not renewed for a whole lease. Also when `signal` is aborted. */
  async change(signal: AbortSignal): Promise<void> {
    const wake = (end: () => void) => {
      this.#wake = end;
    };
    while (this.#restMs > 0 && !signal.aborted) await pause(this.#parts.clock, this.#restMs, { signal, wake });
  }
}
