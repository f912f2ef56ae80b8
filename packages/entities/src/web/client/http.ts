import { NO_ID } from '../wire.ts';
import type { EntityClientOptions } from './types.ts';

export interface Endpoint {
  readonly url: string;
  options: EntityClientOptions;
  /** Whether another user has taken over, whose credentials a request could carry. */
  isRetired?: boolean;
}

export interface Call {
  readonly method: 'POST' | 'PUT';
  /** A stream has no id. */
  readonly id?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
}

/** Routers and proxies rewrite slashes and dots in a path, so only plain ids go there. React Native's `URLSearchParams` would damage the query. */
function urlOf(base: string, id: string | undefined): string {
  const [path = '', search = ''] = base.split('?');
  const isPlain = id !== undefined && /^\w[\w-]*$/.test(id);
  const fields = search.split('&');
  const all =
    id === undefined || isPlain
      ? fields
      : [...fields.filter((each) => !/^id(=|$)/.test(each)), `id=${encodeURIComponent(id)}`];
  const query = all.filter(Boolean).join('&');
  return `${path.replace(/\/$/, '')}/${isPlain ? id : NO_ID}${query && `?${query}`}`;
}

/** Returns the arguments of `fetch` for a call. */
export async function prepare(
  { url, options }: Endpoint,
  call: Call,
  signal: AbortSignal,
): Promise<[string, { method: string; headers: Headers; body: string | null; signal: AbortSignal }]> {
  const headers = new Headers(typeof options.headers === 'function' ? await options.headers() : options.headers);
  // The headers may belong to the next user by now.
  if (signal.aborted) throw signal.reason;
  headers.set('content-type', 'application/json');
  for (const [name, value] of Object.entries(call.headers)) headers.set(name, value);
  return [urlOf(url, call.id), { method: call.method, headers, body: call.body ?? null, signal }];
}

export async function request(endpoint: Endpoint, call: Call, signal: AbortSignal): Promise<Response> {
  const prepared = await prepare(endpoint, call, signal);
  return (endpoint.options.fetch ?? fetch)(...prepared);
}

/** Returns undefined for a body that is not JSON. */
export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Runs `work` until `outer` aborts, or until `ms` pass without a call of `extend`. It also ends work that ignores its signal. */
export function withTimeout<T>(
  ms: number,
  outer: AbortSignal,
  work: (signal: AbortSignal, extend: () => void) => Promise<T>,
): Promise<T> {
  const inner = new AbortController();
  let timer: ReturnType<typeof setTimeout>;
  let stop: () => void;
  return new Promise<T>((resolve, reject) => {
    stop = () => {
      reject(new Error('timed out'));
      inner.abort();
    };
    const extend = () => {
      clearTimeout(timer);
      timer = setTimeout(stop, ms);
    };
    if (outer.aborted) return stop();
    outer.addEventListener('abort', stop);
    extend();
    work(inner.signal, extend).then(resolve, reject);
  }).finally(() => {
    clearTimeout(timer);
    outer.removeEventListener('abort', stop);
    inner.abort();
  });
}

/** Resolves after `ms`, or when the signal aborts. */
export const pause = (ms: number, signal: AbortSignal): Promise<unknown> =>
  withTimeout(ms, signal, () => new Promise(() => {})).catch(() => {});

/** The random part keeps the pages of a restarted server from returning all at once. */
export const backOffMs = (failures: number): number => Math.min(250 * 2 ** failures, 10_000) * (1 - Math.random() / 2);
