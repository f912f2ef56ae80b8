import { isError, type OptionCheck, optionCheckWith } from '@synod/statechart/internal';
import type { EntityProblem } from '../wire.ts';
import type { EntityClientError } from './types.ts';

/** Has the fields of a `SynodError`. The package of that class is too large for a page. */
export const clientError = (code: string, message: string, fields?: Partial<EntityClientError>): EntityClientError =>
  Object.assign(new Error(message), { code, definite: true, details: {} }, fields);

export const checkOptions: OptionCheck = /* @__PURE__ */ optionCheckWith(clientError);

export const problemError = (problem: EntityProblem) => clientError(problem.code, problem.detail, problem);

export function unreachableError(cause: unknown): EntityClientError {
  const reason = isError(cause) ? cause.message : cause;
  return clientError('SERVER_UNREACHABLE', `No answer from the server: ${reason}`, { cause, definite: false });
}

export const cancelledError = (reason: string) =>
  clientError('ENTITY_WRITE_CANCELLED', `The write was cancelled, because ${reason}.`);

const MAX_ID_BYTES = 1_024;

/** A store escapes the bytes 0 and 1, so they count twice. */
function storedBytesOf(id: string): number {
  const bytes = new TextEncoder().encode(id);
  return bytes.length + bytes.filter((byte) => byte <= 1).length;
}

/** Applies the rule of `isEntityId`, which needs Node. The server would refuse a whole stream for one invalid id. */
export function idError(id: unknown): EntityClientError | undefined {
  const isWellFormed = typeof id === 'string' && /^\P{Cs}+$/u.test(id);
  if (isWellFormed && storedBytesOf(id) <= MAX_ID_BYTES) return undefined;
  return clientError('ENTITY_INVALID', 'The id must be text of 1 to 1,024 bytes.', { status: 400 });
}

/** Timers overflow after 24 days. */
export const MAX_DELAY_MS = 1e9;

/** The error for a response with a problem, or for one of a proxy or another route. */
export function responseError(
  { status, headers }: { readonly status: number; readonly headers?: Pick<Headers, 'get'> },
  body?: unknown,
): EntityClientError {
  const problem = body as EntityProblem | undefined;
  const error = typeof problem?.definite === 'boolean' ? problemError(problem) : unexpectedError(status);
  return Object.assign(error, { retryAfter: headers?.get('retry-after') });
}

function unexpectedError(status: number): EntityClientError {
  const message = `Unexpected response with status ${status}; check the URL and the proxy.`;
  return clientError('ENTITY_RESPONSE_UNEXPECTED', message, { status, definite: status >= 400 && status < 500 });
}

/** The milliseconds that the header `Retry-After` asks for. It has seconds or a date. */
function askedDelayOf(retryAfter: string | null | undefined): number {
  if (!retryAfter) return 0;
  const seconds = Number(retryAfter);
  const ms = Number.isNaN(seconds) ? Date.parse(retryAfter) - Date.now() : seconds * 1_000;
  return ms > 0 ? Math.min(ms, MAX_DELAY_MS) : 0;
}

/** The pause before the next try. The random part keeps the pages of a restarted server from returning all at once. */
export function retryDelayOf(failures: number, error?: EntityClientError & { retryAfter?: string | null }): number {
  const backOffMs = Math.min(250 * 2 ** failures, 10_000);
  return askedDelayOf(error?.retryAfter) + backOffMs * (1 - Math.random() / 2);
}

/** Whether the same request may succeed later. The handler's own 500 means a bug, but proxies use 500 for outages. */
export const isTransient = ({ status, code }: EntityClientError): boolean =>
  !status ||
  status === 408 ||
  status === 429 ||
  status > 501 ||
  (status === 500 && code === 'ENTITY_RESPONSE_UNEXPECTED');

/** Whether the server has no room for a stream's ids. */
export const isOverLimit = (error?: EntityClientError): boolean => error?.code === 'ENTITY_BUSY';

/** Whether a failed read means that the user must not see the entity. */
export const deniesAccess = ({ status }: EntityClientError): boolean =>
  status === 401 || status === 403 || status === 404;
