import type { EventEmitter } from 'node:events';
import { hostGlobal, realTime } from '../values/real-time.ts';

/** How long to wait for the timers and requests that a stopped system has left behind. */
export const LINGER_MS = 250;

/** An error that nothing has caught, or a rejection that nothing has handled. `cause` is the original. */
export class UncaughtError extends Error {}

const MESSAGES = {
  uncaughtException: 'The system threw an uncaught error',
  unhandledRejection: 'The system left a rejection unhandled',
};

/** A browser has none. */
const host: NodeJS.Process | undefined = hostGlobal.process;
const guards = new Set<UncaughtGuard>();
let restorers: readonly (() => void)[] = [];

/** Suspends the other listeners of an event. Those of a test runner would end the test before its run is shrunk. */
function takeOver(emitter: EventEmitter, event: string, message: string): () => void {
  const others = emitter.rawListeners(event) as (() => void)[];
  const listener = (cause: unknown) => {
    for (const guard of guards) guard.report(new UncaughtError(message, { cause }));
  };
  emitter.removeAllListeners(event).on(event, listener);
  return () => {
    emitter.off(event, listener);
    for (const other of others.toReversed()) emitter.prependListener(event, other);
  };
}

/** Counts the timers and requests that keep the process alive. Sockets do not count, because pools keep them open. */
const countPending = (): number =>
  host?.getActiveResourcesInfo?.().filter((type) => /Timeout|Immediate|Req|Connect/.test(type)).length ?? 0;

/** Node has no public way to ask whether a timer has ended. */
type Timer = NodeJS.Timeout & { readonly _destroyed?: boolean };

/**
 * Receives all uncaught errors and unhandled rejections of the process until `close`, and aborts with the first.
 * Guards may overlap.
 */
export class UncaughtGuard extends AbortController {
  /** The first error. */
  error: UncaughtError | undefined;
  readonly #pendingBefore = countPending();
  /**
   * The timers that were set since the guard was created.
   * A count would miss one whenever an older timer ends, such as a test runner's.
   */
  #timers: Timer[] = [];
  #pruneAt = 100;
  readonly #hook = host
    ?.getBuiltinModule?.('node:async_hooks')
    .createHook({ init: (_id, type, _trigger, timer) => type === 'Timeout' && this.#addTimer(timer as Timer) })
    .enable();

  constructor() {
    super();
    if (guards.add(this).size === 1 && host?.rawListeners)
      restorers = Object.entries(MESSAGES).map(([event, message]) => takeOver(host, event, message));
  }

  report(error: UncaughtError): void {
    this.error ??= error;
    this.abort(error);
  }

  /** Lets Node report rejections, and waits at most `ms` for the work that has begun since the guard was created. */
  async linger(ms = LINGER_MS): Promise<void> {
    const end = realTime.now() + ms;
    await realTime.nextTurn();
    const isPending = (timer: Timer) => !timer._destroyed && timer.hasRef();
    while (realTime.now() < end && (this.#timers.some(isPending) || countPending() > this.#pendingBefore)) {
      await realTime.sleep(1);
      // A timer counts as pending until its callback has returned.
      await realTime.nextTurn();
    }
  }

  close(): void {
    this.#hook?.disable();
    if (guards.delete(this) && guards.size === 0) for (const restore of restorers) restore();
  }

  #addTimer(timer: Timer): void {
    if (this.#timers.push(timer) < this.#pruneAt) return;
    this.#timers = this.#timers.filter((each) => !each._destroyed);
    this.#pruneAt = 100 + 2 * this.#timers.length;
  }
}
