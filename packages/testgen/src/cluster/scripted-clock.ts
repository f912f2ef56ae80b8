import type { Clock, Timer } from '@synod/runtime';

/**
 * A frozen clock whose timers fire when the test says so, regardless of their delays.
 * This matches the checker, which tries timers in every order. The host's own timers have no name and never fire.
 */
export class ScriptedClock implements Clock {
  /** The callbacks of the armed timers, by id. */
  readonly timers = new Map<string, () => void>();
  /** The id of the next timer. The host writes it to its trace just before it sets the timer. */
  nextId: string | undefined;

  now(): number {
    return 0;
  }

  defer(callback: () => void): void {
    setImmediate(callback);
  }

  setTimer(callback: () => void): Timer {
    const id = this.nextId;
    this.nextId = undefined;
    if (id === undefined) return { cancel: () => {} };
    this.timers.set(id, callback);
    return { cancel: () => void (this.timers.get(id) === callback && this.timers.delete(id)) };
  }

  fire(id: string): void {
    const callback = this.timers.get(id);
    this.timers.delete(id);
    callback?.();
  }
}
