import { NO_ID } from '../wire.ts';
import type { EntityClientOptions } from './types.ts';

export interface Endpoint {
  readonly url: string;
  options: EntityClientOptions;
  /** Whether another user has taken over, whose credentials a request could carry. */
  isRetired?: boolean;
  /** Clients may share a connection if these values are the same. */
  user: readonly unknown[];
  /** The handler's name in `serveKinds`, as its last stream has shown. */
  kind?: string | undefined;
  /** The user whom the handler has named last. Each write keeps the object that was current at its call. */
  session?: { user?: string | undefined };
  /** Called with the user of each answer, before its content is used. */
  onUser?(user: string, isStream: boolean): void;
}

export function noteUser(endpoint: Endpoint, user: string, isStream = false): void {
  if (endpoint.session?.user !== user) endpoint.session = { user };
  endpoint.onUser?.(user, isStream);
}

/** Longer than the default `timeoutMs` of entities, so that the server's own answer comes first. */
export const ATTEMPT_MS = 20_000;

export const browser = globalThis as Partial<EventTarget> & { document?: { hidden: boolean } };

/** All tabs share six connections to an HTTP/1.1 host, so hidden tabs give theirs up. */
export const isAsleep = ({ options }: Endpoint): boolean | undefined =>
  !options.liveWhenHidden && browser.document?.hidden;

export interface Call {
  readonly method: 'POST' | 'PUT';
  /** A stream has no id. */
  readonly id?: string;
  /** Returns a further parameter, at the moment at which a request goes out. */
  readonly query?: (headers: Headers) => string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

/**
 * Routers and proxies rewrite slashes and dots in a path, so only plain ids go there.
 * React Native's `URLSearchParams` would damage the query.
 */
function urlOf(base: string, { id, query }: Call, headers: Headers): string {
  const [path, search = ''] = base.split('?') as [string, string?];
  const isInPath = id !== undefined && /^\w[\w-]*$/.test(id);
  let parameters = search.split('&');
  if (id && !isInPath)
    parameters = [...parameters.filter((each) => !/^id(=|$)/.test(each)), `id=${encodeURIComponent(id)}`];
  parameters = [...parameters, query?.(headers) ?? ''].filter(Boolean);
  const url = `${path.replace(/\/$/, '')}/${isInPath ? id : NO_ID}`;
  return parameters.length > 0 ? `${url}?${parameters.join('&')}` : url;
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
  for (const [name, value] of Object.entries({ 'content-type': 'application/json', ...call.headers }))
    headers.set(name, value);
  return [urlOf(url, call, headers), { method: call.method, headers, body: call.body ?? null, signal }];
}

export async function request(endpoint: Endpoint, call: Call, signal: AbortSignal): Promise<Response> {
  const send = async () => (endpoint.options.fetch ?? fetch)(...(await prepare(endpoint, call, signal)));
  const response = await send();
  // A token can expire on its way.
  return response.status === 401 && typeof endpoint.options.headers === 'function' ? send() : response;
}

/** Passes each part of a body to `take`, until that returns a result. */
export async function readParts<T>(body: ReadableStream, take: (text: string) => T): Promise<T | undefined> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  while (true) {
    const { done, value } = await reader.read();
    if (done) return undefined;
    const result = take(decoder.decode(value, { stream: true }));
    if (result) return result;
  }
}

/**
 * Returns undefined for a body that is not JSON. Calls `onProgress` for each part of it.
 * React Native's `fetch` gives no parts.
 */
export async function readJson(response: Pick<Response, 'body' | 'text'>, onProgress?: () => void): Promise<unknown> {
  let text = '';
  if (!response.body) text = await response.text();
  else
    await readParts(response.body, (part) => {
      text += part;
      onProgress?.();
    });
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/**
 * Runs `work` until `outer` aborts, or until `ms` pass without a call of `extend`.
 * It also ends work that ignores its signal.
 */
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
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    signal.addEventListener('abort', end);
  });
}
