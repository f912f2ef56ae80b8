import { responseError } from './errors.ts';
import { type Call, type Endpoint, readJson, readParts, request } from './http.ts';
import type { EntityClientError } from './types.ts';

export const EVENT_STREAM = 'text/event-stream';

/**
 * Passes each part of a stream's text to `take`, until that returns an error.
 * Resolves with this error, or that of another response.
 */
export async function followText(
  endpoint: Endpoint,
  call: Call,
  signal: AbortSignal,
  take: (text: string) => EntityClientError | undefined,
): Promise<EntityClientError | undefined> {
  const response = await request(endpoint, call, signal);
  if (!response.body || !response.headers.get('content-type')?.startsWith(EVENT_STREAM))
    return responseError(response, await readJson(response));
  return readParts(response.body, (text) => (signal.aborted ? signal.reason : take(text)));
}
