import { SynodError } from '@synod/protocol';
import { isError } from '@synod/statechart/internal';
import * as v from 'valibot';
import { responseSchemas } from './bodies.ts';
import type { FailureKind } from './failover.ts';

export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The coded error for a non-2xx response. A proxy's own error page or redirect means that its node is unreachable. */
export async function errorOfResponse(endpoint: string, response: Response): Promise<SynodError> {
  const { status } = response;
  const body = tryParseJson(await response.text());
  const isTemporary = status < 400 || status >= 500 || status === 408 || status === 429;
  if (!isTemporary || v.is(responseSchemas.problem, body)) return errorOfProblem(endpoint, body, status);
  const text = `${endpoint} answered with status ${status}, but not as a node; check that the node behind it is running.`;
  return new SynodError('KV_UNREACHABLE', text, { definite: false, details: { status } });
}

export function errorOfProblem(endpoint: string, problem: unknown, status?: number): SynodError {
  const parsed = v.safeParse(responseSchemas.problem, problem);
  if (!parsed.success) return responseInvalidError(endpoint, parsed.issues);
  const { code, detail, definite, details } = parsed.output;
  return new SynodError(code, detail, { definite, details: { ...details, status: status ?? parsed.output.status } });
}

export function failureKindOf({ code, details }: SynodError): FailureKind {
  if (code === 'KV_UNREACHABLE') return 'certificate' in details ? 'distrusted' : 'unavailable';
  if (code === 'KV_BUSY') return details.aborted === true ? 'aborted' : 'busy';
  if (code === 'KV_NOT_READY') return 'unready';
  if (code === 'KV_COMPACTED' && details.everywhere !== true) return 'compacted';
  // If the store is out of space (507), another node cannot help.
  return (Number(details.status) >= 500 && details.status !== 507) || details.status === 408
    ? 'unavailable'
    : 'refused';
}

/** Node.js reports a failure to connect, which proves that nothing was sent. Browsers do not. */
export function endpointUnreachableError(endpoint: string, cause?: unknown): SynodError {
  const code = String(isError(cause) && (cause.cause as { code?: string } | undefined)?.code);
  const isDistrusted = /CERT|^UNABLE_TO_/.test(code);
  const text = isDistrusted
    ? `The certificate of ${endpoint} was not accepted (${code}); give the client the authority that signed it, and use a host name that it has.`
    : cause === undefined
      ? `${endpoint} has not answered in time. Its node may be down, overloaded, or waiting for a leader; run "synod kv doctor".`
      : `${endpoint} does not respond; check that the node is running.`;
  return new SynodError('KV_UNREACHABLE', text, {
    definite: isDistrusted || code === 'ECONNREFUSED',
    cause,
    ...(isDistrusted && { details: { certificate: code } }),
  });
}

export const responseInvalidError = (endpoint: string, cause: unknown) =>
  new SynodError(
    'KV_RESPONSE_INVALID',
    `${endpoint} did not respond like a node of this version; check the URL and the version of the node.`,
    {
      definite: false,
      cause,
    },
  );

export const withDefinite = ({ code, message, details, cause }: SynodError, definite: boolean) =>
  new SynodError(code, message, { details, cause, definite });
