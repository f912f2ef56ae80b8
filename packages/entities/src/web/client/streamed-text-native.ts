// Replaces `streamed-text.ts` outside browsers, where the platform may be React Native.
import { responseError } from './errors.ts';
import { prepare, readJson } from './http.ts';
import { followText as byFetch, EVENT_STREAM } from './streamed-text.ts';

type Follow = typeof byFetch;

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
      const headers = { get: (name: string) => xhr.getResponseHeader(name) };
      xhr.onprogress();
      if (isStream()) return resolve(undefined);
      const problem = readJson({ body: null, text: async () => responseText });
      resolve(problem.then((body) => responseError({ status, headers }, body)));
    };
    xhr.onerror = xhr.ontimeout = () => reject(new TypeError('Network request failed'));
    xhr.open(method, url);
    headers.forEach((value, name) => void xhr.setRequestHeader(name, value));
    signal.addEventListener('abort', () => xhr.abort());
    xhr.send(body);
  });
};

/**
 * React Native's `fetch` resolves only at the end of a response.
 * An app's own `fetch` may add credentials, so it is never bypassed.
 */
export const followText: Follow = (endpoint, ...rest) =>
  (platform.navigator?.product === 'ReactNative' && !endpoint.options.fetch ? byXhr : byFetch)(endpoint, ...rest);
