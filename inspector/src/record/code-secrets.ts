import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { NO_NAME } from '../model/code/syntax.ts';
import { policyOf, type RecordingOptions } from './options.ts';

/** The start of a text, a pattern, a comment or a number. An empty text and the bound of a length are no secrets. */
const LITERAL = /(?<!["'])(["'])(?!\1)|[`/]|(?<![\w$]|\.length ?[<>=!]+ ?)\d/;

/** Ends code at its first literal. The rest is still enough to find the function in most sources. */
export function withoutLiterals(code: string): string {
  const end = code.search(LITERAL);
  return end < 0 ? code : code.slice(0, end) + SECRET_PLACEHOLDER;
}

/** Whether a word of code may name a hidden field. A function in `redact` may hide any field. */
const isSecretWord = (word: string, eventType: string, options: RecordingOptions): boolean =>
  typeof options.redact === 'function' || policyOf(options).isSecretWord(word, eventType);

/** Returns the code that may leave the app. Code that names a hidden field may contain that field's value. */
export function withoutCodeSecrets(code: string, options: RecordingOptions, eventType = ''): string {
  const namesSecret = code.split(NO_NAME).some((word) => isSecretWord(word, eventType, options));
  return namesSecret ? withoutLiterals(code) : policyOf(options).text(code);
}
