import type { Clock, Timer } from '../clock.ts';

/** What a member on a losing side tells those that have joined it during the split. */
export interface Defeat {
  /** The silent members without which the side loses. */
  readonly without: readonly string[];
  /** The milliseconds after which the side has stopped. */
  readonly inMs: number;
}

/**
 * The defeat that a node has inherited by joining a losing side. Such a node cannot count the sides itself: it was not
 * told of the members that were already dead, and the other side does not count it. So it stops with the members that
 * have admitted it. Nodes that restart could otherwise keep admitting each other, and become a second cluster.
 */
export class InheritedDefeat {
  readonly #clock: Clock;
  readonly #stop: () => void;
  #pending: { readonly without: ReadonlySet<string>; readonly dueAt: number; readonly timer: Timer } | undefined;

  constructor(clock: Clock, stop: () => void) {
    this.#clock = clock;
    this.#stop = stop;
  }

  /** The defeat to pass on to later newcomers. */
  get current(): Defeat | undefined {
    const pending = this.#pending;
    return pending && { without: [...pending.without], inMs: Math.max(0, pending.dueAt - this.#clock.now()) };
  }

  /** Keeps the earliest defeat, so that no chain of newcomers can put it off. */
  accept({ without, inMs }: Defeat): void {
    const dueAt = this.#clock.now() + inMs;
    if (this.#pending && this.#pending.dueAt <= dueAt) return;
    this.cancel();
    this.#pending = { without: new Set(without), dueAt, timer: this.#clock.setTimer(this.#stop, inMs) };
  }

  /** Whether the defeat ends if this member returns. */
  awaits(node: string): boolean {
    return this.#pending?.without.has(node) ?? false;
  }

  cancel(): void {
    this.#pending?.timer.cancel();
    this.#pending = undefined;
  }
}
