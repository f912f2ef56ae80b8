import { redactThrown, SecretCopies, SecretPolicy } from '@synod/protocol/internal/secrets';
import { describeError, SynodError } from '@synod/statechart/internal';
import { nameOf } from './ids.ts';

/** The error of an HTTP client or a database driver often holds the credentials of its request. */
export function withoutCredentials(error: unknown): { readonly text: string; readonly error: unknown } {
  const policy = SecretPolicy.of();
  const copies = new SecretCopies();
  const shown = redactThrown(error, policy, copies);
  return { text: copies.quotation(policy.text(describeError(error))), error: shown };
}

/** The default of the option `onError`. */
export function logError(thrown: unknown, id?: unknown): void {
  const { text, error } = withoutCredentials(thrown);
  const cause = error instanceof SynodError ? error.cause : error;
  // biome-ignore lint/suspicious/noConsole: without onError, there is no other log
  console.error(`synod: ${id === undefined ? '' : `${nameOf(id)}: `}${text}`, ...(cause ? [cause] : []));
}
