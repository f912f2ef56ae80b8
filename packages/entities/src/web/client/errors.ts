import type { EntityProblem } from '../wire.ts';
import type { EntityClientError } from './types.ts';

/** Has the fields of a `SynodError`. The package of that class is too large for a page. */
export const clientError = (code: string, message: string, fields?: Partial<EntityClientError>): EntityClientError =>
  Object.assign(new Error(message), { code, definite: true, details: {} }, fields);

export const problemError = (problem: EntityProblem) => clientError(problem.code, problem.detail, problem);

export const unreachableError = (cause: unknown) =>
  clientError('SERVER_UNREACHABLE', `The request failed: ${cause}`, { cause, definite: false });

export const cancelledError = (reason: string) =>
  clientError('ENTITY_WRITE_CANCELLED', `The write was cancelled, because ${reason}.`);

/** Applies the rule of `isEntityId`, which needs Node. The server would refuse a whole stream for one invalid id. */
export function idError(id: unknown): EntityClientError | undefined {
  const isText = typeof id === 'string' && /^\P{Cs}+$/u.test(id);
  if (isText && new TextEncoder().encode(id).reduce((sum, byte) => sum + (byte < 2 ? 2 : 1), 0) <= 1_024)
    return undefined;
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
  const error =
    typeof problem?.definite === 'boolean'
      ? problemError(problem)
      : clientError(
          'ENTITY_RESPONSE_UNEXPECTED',
          `Unexpected response with status ${status}; check the URL and the proxy.`,
          {
            status,
            definite: status >= 400 && status < 500,
          },
        );
  return Object.assign(error, { retryAfter: headers?.get('retry-after') });
}

/** The pause before the next try. The random part keeps the pages of a restarted server from returning all at once. */
export function retryDelayOf(failures: number, error?: EntityClientError): number {
  // The header has seconds or a date.
  const after = (error as { retryAfter?: string } | undefined)?.retryAfter as string;
  const askedMs = +after * 1_000 || Date.parse(after) - Date.now() || 0;
  return Math.max(0, Math.min(askedMs, MAX_DELAY_MS)) + Math.min(250 * 2 ** failures, 10_000) * (1 - Math.random() / 2);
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
