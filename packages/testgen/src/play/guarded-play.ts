import { checkOptions } from '@synod/statechart/internal';
import type { AnyAdapter } from '../steps/implementation.ts';
import { isForModel } from './assertions.ts';
import { type PlayOptions, play as playUnguarded, type UnnamedTestCase } from './play.ts';
import { UncaughtGuard } from './uncaught.ts';

/**
 * Runs a test: starts the implementation, performs each step, and compares the observations with the expectations by
 * value. It always stops the implementation afterwards. With an adapter from `forModel`, an uncaught error or an
 * unhandled rejection also fails the test.
 * @throws StepFailed at the first mismatch that lasts until the deadline.
 * @throws SynodError `ADAPTER_INCOMPLETE` if a step needs a method that the implementation lacks,
 * `ADAPTER_SEES_NOTHING` if the test compared nothing.
 */
export async function play(
  adapter: AnyAdapter<never>,
  testCase: UnnamedTestCase,
  options: PlayOptions = {},
): Promise<void> {
  checkOptions('play', options, 'deadlineMs fixtures onPassed signal');
  if (!isForModel(adapter)) return playUnguarded(adapter, testCase, options);
  const guard = new UncaughtGuard();
  const signal = options.signal ? AbortSignal.any([options.signal, guard.signal]) : guard.signal;
  const played = playUnguarded(adapter, testCase, { ...options, signal });
  await played.catch(() => {});
  await guard.linger();
  guard.close();
  if (guard.error) throw guard.error;
  return played;
}
