import { isCredentialField, SECRET_PLACEHOLDER, withoutCredentials } from '@synod/protocol/internal';
import { NO_NAME } from '../pure/chart/guard-code.ts';
import { type RecordingOptions, redactedNames } from './options.ts';

/** The start of a text, a pattern, a comment or a number. */
const LITERAL = /["'`/]|(?<![\w$])\d/;

/** Whether the app's `redact` option may hide a field with this name. A function may hide any field. */
export const isRedacted = (word: string, { redact = [] }: RecordingOptions): boolean =>
  typeof redact === 'function' || redact.some((name) => name.split(NO_NAME).includes(word));

/** Ends code at its first literal. The rest is still enough to find the function in most sources. */
export function withoutLiterals(code: string): string {
  const end = code.search(LITERAL);
  return end < 0 ? code : code.slice(0, end) + SECRET_PLACEHOLDER;
}

/** Returns the code that may leave the app. Code that names a hidden field may contain that field's value. */
export function withoutCodeSecrets(code: string, options: RecordingOptions, eventType = ''): string {
  const isHidden = (word: string) => isRedacted(word, options) || isCredentialField({ type: eventType }, word, '');
  return code.split(NO_NAME).some(isHidden) ? withoutLiterals(code) : withoutCredentials(code, redactedNames(options));
}
