import { SynodError } from '@synod/protocol';
import type { AnyStateMachine } from 'xstate';
import type { TestSubject } from '../steps/subject.ts';
import { describeFailure, whyUnknown } from './describe.ts';
import { explore } from './explore.ts';
import type { ExploreOptions, ExploreResult } from './explored.ts';

/**
 * A property test for Vitest or any other runner. It explores the machine and throws if a property is violated.
 *
 * ```ts
 * it('satisfies its properties', () => propertyTest(checkoutMachine, { properties, runs: 200 }));
 * ```
 * @throws Error listing each violated property with its steps, or an error from `explore`.
 * @throws SynodError `NOTHING_JUDGED` if no run took a step, or no run decided one of the properties.
 */
export async function propertyTest(
  machine: AnyStateMachine | TestSubject,
  options: ExploreOptions = {},
): Promise<ExploreResult> {
  const explored = await explore(machine, options);
  const { failures, seed } = explored;
  if (failures.length === 0) {
    const why = whyUnknown(explored);
    if (why !== undefined) throw new SynodError('NOTHING_JUDGED', why);
    return explored;
  }
  const reports = failures.map((each) => [...describeFailure(each), `Seed ${seed}, path ${each.path}.`].join('\n'));
  throw new Error(reports.join('\n\n'));
}
