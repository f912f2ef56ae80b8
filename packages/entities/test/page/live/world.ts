import { onTestFinished, vi } from 'vitest';
import { TestInstances } from '../../instances.ts';

/** Instances, random numbers and a browser's globals, which all depend only on a seed. */
export class World extends TestInstances {
  /** The timers that pages have set. */
  readonly pageTimers = new Set<{ cancel(): void }>();
  readonly window = new EventTarget();
  readonly cover: (what: string) => void;
  #state: number;

  constructor(seed: number, cover: (what: string) => void) {
    super();
    this.#state = seed;
    this.cover = cover;
    vi.stubGlobal('setTimeout', (callback: () => void, ms = 0) => {
      const timer = this.clock.setTimer(() => this.pageTimers.delete(timer) && callback(), ms);
      this.pageTimers.add(timer);
      return timer;
    });
    vi.stubGlobal('clearTimeout', (timer: { cancel(): void }) => this.pageTimers.delete(timer) && timer.cancel());
    vi.stubGlobal('addEventListener', this.window.addEventListener.bind(this.window));
    vi.stubGlobal('removeEventListener', this.window.removeEventListener.bind(this.window));
    // A spy would keep each call.
    const { now } = Date;
    const { random } = Math;
    Date.now = () => this.clock.now();
    Math.random = () => this.random();
    onTestFinished(() => {
      Date.now = now;
      Math.random = random;
      vi.unstubAllGlobals();
    });
  }

  /** Mulberry32. */
  random(): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let bits = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32;
  }

  between(least: number, most: number): number {
    return least + Math.floor(this.random() * (most - least + 1));
  }

  pick<T>(items: readonly T[]): T {
    return items[this.between(0, items.length - 1)] as T;
  }
}
