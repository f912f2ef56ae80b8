import type { EntityProblem } from '../wire.ts';
import type { EntityClientError } from './types.ts';

/** Has the fields of a `SynodError`. The package of that class is too large for a page. */
export const clientError = (code: string, message: string, fields?: Partial<EntityClientError>): EntityClientError =>
  Object.assign(new Error(message), { code, definite: true, details: {} }, fields);

export const problemError = ({ code, detail, status, definite, details }: EntityProblem) =>
  clientError(code, detail, { status, definite, details });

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

/** The error for a response with a problem, or for one of a proxy or another route. */
export function responseError(status: number, body: unknown): EntityClientError {
  const problem = body as EntityProblem | undefined;
  if (typeof problem?.definite === 'boolean') return problemError(problem);
  return clientError(
    'ENTITY_RESPONSE_UNEXPECTED',
    `Unexpected response with status ${status}; check the URL and the proxy.`,
    { status, definite: status >= 400 && status < 500 },
  );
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
