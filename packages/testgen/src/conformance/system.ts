import { describeError, isSynodError, SynodError } from '@synod/protocol';
import type { AnyAdapter } from '../implementation.ts';
import { StepFailed } from '../play/failure.ts';
import { type PlayOptions, play, type UnnamedTestCase } from '../play/play.ts';
import type { MachineViolation } from '../property/property.ts';

/** A run in which the system differs from its model. It ends with the step that shows the difference. */
export interface SystemMismatch {
  readonly test: UnnamedTestCase;
  readonly broken: MachineViolation;
}

/** A step that takes this much longer than its deadline and its own wait counts as hanging. */
const STEP_TIMEOUT_MS = 60_000;

/**
 * Plays a run on a new instance of the system. An error of the adapter in a step counts as a difference.
 * @throws SynodError `ADAPTER_FAILED` if the system does not start or stop, or a step hangs, and the coded errors of `play`.
 */
export async function findMismatch(
  adapter: AnyAdapter,
  test: UnnamedTestCase,
  options: PlayOptions,
): Promise<SystemMismatch | undefined> {
  let passed = -1;
  let timer: NodeJS.Timeout | undefined;
  try {
    await new Promise((resolve, reject) => {
      const onPassed = (step: number) => {
        passed = step;
        const next = test.steps[step];
        const ms = Math.min(
          2 ** 31 - 1,
          STEP_TIMEOUT_MS + (options.deadlineMs ?? 0) + (next && 'wait' in next ? next.wait : 0),
        );
        clearTimeout(timer);
        timer = setTimeout(() => reject(adapterFailedError(`did not finish step ${step + 1} within ${ms} ms`)), ms);
      };
      onPassed(-1);
      play(adapter, test, { ...options, onPassed }).then(resolve, reject);
    });
    return undefined;
  } catch (error) {
    if (isSynodError(error) && error.code.startsWith('ADAPTER_')) throw error;
    const isMismatch = error instanceof StepFailed;
    if (!isMismatch && (passed < 0 || passed === test.steps.length))
      throw adapterFailedError(`could not ${passed < 0 ? 'start' : 'stop'} the system: ${describeError(error)}`, error);
    const message = isMismatch
      ? error.message
          .split('\n')
          .slice(1)
          .join('\n')
          .replaceAll(/\n {2}(?=[\w.]+: expected )/g, '; ')
      : `The adapter threw: ${describeError(error)}`;
    return {
      test: { ...test, steps: test.steps.slice(0, passed + 1) },
      broken: {
        property: 'Conformance to the model',
        kind: 'adapter',
        message: message.replaceAll(/\s+/g, ' ').trim(),
      },
    };
  } finally {
    clearTimeout(timer);
  }
}

const adapterFailedError = (what: string, cause?: unknown): SynodError =>
  new SynodError('ADAPTER_FAILED', `The adapter ${what}. Check the adapter, and that the system is running.`, {
    cause,
  });
