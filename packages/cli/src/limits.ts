import { missingGlobalOf, withUserCause } from '@synod/files/internal/modules';
import { isSynodError } from '@synod/protocol';
import { EXIT, exitCode, type Output } from '@synod/terminal/output';
import { MACHINE_ERRORS } from '@synod/testgen/internal';
import { verdictLine } from './verdict.ts';

/**
 * Handles an error that has ended the check of a machine, and returns the exit code. Status 1 means "violated", so an
 * error keeps it only if the app would have that error too. Any other is a gap, except for an outdated shape.
 */
export function endWithGap(error: unknown, output: Output): number {
  if (!isSynodError(error) || exitCode(error) !== EXIT.failed || error.code.startsWith('SHAPE_')) throw error;
  const isOfMachine = MACHINE_ERRORS.test(error.code) || error.code === 'ASSERTION_BROKEN';
  if (isOfMachine && !missingGlobalOf(error)) throw error;
  output.error(withUserCause(error));
  if (!output.isJson) output.result(verdictLine('unknown', ['the check cannot go on after the error above']), null);
  return EXIT.unknown;
}
