import { SynodError } from '@synod/protocol';
import { joinEscaped } from '@synod/protocol/internal/values';
import type { AnyImplementation } from '../steps/implementation.ts';
import type { TestStep } from '../steps/test-case.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import { memoizeWeak } from '../values/memoize.ts';

export type Refusals = AnyImplementation['refusals'];

/** @throws SynodError `ADAPTER_INCOMPLETE` if the member is malformed. */
export function refusalsOf({ refusals = true }: AnyImplementation): Refusals {
  if (typeof refusals === 'boolean' || (Array.isArray(refusals) && refusals.every((type) => typeof type === 'string')))
    return refusals;
  throw new SynodError(
    'ADAPTER_INCOMPLETE',
    `The adapter's "refusals" is ${displayValueOnOneLine(refusals)}; give false, or a list of event types.`,
  );
}

/** Whether the system gets an event of this type even where the model refuses it. */
export const sendsRefused = (refusals: Refusals, type: string): boolean =>
  typeof refusals === 'object' ? refusals.includes(type) : refusals !== false;

/** A refused event changes nothing in the model, so the later steps hold without it. */
export const isSkipped = (refusals: Refusals, step: TestStep): boolean =>
  step.refused === true && 'send' in step && !sendsRefused(refusals, step.send.type);

/** Says which refusals are not tested, if any. */
export function refusalNotes(refusals: Refusals = true): readonly string[] {
  if (refusals === true) return [];
  return refusals && refusals.length > 0
    ? [
        `Refusals were tested only for ${refusals.join(', ')}. Other events were sent only where the model accepts them.`,
      ]
    : ['Refusals were not tested: events were sent only where the model accepts them.'];
}

/** A replay without one of its events cannot show that the failure is gone. */
export const excludedRefusalError = (what: string): SynodError =>
  new SynodError(
    'NOTHING_JUDGED',
    `The run cannot be replayed: the model refuses ${what}, and the adapter's "refusals" excludes that event. Allow it there, or test the system again.`,
  );

export const NO_WAIT_METHOD =
  'Time was not tested: the model reads the clock, but the adapter has no method "wait"; add it.';

const warningsOf = memoizeWeak((_: object) => new Set<string>());

/** Warns once for each adapter, because a test passes although some of its steps are skipped. */
export function warnOnce(adapter: object, warning: string): void {
  // biome-ignore lint/suspicious/noConsole: a passing test has no other report, and may run in a browser.
  if (!warningsOf(adapter).has(warning)) console.warn(joinEscaped([warning]));
  warningsOf(adapter).add(warning);
}
