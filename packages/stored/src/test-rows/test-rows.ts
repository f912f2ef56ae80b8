import { checkOptions, describeError, SynodError } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { invalidError } from '../errors.ts';
import { CHECKS, storesSnapshot } from './checks.ts';
import { Fault, TrialTable } from './trial-table.ts';
import type { AnyTestOptions, TestRowsOptions } from './types.ts';

/**
 * Tests an app's `load` and `save` on its database, in any test runner. It writes a few rows, and removes them again.
 * Use a database for tests, because a faulty `save` may change other rows. `Date` stands still during a few writes.
 * @throws SynodError `STORED_ROWS_FAULTY`, whose message lists the faults, or `STORED_INVALID`.
 */
export async function testRows<TMachine extends AnyStateMachine, TRevision = unknown, TId = string>(
  options: TestRowsOptions<TMachine, TRevision, TId>,
): Promise<void> {
  const given = options as unknown as AnyTestOptions;
  checkOptions('testRows', given, 'machine load save remove newId input allowReorderedKeys');
  for (const name of ['load', 'save', 'remove', 'newId', 'input'] as const) {
    const isOmitted = given?.[name] === undefined && (name === 'newId' || name === 'input');
    if (!isOmitted && typeof given?.[name] !== 'function') throw invalidError(`option ${name}`, 'use a function');
  }
  const table = new TrialTable(given);
  const faults: Fault[] = [];
  const run = (check: (table: TrialTable) => Promise<void>) =>
    check(table).catch((error: unknown) => {
      if (!(error instanceof Fault)) throw error;
      faults.push(error);
    });
  try {
    await run(storesSnapshot);
    // The other checks tell from the loaded snapshot which save has written.
    if (faults.length === 0) for (const check of CHECKS) await run(check);
  } finally {
    await table.clear();
  }
  if (faults.length === 0) return;
  const texts = [...new Set(faults.map(describeError))];
  const text = `A stored machine cannot rely on these rows:\n${texts.map((each) => `- ${each}`).join('\n')}`;
  const cause = faults.find((fault) => fault.cause !== undefined)?.cause;
  throw new SynodError('STORED_ROWS_FAULTY', text, { cause, details: { faults: texts } });
}
