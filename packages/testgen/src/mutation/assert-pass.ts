import { SynodError } from '@synod/protocol';
import { failingTests } from '../play/failing.ts';
import type { TestSubject } from '../steps/subject.ts';
import type { TestCase } from '../steps/test-case.ts';

/** Maximum failing tests named in the error. */
const MAX_LISTED = 3;

/**
 * A test that fails on the machine itself would seem to kill every mutant.
 * @throws SynodError `TESTS_FAIL`, naming the tests and what differed.
 */
export async function assertTestsPass(subject: TestSubject, tests: readonly TestCase[]): Promise<void> {
  const failed = await failingTests(subject, tests);
  if (failed.length === 0) return;
  const listed = failed.slice(0, MAX_LISTED).map(({ test, difference }) => `"${test}" (${difference})`);
  const more = failed.length > MAX_LISTED ? `, and ${failed.length - MAX_LISTED} more` : '';
  throw new SynodError(
    'TESTS_FAIL',
    `${failed.length} of ${tests.length} generated tests fail on ${subject.machine.id} itself, so they cannot score its mutants: ${listed.join('; ')}${more}. The machine reads something that is neither event, input nor context; pass it in one of these.`,
    { details: { failed } },
  );
}
