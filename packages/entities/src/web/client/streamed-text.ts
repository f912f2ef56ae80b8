import { responseError } from './errors.ts';
import { type Call, type Endpoint, jsonOf, prepare, request } from './http.ts';
import type { EntityClientError } from './types.ts';

export const EVENT_STREAM = 'text/event-stream';

/** Passes each part of a stream's text to `take`, until that returns an error. Resolves with this error, or that of another response. */
type Follow = (
  endpoint: Endpoint,
  call: Call,
  signal: AbortSignal,
  take: (text: string) => EntityClientError | undefined,
) => Promise<EntityClientError | undefined>;

interface Xhr extends Record<'onprogress' | 'onload' | 'onerror' | 'ontimeout', () => void> {
  readonly status: number;
  readonly responseText: string;
  open(method: string, url: string): void;
  setRequestHeader(name: string, value: string): void;
  getResponseHeader(name: string): string | null;
  send(body: string | null): void;
  abort(): void;
}

const platform = globalThis as unknown as { navigator?: { product?: string }; XMLHttpRequest: new () => Xhr };

const byFetch: Follow = async (endpoint, call, signal, take) => {
  const response = await request(endpoint, call, signal);
  if (!response.body || !response.headers.get('content-type')?.startsWith(EVENT_STREAM))
    return responseError(response.status, jsonOf(await response.text()));
  const [reader, decoder] = [response.body.getReader(), new TextDecoder()];
  while (true) {
    const { done, value } = await reader.read();
    if (done || signal.aborted) return undefined;
    const error = take(decoder.decode(value, { stream: true }));
    if (error) return error;
  }
};

const byXhr: Follow = async (endpoint, call, signal, take) => {
  const [url, { method, headers, body }] = await prepare(endpoint, call, signal);
  const xhr = new platform.XMLHttpRequest();
  const isStream = () => xhr.getResponseHeader('content-type')?.startsWith(EVENT_STREAM);
  let taken = 0;
  return new Promise((resolve, reject) => {
    if (signal.aborted) return resolve(undefined);
    xhr.onprogress = () => {
      try {
        const text = xhr.responseText.slice(taken);
        taken += text.length;
        const error = isStream() && take(text);
        if (error) resolve(error);
      } catch (error) {
        reject(error);
      }
    };
    xhr.onload = () => {
      const { status, responseText } = xhr;
      xhr.onprogress();
      resolve(isStream() ? undefined : responseError(status, jsonOf(responseText)));
    };
    xhr.onerror = xhr.ontimeout = () => reject(new TypeError('Network request failed'));
    xhr.open(method, url);
    headers.forEach((value, name) => void xhr.setRequestHeader(name, value));
    signal.addEventListener('abort', () => xhr.abort());
    xhr.send(body);
  });
};

/** React Native's `fetch` resolves only at the end of a response. An app's own `fetch` may add credentials, so it is never bypassed. */
export const followText: Follow = (endpoint, ...rest) =>
  (platform.navigator?.product === 'ReactNative' && !endpoint.options.fetch ? byXhr : byFetch)(endpoint, ...rest);
