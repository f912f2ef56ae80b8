import type { AnyImplementation } from '../steps/implementation.ts';
import type { TestStep } from '../steps/test-case.ts';

export const NO_WAIT_METHOD =
  'Time was not tested: the model reads the clock, but the adapter has no method "wait"; add it.';

const warned = new WeakSet<object>();

/** Whether a test is left out because the system cannot wait. Warns once for each `adapter`, which is any object that stands for one. */
export function skipsOptionalWait(adapter: object, { wait }: AnyImplementation, steps: readonly TestStep[]): boolean {
  if (wait || !steps.some(({ optional }) => optional)) return false;
  // biome-ignore lint/suspicious/noConsole: a passing test has no other report, and may run in a browser.
  if (!warned.has(adapter)) console.warn(NO_WAIT_METHOD);
  warned.add(adapter);
  return true;
}
