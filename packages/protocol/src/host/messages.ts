import type { StandardSchemaV1 } from '@standard-schema/spec';
import { assert, describeIssues, isPromise, type Message, SynodError } from '@synod/statechart/internal';
import type { Protocol } from '../define/protocol.ts';

/** A valid message, or the error that explains why it is invalid. */
export type MessageValidation =
  | { readonly message: Message; readonly error?: undefined }
  | { readonly message?: undefined; readonly error: SynodError };

/** Validates an untrusted message against the protocol's schema for its type. */
export function validateMessage(
  protocol: Pick<Protocol, 'name' | 'messages' | 'secrets'>,
  message: Message,
): MessageValidation {
  const schema = Object.hasOwn(protocol.messages, message.type) ? protocol.messages[message.type] : undefined;
  if (!schema) {
    return {
      error: new SynodError(
        'MESSAGE_UNKNOWN',
        `${protocol.name} has no message "${message.type.slice(0, 100)}"; check that the sender runs the same version.`,
      ),
    };
  }
  const result = schema['~standard'].validate(message);
  assert(!isPromise(result), `${protocol.name}: the schema of "${message.type}" is asynchronous`);
  if (!result.issues) return { message: result.value as Message };
  const { secrets } = protocol;
  const issues = secrets ? result.issues.map((issue) => withoutValue(issue, secrets)) : result.issues;
  return {
    error: new SynodError(
      'MESSAGE_INVALID',
      `${protocol.name}: invalid message "${message.type}": ${describeIssues(issues)}.`,
    ),
  };
}

const nameOf = (part: PropertyKey | StandardSchemaV1.PathSegment): string =>
  String(typeof part === 'object' ? part.key : part);

/**
 * Redacts a validation issue. Replaces its text, which may quote a secret, and truncates its path after the first
 * secret field.
 */
function withoutValue({ path = [] }: StandardSchemaV1.Issue, secrets: readonly string[]): StandardSchemaV1.Issue {
  const at = path.findIndex((part) => secrets.includes(nameOf(part)));
  return { message: 'does not fit the schema', path: at < 0 ? path : path.slice(0, at + 1) };
}
