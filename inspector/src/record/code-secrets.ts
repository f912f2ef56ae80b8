import { NO_NAME, withoutLiterals } from '../model/chart/guard-code.ts';
import { policyOf, type RecordingOptions } from './options.ts';

/** Whether a word of code may name a hidden field. A function in `redact` may hide any field. */
export const isSecretWord = (word: string, eventType: string, options: RecordingOptions): boolean =>
  typeof options.redact === 'function' || policyOf(options).isSecretWord(word, eventType);

/** Returns the code that may leave the app. Code that names a hidden field may contain that field's value. */
export function withoutCodeSecrets(code: string, options: RecordingOptions, eventType = ''): string {
  const namesSecret = code.split(NO_NAME).some((word) => isSecretWord(word, eventType, options));
  return namesSecret ? withoutLiterals(code) : policyOf(options).text(code);
}
