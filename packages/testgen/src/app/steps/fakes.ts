import { describeError, isPromise, VirtualEnvironment, withVirtualEnvironment } from '@synod/statechart/internal';
import { deepCopy } from '../../values/deep-copy.ts';
import { appOptionsError } from '../model/options.ts';
import type { AppState, FakeCall, FakeOutcome } from '../model/state.ts';

/** Runs a fake on a copy of the shared state. Returns that state after the call: an error rolls SQL back. */
export function runFake(call: FakeCall, state: AppState): { readonly outcome: FakeOutcome; readonly shared: unknown } {
  const shared = deepCopy(state.shared);
  const outcome = outcomeOf(call, shared, state.zone.nowMs);
  return { outcome, shared: call.isSql && 'error' in outcome ? state.shared : shared };
}

function outcomeOf({ fake, input, path }: FakeCall, shared: unknown, now: number): FakeOutcome {
  let output: unknown;
  try {
    output = withVirtualEnvironment(new VirtualEnvironment({ now }, 0), () => fake({ input: deepCopy(input), shared }));
  } catch (error) {
    if (!(error instanceof TypeError || error instanceof ReferenceError)) return { error };
    throw appOptionsError(`the fake of "${path}" has a bug: ${describeError(error)}`);
  }
  if (!isPromise(output)) return { output };
  output.catch(() => {});
  throw appOptionsError(`the fake of "${path}" returned a promise; make it synchronous`);
}
