import { followText } from '#streamed-text';
import { HEARTBEAT_MS, type StreamMessage } from '../wire.ts';
import { problemError, retryDelayOf, unreachableError } from './errors.ts';
import { type Endpoint, withTimeout } from './http.ts';
import { EVENT_STREAM } from './streamed-text.ts';
import type { EntityClientError } from './types.ts';

// Carries the streams of a page's clients. Those of one `serveKinds` handler and one user share a request.

const SILENCE_MS = HEARTBEAT_MS + 5_000;

/** Some ids of one client. */
export interface Reader {
  readonly endpoint: Endpoint;
  /** By id. `opened` is called for each request that carries it. */
  readonly watchers: ReadonlyMap<string, { opened(): void }>;
  next(id: string, message: StreamMessage): void;
}

interface Part extends Reader {
  extend(): void;
  ended(error: EntityClientError | undefined): void;
  /** The request that carries it. */
  request?: AbortController;
  /** Set after a shared request was refused. Only separate ones show which kind the server refuses. */
  isApart?: boolean;
}

const parts = new Set<Part>();

/** The URL without its kind. The host or an earlier segment may begin with the same name. */
const routeOf = ({ url, kind }: Endpoint) => url.replace(RegExp(`(.*)/${kind}`), '$1');

/** The part, and one part of each other kind that can share its request. */
function groupOf(part: Part): Part[] {
  const { endpoint } = part;
  const group = new Map<unknown, Part>();
  for (const other of [...parts, part])
    if (
      other === part ||
      (endpoint.kind &&
        !(part.isApart || other.isApart) &&
        routeOf(other.endpoint) === routeOf(endpoint) &&
        other.endpoint.user.every((each, at) => each === endpoint.user[at]))
    )
      group.set(other.endpoint.kind, other);
  return [...group.values()];
}

function abortIfUnused(request: AbortController | undefined): void {
  if (![...parts].some((part) => part.request === request)) request?.abort();
}

async function connect(first: Part): Promise<void> {
  const [group, request, openedAt] = [groupOf(first), new AbortController(), Date.now()];
  const carried = () => group.filter((part) => parts.has(part) && part.request === request);
  const isShared = group.length > 1;
  for (const part of group) {
    const previous = part.request;
    part.request = request;
    for (const [, watcher] of part.watchers) watcher.opened();
    abortIfUnused(previous);
  }
  const kinds = Object.fromEntries(group.map(({ endpoint, watchers }) => [endpoint.kind, [...watchers.keys()]]));
  const body = JSON.stringify(isShared ? { kinds } : { ids: [...first.watchers.keys()] });
  let rest: string | undefined;
  const take = (text: string) => {
    // The handler writes each message as one line.
    const lines = ((rest ?? '') + text).split('\n');
    rest = lines.pop();
    for (const part of carried()) part.extend();
    for (const line of lines) {
      if (!line.startsWith('data:')) continue;
      const message: StreamMessage = JSON.parse(line.slice('data:'.length));
      const { id, kind, ms } = message;
      if (id === undefined && 'error' in message) return problemError(message.error);
      for (const part of carried()) {
        if (id === undefined || (isShared && part.endpoint.kind !== kind)) continue;
        part.next(id, message);
        if (kind === part.endpoint.kind) continue;
        part.endpoint.kind = kind;
        if (parts.has(part) && groupOf(part).length > 1) void connect(part);
      }
      // A link that is slower than the changes delivers ever older views. A handler of 0.4.0 sends no age.
      if (Date.now() - openedAt - (ms as number) > SILENCE_MS) return unreachableError('timed out');
    }
    return undefined;
  };
  const call = { method: 'POST', headers: { accept: EVENT_STREAM }, body } as const;
  const error = await followText(first.endpoint, call, request.signal, take).catch(unreachableError);
  for (const part of carried()) {
    part.isApart = isShared && rest === undefined && !!error?.status;
    if (part.isApart) {
      part.endpoint.kind = undefined;
      setTimeout(() => parts.has(part) && connect(part), retryDelayOf(0, error));
    } else {
      // A 401 within a stream means an expired token. Only the refusal of a new request takes views away.
      part.ended(rest !== undefined && error?.status === 401 ? unreachableError(error) : error);
    }
  }
}

/** Reads one stream to its end, and returns the error that has ended it. */
export function readStream(reader: Reader, closed: AbortSignal): Promise<EntityClientError | undefined> {
  return withTimeout<EntityClientError | undefined>(
    SILENCE_MS,
    closed,
    (signal, extend) =>
      new Promise((ended) => {
        const part: Part = { ...reader, extend, ended };
        signal.addEventListener('abort', () => parts.delete(part) && abortIfUnused(part.request));
        parts.add(part);
        void connect(part);
      }),
  ).catch(unreachableError);
}
