import { SynodError } from '@synod/protocol';
import { isError } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';

/** Converts an inferred value to an `Error`, if it is undefined or has only `name` and `message`. */
export function toActorError(value: unknown): unknown {
  if (value === undefined) return new Error('failed');
  if (typeof value !== 'object' || value === null || isError(value)) return value;
  const { message, name, ...rest } = value as { readonly message?: unknown; readonly name?: unknown };
  if (Object.keys(rest).length > 0 || (message !== undefined && typeof message !== 'string')) return value;
  return Object.assign(new Error(message ?? 'failed'), typeof name === 'string' ? { name } : {});
}

/**
 * Converts a user's case to an event of the given type.
 * @throws SynodError `PAYLOAD_INVALID`.
 */
export function eventFromCase(type: string, value: unknown, what: string): EventObject {
  if (value === undefined) return { type };
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new SynodError(
      'PAYLOAD_INVALID',
      `A case of ${what} is ${value === null ? 'null' : Array.isArray(value) ? 'a list' : typeof value}, but an event is an object; write its fields as an object.`,
    );
  const { type: own } = value as { readonly type?: unknown };
  // Do not copy the event, because it may be a class instance.
  if (own === type) return value as EventObject;
  if (own === undefined) return { type, ...value };
  throw new SynodError(
    'PAYLOAD_INVALID',
    `A case of ${what} has the type "${String(own)}"; remove the type, or move the case to "${String(own)}".`,
  );
}

export const withoutType = (event: unknown): unknown => {
  if (typeof event !== 'object' || event === null) return event;
  const { type: _, ...payload } = event as { readonly type?: unknown };
  return payload;
};
