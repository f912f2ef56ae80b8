import { isSynodError, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { StepFailed } from '../play/failure.ts';
import { type PlayOptions, play, type UnnamedTestCase } from '../play/play.ts';
import { LINGER_MS, UncaughtError, UncaughtGuard } from '../play/uncaught.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import type { FailedRace } from '../steps/race.ts';
import { asRecord } from '../values/as-record.ts';
import { realTime } from '../values/real-time.ts';
import { StepTimer } from './step-timer.ts';

/** A run in which the system differs from its model. It ends with the step that shows the difference. */
export interface SystemMismatch {
  readonly test: UnnamedTestCase;
  readonly broken: MachineViolation;
  /** Whether the last step did not finish. */
  readonly hangs: boolean;
  readonly error?: unknown;
  readonly race?: FailedRace;
  /** Whether the failure is an uncaught error or an unhandled rejection. */
  readonly isUncaught?: boolean;
  /** Set if the failure belongs to an earlier run than the one just played. */
  readonly runsAgo?: number;
}

/** How long a system may take to stop after a step was abandoned. */
const STOP_TIMEOUT_MS = 5_000;

/**
 * Plays a run on a new instance of the system. A step that throws or hangs counts as a difference, and so does an
 * uncaught error up to `lingerMs` after the run. An aborted run does not.
 * @throws SynodError `ADAPTER_FAILED` if the system does not start or stop, and the coded errors of `play`.
 */
export async function findMismatch(
  adapter: AnyAdapter,
  test: UnnamedTestCase,
  options: PlayOptions,
  lingerMs = LINGER_MS,
): Promise<SystemMismatch | undefined> {
  if (options.signal?.aborted) return undefined;
  const guard = new UncaughtGuard();
  const abort = () => guard.abort();
  const timer = new StepTimer(test, options.deadlineMs ?? 0, (ms) =>
    guard.abort(new Error(`The step did not finish within ${ms} ms`)),
  );
  options.signal?.addEventListener('abort', abort);
  const played = play(adapter, test, { ...options, signal: guard.signal, onPassed: timer.onPassed });
  const [outcome] = await Promise.allSettled([unlessStuck(played, guard.signal)]);
  options.signal?.removeEventListener('abort', abort);
  timer.close();
  await guard.linger(lingerMs);
  guard.close();
  // Ctrl-C also reaches a server that the adapter has started.
  if (options.signal?.aborted) return undefined;
  if (guard.error) return mismatchOf(timer.played, guard.error);
  if (outcome.status === 'fulfilled') return undefined;
  const error: unknown = outcome.reason;
  if (isSynodError(error) && error.code.startsWith('ADAPTER_')) throw error;
  if (!(error instanceof StepFailed) && (timer.passed < 0 || timer.passed === test.steps.length))
    throw new SynodError(
      'ADAPTER_FAILED',
      `The adapter could not ${timer.passed < 0 ? 'start' : 'stop'} the system: ${withCause(error)}. Check the adapter, and that the system is running.`,
      { cause: error },
    );
  return mismatchOf(timer.played, error, guard.signal.aborted);
}

/** Rejects if the system has not stopped a short time after an abort. */
function unlessStuck(played: Promise<void>, signal: AbortSignal): Promise<void> {
  let cancel = () => {};
  let onAbort = () => {};
  return new Promise<void>((resolve, reject) => {
    onAbort = () => {
      cancel = realTime.after(STOP_TIMEOUT_MS, () => reject(signal.reason));
    };
    signal.addEventListener('abort', onAbort);
    played.then(resolve, reject);
  }).finally(() => {
    signal.removeEventListener('abort', onAbort);
    cancel();
  });
}

/** Describes the error with which a run ended. */
export function mismatchOf(test: UnnamedTestCase, error: unknown, hangs = false): SystemMismatch {
  const isUncaught = error instanceof UncaughtError;
  const prefix = hangs || isUncaught ? '' : 'The adapter threw: ';
  const text = error instanceof StepFailed ? differencesOf(error) : prefix + withCause(error);
  return { ...mismatchWith(test, text.replaceAll(/\s+/g, ' ').trim()), hangs, isUncaught, error };
}

export function mismatchWith(test: UnnamedTestCase, message: string): SystemMismatch {
  return { test, broken: { property: 'Conformance to the model', kind: 'adapter', message }, hangs: false };
}

/** Returns the message without its first line, which names the step. */
const differencesOf = ({ message }: StepFailed): string =>
  message.slice(message.indexOf('\n') + 1).replaceAll(/\n {2}(?=[\w.]+: expected )/g, '; ');

/** Describes an error with its cause. The message of `fetch` alone is only "fetch failed". */
function withCause(error: unknown): string {
  const { cause } = asRecord(error);
  return [describeError(error), cause && (describeError(cause) || asRecord(cause).code)].filter(Boolean).join(': ');
}
