import type { Clock } from './clock.ts';
import { setTimerOrStandstill } from './standstill.ts';

/** Waits for all of `work`, for at most `ms` milliseconds. */
export async function allWithin(clock: Clock, ms: number, work: readonly Promise<unknown>[]): Promise<void> {
  if (work.length === 0) return;
  await new Promise<void>((resolve) => {
    const timer = setTimerOrStandstill(clock, resolve, ms);
    void Promise.all(work).then(() => resolve(timer.cancel()));
  });
}

/** The async actions that a shutdown waits for. Nothing repeats one, and it may outlive its machine. */
export class RunningActions {
  readonly #clock: Clock;
  readonly #handOverMs: number;
  readonly #closed: Promise<unknown>;
  readonly #running = new Map<Promise<unknown>, { readonly owner: string; isAwaited: boolean }>();

  /** No wait lasts beyond `closed`. */
  constructor(clock: Clock, handOverMs: number, closed: Promise<unknown>) {
    this.#clock = clock;
    this.#handOverMs = handOverMs;
    this.#closed = closed;
  }

  get isEmpty(): boolean {
    return this.#running.size === 0;
  }

  /** `owner` names the machine for people. */
  add(action: Promise<unknown>, owner: string): void {
    const forget = () => this.#running.delete(ended);
    const ended: Promise<unknown> = action.then(forget, forget);
    this.#running.set(ended, { owner, isAwaited: false });
  }

  /** Waits up to `handOverMs` for the actions that run now, for each at most once. */
  async finish(): Promise<void> {
    const due = [...this.#running].filter(([, { isAwaited }]) => !isAwaited);
    for (const [, action] of due) action.isAwaited = true;
    const ends = due.map(([ended]) => Promise.race([ended, this.#closed]));
    await allWithin(this.#clock, this.#handOverMs, ends);
  }

  /** Calls `warn` for each machine that still has an async action. */
  reportUnfinished(warn: (text: string) => void): void {
    for (const owner of new Set(Array.from(this.#running.values(), ({ owner }) => owner)))
      warn(
        `An async action of ${owner} has not ended within handOverMs (${this.#handOverMs} ms). It is lost if the process ends.`,
      );
  }
}
