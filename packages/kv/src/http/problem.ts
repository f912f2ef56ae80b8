import { STATUS_CODES } from 'node:http';
import { isSynodError, SynodError } from '@synod/protocol';
import type { HttpAnswer } from './answer.ts';

/** The HTTP status of each code that a request can end with. */
export const HTTP_STATUS_BY_CODE: Readonly<Record<string, number>> = {
  KV_KEY_INVALID: 400,
  KV_VALUE_INVALID: 400,
  KV_SESSION_INVALID: 400,
  KV_HEADER_INVALID: 400,
  KV_QUERY_INVALID: 400,
  KV_REQUEST_INVALID: 400,
  KV_POSITION_INVALID: 400,
  KV_MEMBERS_INVALID: 400,
  KV_MOVE_INVALID: 400,
  KV_UNAUTHENTICATED: 401,
  KV_FORBIDDEN: 403,
  KV_CROSS_SITE: 403,
  KV_KEY_NOT_FOUND: 404,
  KV_LEASE_NOT_FOUND: 404,
  KV_NODE_UNKNOWN: 404,
  KV_ROUTE_UNKNOWN: 404,
  KV_METHOD_NOT_ALLOWED: 405,
  KV_REQUEST_TIMEOUT: 408,
  KV_LEASE_FULL: 409,
  KV_MEMBERS_MANAGED: 409,
  KV_MEMBER_FOREIGN: 409,
  KV_NO_MAJORITY: 409,
  KV_SESSION_EXPIRED: 410,
  KV_COMPACTED: 410,
  KV_REVISION_MISMATCH: 412,
  KV_VALUE_TOO_LARGE: 413,
  KV_TRANSACTION_TOO_LARGE: 413,
  KV_BODY_TOO_LARGE: 413,
  KV_MEDIA_TYPE: 415,
  KV_HOST_REFUSED: 421,
  KV_HEADERS_TOO_LARGE: 431,
  KV_INTERNAL: 500,
  KV_REPLY_INVALID: 502,
  KV_NO_LEADER: 503,
  KV_NOT_READY: 503,
  KV_BUSY: 503,
  SYSTEM_STOPPED: 503,
  KV_STORAGE_FAILED: 503,
  KV_GROUP_MISMATCH: 503,
  ACTOR_HALTED: 503,
  KV_TIMEOUT: 504,
  KV_STORAGE_FULL: 507,
  KV_QUOTA_REACHED: 507,
};

/** RFC 9457, with the code, whether the failure is definite, the error's facts, and the address of its explanation. */
export interface ProblemDetails {
  readonly type: 'about:blank';
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  readonly code: string;
  readonly definite: boolean;
  readonly details: Readonly<Record<string, unknown>>;
  /** Not in `type`, which clients would resolve against the address of the node. */
  readonly docs: string;
}

/** Converts an error for the client. An error without a code reveals no details, since its message may be sensitive. */
export function problemOf(error: unknown): ProblemDetails {
  const known = isSynodError(error) && Object.hasOwn(HTTP_STATUS_BY_CODE, error.code) ? error : internal();
  const { code, message, definite, details, docs } = known;
  const tooLong = code === 'KV_KEY_INVALID' && 'maxBytes' in details;
  const status = tooLong ? 414 : (HTTP_STATUS_BY_CODE[code] as number);
  const title = STATUS_CODES[status] ?? '';
  return { type: 'about:blank', title, status, detail: message, code, definite, details, docs };
}

/** The error response for Hono routes. `headers` are added to it. */
export function problemResponse(error: unknown, headers: Fields = {}): Response {
  const problem = problemOf(error);
  return new Response(JSON.stringify(problem), { status: problem.status, headers: fieldsOf(problem, headers) });
}

/** The error response for requests that bypass Hono. */
export function problemAnswer(error: unknown, headers: Fields = {}): HttpAnswer {
  const problem = problemOf(error);
  const fields = Object.entries(fieldsOf(problem, headers)).flat();
  return { status: problem.status, headers: fields, body: JSON.stringify(problem) };
}

type Fields = Readonly<Record<string, string>>;

const fieldsOf = ({ status }: ProblemDetails, headers: Fields): Fields => ({
  'content-type': 'application/problem+json',
  'cache-control': 'no-store',
  ...(status === 503 ? { 'retry-after': '1' } : {}),
  ...(status === 401 ? { 'www-authenticate': 'Bearer realm="synod"' } : {}),
  ...headers,
});

const internal = () =>
  new SynodError(
    'KV_INTERNAL',
    'Internal server error; the request may have taken effect, so read the key before you try again.',
    {
      definite: false,
    },
  );

export const keyNotFound = () => new SynodError('KV_KEY_NOT_FOUND', 'The key does not exist.');

export const routeUnknown = () =>
  new SynodError('KV_ROUTE_UNKNOWN', 'Unknown path; keys are at /v1/kv/…, and /v1/openapi.json lists all paths.');

export const methodNotAllowed = (allow: string) =>
  new SynodError('KV_METHOD_NOT_ALLOWED', `This path does not support the method; use ${allow}.`);

export const headerInvalid = (name: string, what: string) =>
  new SynodError('KV_HEADER_INVALID', `Invalid header ${name}; ${what}.`, { details: { header: name } });

export const queryInvalid = (what: string) => new SynodError('KV_QUERY_INVALID', `Invalid query string; ${what}.`);

export const httpRequestInvalid = (why: string) =>
  new SynodError(
    'KV_REQUEST_INVALID',
    `Invalid request: ${why}; send an HTTP/1.1 request with a Host header and a path such as /v1/kv/color.`,
  );

export const requestTimeout = () =>
  new SynodError('KV_REQUEST_TIMEOUT', 'The request took too long to arrive; send it again.');

export const headersTooLarge = () =>
  new SynodError(
    'KV_HEADERS_TOO_LARGE',
    'The path and the headers have more than 16,384 bytes together; shorten them.',
  );

export const bodyTooLarge = (maxBytes: number) =>
  new SynodError('KV_BODY_TOO_LARGE', `The body has more than ${maxBytes} bytes; send less at a time.`, {
    details: { maxBytes },
  });

export const mediaTypeError = (what: string) =>
  new SynodError('KV_MEDIA_TYPE', `The value must be plain UTF-8 text, but ${what}; convert it first.`);

export const hostRefused = (name: string) =>
  new SynodError(
    'KV_HOST_REFUSED',
    `The server does not accept the host name "${name}"; use 127.0.0.1, or add the name to its allowedHosts.`,
  );

export const crossSiteError = () =>
  new SynodError(
    'KV_CROSS_SITE',
    'The server rejects requests from pages of other sites; send the request from a program or from a page of this host. A proxy must pass the Host header on.',
  );

/** On every attempt, another client wrote the key between the read and the conditional write. */
export const writeContentionError = (tries: number) =>
  new SynodError('KV_BUSY', `Other writes changed the key during each of ${tries} tries; try again.`);

export const serverBusyError = (what: string, limit: number) =>
  new SynodError(
    'KV_BUSY',
    `The server is already handling ${limit} ${what}, which is its limit; try again later, or use another node.`,
  );
