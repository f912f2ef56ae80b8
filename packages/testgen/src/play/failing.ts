import { describeError } from '@synod/statechart/internal';
import type { TestSubject } from '../steps/subject.ts';
import type { TestCase } from '../steps/test-case.ts';
import { machineAdapter } from './machine-adapter.ts';
import { play } from './play.ts';

export interface FailingTest {
  readonly test: string;
  readonly difference: string;
}

/** Runs tests under XState on the machine that they were generated from. Returns the failing tests. */
export async function failingTests(subject: TestSubject, tests: readonly TestCase[]): Promise<readonly FailingTest[]> {
  const adapter = machineAdapter(subject.machine, { hosted: subject.hosted });
  const failed: FailingTest[] = [];
  for (const test of tests)
    await play(adapter, test).catch((error: unknown) => {
      failed.push({ test: test.name, difference: describeError(error).replaceAll(/\s+/g, ' ') });
    });
  return failed;
}
