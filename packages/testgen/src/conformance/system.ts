import { isSynodError, SynodError } from '@synod/protocol';
import { describeError } from '@synod/protocol/internal';
import { StepFailed } from '../play/failure.ts';
import { type PlayOptions, play, type UnnamedTestCase } from '../play/play.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { AnyAdapter } from '../steps/implementation.ts';

/** A run in which the system differs from its model. It ends with the step that shows the difference. */
export interface SystemMismatch {
  readonly test: UnnamedTestCase;
  readonly broken: MachineViolation;
  /** Whether the last step did not finish. */
  readonly hangs: boolean;
}

/** A step that takes this much longer than its deadline and its own wait counts as hanging. */
const STEP_TIMEOUT_MS = 60_000;
/** How long a system may take to stop after a step was abandoned. */
const STOP_TIMEOUT_MS = 5_000;

/**
 * Plays a run on a new instance of the system. A step that throws or hangs counts as a difference. An aborted run does not.
 * @throws SynodError `ADAPTER_FAILED` if the system does not start or stop, and the coded errors of `play`.
 */
export async function findMismatch(
  adapter: AnyAdapter,
  test: UnnamedTestCase,
  options: PlayOptions,
): Promise<SystemMismatch | undefined> {
  const controller = new AbortController();
  const { signal } = controller;
  const abort = () => controller.abort();
  let passed = -1;
  let timer: NodeJS.Timeout | undefined;
  const restartTimer = (ms: number, onTimeout: () => void) => {
    clearTimeout(timer);
    timer = setTimeout(onTimeout, Math.min(2 ** 31 - 1, ms));
  };
  const onPassed = (step: number) => {
    passed = step;
    const next = test.steps[step];
    const ms = STEP_TIMEOUT_MS + (options.deadlineMs ?? 0) + (next && 'wait' in next ? next.wait : 0);
    restartTimer(ms, () => controller.abort(new Error(`The step did not finish within ${ms} ms`)));
  };
  options.signal?.addEventListener('abort', abort);
  try {
    await new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => restartTimer(STOP_TIMEOUT_MS, () => reject(signal.reason)));
      onPassed(-1);
      play(adapter, test, { ...options, signal, onPassed }).then(resolve, reject);
    });
    return undefined;
  } catch (error) {
    // Ctrl-C also reaches a server that the adapter has started.
    if (options.signal?.aborted) return undefined;
    if (isSynodError(error) && error.code.startsWith('ADAPTER_')) throw error;
    const isMismatch = error instanceof StepFailed;
    if (!isMismatch && (passed < 0 || passed === test.steps.length))
      throw adapterFailedError(passed < 0 ? 'start' : 'stop', error);
    const hangs = signal.aborted;
    const message = isMismatch ? differencesOf(error) : `${hangs ? '' : 'The adapter threw: '}${withCause(error)}`;
    return {
      test: { ...test, steps: test.steps.slice(0, passed + 1) },
      broken: {
        property: 'Conformance to the model',
        kind: 'adapter',
        message: message.replaceAll(/\s+/g, ' ').trim(),
      },
      hangs,
    };
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener('abort', abort);
  }
}

/** Returns the message without its first line, which names the step. */
const differencesOf = ({ message }: StepFailed): string =>
  message.slice(message.indexOf('\n') + 1).replaceAll(/\n {2}(?=[\w.]+: expected )/g, '; ');

/** Describes an error with its cause. The message of `fetch` alone is only "fetch failed". */
function withCause(error: unknown): string {
  const { cause } = Object(error);
  return [describeError(error), cause && (describeError(cause) || cause.code)].filter(Boolean).join(': ');
}

const adapterFailedError = (verb: string, cause: unknown): SynodError =>
  new SynodError(
    'ADAPTER_FAILED',
    `The adapter could not ${verb} the system: ${withCause(cause)}. Check the adapter, and that the system is running.`,
    { cause },
  );
