import { isPlainObject } from '@synod/statechart/internal';
import { KEY_PREFIX, READ_HEADER, type ViewedEntity } from '../wire.ts';
import {
  cancelledError,
  clientError,
  idError,
  isTransient,
  responseError,
  retryDelayOf,
  unreachableError,
} from './errors.ts';
import { ATTEMPT_MS, type Call, type Endpoint, pause, readJson, request, withTimeout } from './http.ts';
import type { Sender } from './sender.ts';
import type { EntityClientError, LiveWriteOptions } from './types.ts';

const DEFAULT_TIMEOUT_MS = 300_000;

/** A write that takes away its caller's access succeeds without a view. */
export interface WriteResult {
  readonly viewed?: ViewedEntity;
  readonly error?: EntityClientError;
}

/**
 * `crypto.randomUUID` is missing on origins with plain HTTP, and `crypto` in React Native.
 * A key belongs to its caller, so it is no secret.
 */
function newKey(): string {
  if (typeof globalThis.crypto?.getRandomValues === 'function')
    return crypto.getRandomValues(new Uint32Array(4)).join('-');
  return [Date.now(), Math.random(), Math.random()].join('-');
}

async function resultOf(response: Response, extend: () => void): Promise<WriteResult> {
  // A redirect can turn a write into a GET, whose answer looks like a success.
  if (response.redirected || response.headers.has(READ_HEADER)) return { error: responseError({ status: 302 }) };
  if (response.status === 204) return {};
  const body = (await readJson(response, extend)) as ViewedEntity | undefined;
  return response.ok && typeof body?.revision === 'number'
    ? { viewed: body }
    : { error: responseError(response, body) };
}

/**
 * Fixes the body, key and deadline of a write.
 * The returned function repeats it until it has an answer, and never rejects.
 */
export function prepareWrite(
  endpoint: Endpoint,
  sender: Sender,
  method: Call['method'],
  id: string,
  value: unknown,
  options?: LiveWriteOptions,
) {
  // A missing or misspelt revision gives a tag that never matches. A caller such as `forEach` passes other values.
  const tag = isPlainObject(options) ? `"${options.ifRevision}"` : undefined;
  let body: string | undefined;
  let invalid = idError(id);
  try {
    body = JSON.stringify(value);
  } catch (cause) {
    invalid = clientError('ENTITY_INVALID', `The body is not JSON: ${cause}`, { status: 400 });
  }
  const headers = {
    'idempotency-key': `"${KEY_PREFIX}${newKey()}"`,
    ...(tag && { 'if-match': tag }),
  };
  // A page cannot see the progress of an upload, so it allows for 1 kB per second.
  const uploadMs = body?.length ?? 0;
  const call = { method, id, body, headers, query: sender.query };
  // Timers stop while a device sleeps. The time of day does not, so a write cannot outlive its key.
  const deadline = Date.now() + (endpoint.options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
  const bounded = (ms: number) => Math.max(0, Math.min(ms, deadline - Date.now()));
  return async (cancelled: AbortSignal): Promise<WriteResult> => {
    if (invalid) return { error: invalid };
    if (endpoint.isRetired) return { error: cancelledError('the user has changed') };
    let error = cancelledError('it timed out');
    let definite = true;
    for (let failures = 0; !cancelled.aborted && Date.now() < deadline; failures++) {
      const result = await withTimeout(bounded(ATTEMPT_MS + uploadMs), cancelled, async (signal, extend) => {
        const response = await request(endpoint, call, signal);
        // A late answer may be that of an earlier try.
        if (!signal.aborted) sender.answered(response);
        return resultOf(response, extend);
      }).catch((cause) => ({ error: unreachableError(cause) }));
      if (!result.error) return result;
      error = result.error;
      // The server records this outcome under the key, so it holds for all attempts.
      definite = error.code === 'EVENT_NOT_TAKEN' || (definite && error.definite);
      if (!isTransient(error)) break;
      await pause(bounded(retryDelayOf(failures, error)), cancelled);
    }
    if (cancelled.aborted) error = cancelledError(cancelled.reason);
    return { error: Object.assign(error, { definite }) };
  };
}
