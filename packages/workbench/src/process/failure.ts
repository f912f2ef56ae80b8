import { missingGlobalAdvice, withUserCause } from '@synod/files/internal/modules';
import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';

/** Turns the error of a machine's process into data for its parent. */
export function describeLoadFailure(thrown: unknown): { readonly code: string; readonly reason: string } {
  const error = withUserCause(thrown);
  const { code, message } = isSynodError(error) ? error : { code: 'INTERNAL', message: describeError(error) };
  const lacksAdvice = missingGlobalAdvice(error) && !message.includes('--setup');
  return { code, reason: lacksAdvice ? `${message} Define the global with --dom or --setup.` : message };
}
