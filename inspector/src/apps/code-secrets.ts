import { isCredentialField, withoutCredentials } from '@synod/protocol/internal/secrets';
import { NO_NAME, withoutLiterals } from '../pure/chart/guard-code.ts';
import { type RecordingOptions, redactedNames } from './options.ts';

/** Whether the app's `redact` option may hide a field with this name. A function may hide any field. */
export const isRedacted = (word: string, { redact = [] }: RecordingOptions): boolean =>
  typeof redact === 'function' || redact.some((name) => name.split(NO_NAME).includes(word));

/** Returns the code that may leave the app. Code that names a hidden field may contain that field's value. */
export function withoutCodeSecrets(code: string, options: RecordingOptions, eventType = ''): string {
  const isHidden = (word: string) => isRedacted(word, options) || isCredentialField({ type: eventType }, word, '');
  return code.split(NO_NAME).some(isHidden) ? withoutLiterals(code) : withoutCredentials(code, redactedNames(options));
}
