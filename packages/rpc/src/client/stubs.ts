import { DEADLINE, SEMANTICS } from '@synod/machines/internal/rpc';
import { isSynodError } from '@synod/protocol';
import { Observable } from 'rxjs';
import { CANCELLED, notRunError } from '../errors.ts';
import type { CallOptions, Procedure } from '../interface.ts';
import type { CallObserver, PendingCall } from './activity.ts';
import type { CallerPool } from './importer.ts';

const NO_OPTIONS: CallOptions = {};

const INVALID = {
  code: 'OPTION_INVALID',
  message: `Invalid options of a call; timeoutMs is a number, and semantics one of ${SEMANTICS.join(', ')}.`,
};

/**
 * Creates the client stub of a procedure: a local function that calls it remotely. For a stream, each subscription
 * makes one call.
 */
export function stubOf(importer: CallerPool, name: string, procedure: Procedure) {
  const usualMs = procedure.stream ? Number.POSITIVE_INFINITY : importer.limits.timeoutMs;
  const usual = procedure.semantics ?? 'at-most-once';
  if (procedure.borrows) importer.borrowing.add(name);

  const start = (input: unknown, options: CallOptions, given: CallObserver): PendingCall => {
    const { timeoutMs = usualMs, semantics = usual, signal } = options;
    if (typeof timeoutMs !== 'number' || Number.isNaN(timeoutMs) || !SEMANTICS.includes(semantics))
      throw notRunError(INVALID);
    if (timeoutMs <= 0) throw notRunError(DEADLINE);
    if (signal?.aborted) throw notRunError(CANCELLED);
    const value = capture(importer, input);
    const outcome = signal ? listening(given, signal, () => importer.cancel(call, CANCELLED)) : given;
    const at = importer.clock.now();
    const call = { procedure: name, value, semantics, at, timeoutMs, outcome, activity: undefined, timer: undefined };
    importer.start(call);
    return call;
  };

  if (!procedure.stream)
    return (input: unknown, options = NO_OPTIONS) =>
      new Promise((resolve, reject) => void start(input, options, { resolve, reject }));
  return (input: unknown, options = NO_OPTIONS) =>
    new Observable((subscriber) => {
      const call = start(input, options, {
        next: (item) => subscriber.next(item),
        resolve: () => subscriber.complete(),
        reject: (error) => subscriber.error(error),
      });
      return () => importer.cancel(call, CANCELLED);
    });
}

function capture({ marshaller, connection }: CallerPool, input: unknown): unknown {
  try {
    return marshaller.capture(input, 'the argument', connection.welcome.maxValueBytes);
  } catch (error) {
    throw isSynodError(error) ? notRunError(error) : error;
  }
}

/** The pending calls of each abort signal. They share one listener, because Node warns above ten listeners. */
const cancellers = new WeakMap<AbortSignal, Set<() => void>>();

/** Wraps an observer so that the signal cancels the call until it ends. */
function listening(outcome: CallObserver, signal: AbortSignal, cancel: () => void): CallObserver {
  const all = cancellers.get(signal) ?? new Set();
  if (!cancellers.has(signal)) {
    cancellers.set(signal, all);
    signal.addEventListener('abort', cancelAll, { once: true });
  }
  all.add(cancel);
  const ending =
    <T>(end: (value: T) => void) =>
    (value: T) => {
      all.delete(cancel);
      if (all.size === 0 && cancellers.delete(signal)) signal.removeEventListener('abort', cancelAll);
      end(value);
    };
  return { ...outcome, resolve: ending(outcome.resolve), reject: ending(outcome.reject) };
}

/** Cancels the newest call first; otherwise a waiting call would start in the slot of a cancelled one. */
function cancelAll(this: AbortSignal): void {
  for (const cancel of [...(cancellers.get(this) ?? [])].reverse()) cancel();
}
