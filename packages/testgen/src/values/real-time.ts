// Synod's own timers. A test may install fake timers for its system, even before it imports Synod.

import { asRecord } from './as-record.ts';

/**
 * The global object outside the sandbox of a test runner.
 * Inside Jest's sandbox, `process` is a copy that gets no events.
 */
export const hostGlobal: typeof globalThis =
  globalThis.process?.getBuiltinModule?.('node:vm').runInThisContext('globalThis') ?? globalThis;

/** Vitest and Jest use `@sinonjs/fake-timers`. Each of its fakes refers to a clock, which keeps the original. */
function original<Name extends keyof typeof globalThis>(name: Name): (typeof globalThis)[Name] {
  const replacedBy = (fake: unknown) => asRecord(asRecord(fake).clock)[`_${name}`];
  let value: unknown = hostGlobal[name];
  while (replacedBy(value)) value = replacedBy(value);
  return value as (typeof globalThis)[Name];
}

const setTimeout = original('setTimeout');
const clearTimeout = original('clearTimeout');
const setImmediate = original('setImmediate') ?? setTimeout;
const performance = original('performance');

/** A longer delay would overflow `setTimeout`. */
const MAX_DELAY_MS = 2 ** 31 - 1;

export const realTime = {
  /** Monotonic time in milliseconds. */
  now: performance.now.bind(performance),
  /** Sets a timer. Returns a function that cancels it. */
  after(ms: number, fire: () => void): () => void {
    const timer = setTimeout(fire, Math.min(MAX_DELAY_MS, ms));
    return () => clearTimeout(timer);
  },
  sleep: (ms: number): Promise<void> => new Promise((resolve) => realTime.after(ms, resolve)),
  /** Lets the event loop run once. */
  nextTurn: (): Promise<void> => new Promise((resolve) => setImmediate(resolve)),
};
