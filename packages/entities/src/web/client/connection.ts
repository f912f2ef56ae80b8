import { followText } from '#streamed-text';
import type { ProgressLog } from '../../progress/logs.ts';
import { HEARTBEAT_MS, type ListRequest, type ListUpdate, type StreamMessage } from '../wire.ts';
import { createDeltaDecoder } from './delta-decoder.ts';
import { problemError, retryDelayOf, unreachableError } from './errors.ts';
import { type Endpoint, noteUser, withTimeout } from './http.ts';
import { EVENT_STREAM } from './streamed-text.ts';
import type { EntityClientError, LiveEntityState } from './types.ts';

// Carries the streams of a page's clients. Those of one `serveKinds` handler and one user share a request.

const SILENCE_MS = HEARTBEAT_MS + 5_000;

export interface ListReceiver {
  request(): ListRequest;
  /** Called for each line, with its id, and with how much longer it has taken to arrive than the quickest one. */
  heard(lagMs: number, id: string | undefined): void;
  update(update: ListUpdate): void;
}

/** Some ids of one client. */
export interface Reader {
  readonly endpoint: Endpoint;
  /** By id. `opened` is called for each request that carries it. */
  readonly watchers: ReadonlyMap<
    string,
    {
      opened(): void;
      knownProgress?(): readonly ProgressLog[];
      setConnection(connection: LiveEntityState['connection']): void;
      readonly list?: ListReceiver;
    }
  >;
  /** Returns whether this is the id's first message. */
  next(id: string, message: StreamMessage): boolean;
}

interface Part extends Reader {
  /** Fires when the last line no longer shows that the views are current. */
  lease?: ReturnType<typeof setTimeout>;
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

function setConnection(part: Part, connection: LiveEntityState['connection']): void {
  for (const [, watcher] of part.watchers) watcher.setConnection(connection);
}

function bodyOf(group: readonly Part[], deltas: unknown): string {
  const kinds = group.map(({ endpoint, watchers }) => [endpoint.kind, [...watchers.keys()]]);
  const lists = group.flatMap(({ watchers }) =>
    [...watchers].flatMap(([id, { list }]) => (list ? [[id, list.request()]] : [])),
  );
  return JSON.stringify({
    deltas,
    ...(group.length > 1 ? { kinds: Object.fromEntries(kinds) } : { ids: kinds[0]?.[1] }),
    ...(lists.length > 0 && { lists: Object.fromEntries(lists) }),
  });
}

/** Returns a function that tells how much longer a line has taken to arrive than the quickest one of its kind. */
function createLagMeter(): (message: StreamMessage) => number {
  /** For each kind, the time at which its stream began. */
  const beginnings = new Map<string | undefined, number>();
  return ({ kind, ms = 0 }) => {
    const apparent = Date.now() - ms;
    const earliest = Math.min(apparent, beginnings.get(kind) ?? apparent);
    beginnings.set(kind, earliest);
    return apparent - earliest;
  };
}

async function connect(first: Part): Promise<void> {
  const group = groupOf(first);
  const request = new AbortController();
  const openedAt = Date.now();
  const carried = () => group.filter((part) => parts.has(part) && part.request === request);
  const isShared = group.length > 1;
  for (const part of group) {
    const previous = part.request;
    part.request = request;
    for (const [, watcher] of part.watchers) watcher.opened();
    abortIfUnused(previous);
  }
  const known = group.flatMap(({ watchers }) => [...watchers.values()].flatMap((each) => each.knownProgress?.() ?? []));
  const { deltas, decode } = createDeltaDecoder(known);
  const body = bodyOf(group, deltas);
  const lagOf = createLagMeter();
  /** The time at which the last id so far got its first message. */
  let loadedAt = Date.now();
  let rest: string | undefined;
  const take = (text: string) => {
    // The handler writes each message as one line.
    const lines = ((rest ?? '') + text).split('\n');
    rest = lines.pop();
    for (const part of carried()) part.extend();
    for (const line of lines.filter(Boolean)) {
      // A comment is a message without an id.
      const message = decode(JSON.parse(line.replace(/[^{]*/, '') || '{}'));
      const { id, kind, ms, user } = message;
      if ('error' in message && !id) return problemError(message.error);
      const lagMs = lagOf(message);
      const leftMs = SILENCE_MS - (Date.now() - openedAt - (ms as number) || 0);
      for (const part of carried()) {
        if (isShared && part.endpoint.kind !== kind) continue;
        if (user) noteUser(part.endpoint, user, true);
        clearTimeout(part.lease);
        if (leftMs > 0) part.lease = setTimeout(() => setConnection(part, 'reconnecting'), leftMs);
        setConnection(part, leftMs > 0 ? 'live' : 'reconnecting');
        for (const { list } of part.watchers.values()) list?.heard(lagMs, id);
        if (!id) continue;
        if (part.next(id, message)) loadedAt = Date.now();
        // A link that is slower than the changes delivers ever older views. A new stream skips them, but must load all
        // views again. So it helps only if this one is further behind than its load took.
        if (Date.now() - loadedAt - (ms as number) > SILENCE_MS) return unreachableError('timed out');
        if (kind === part.endpoint.kind) continue;
        part.endpoint.kind = kind;
        if (parts.has(part) && groupOf(part).length > 1) void connect(part);
      }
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
      part.ended(error?.status === 401 && rest !== undefined ? unreachableError(error) : error);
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
        signal.addEventListener('abort', () => {
          parts.delete(part);
          clearTimeout(part.lease);
          abortIfUnused(part.request);
        });
        parts.add(part);
        void connect(part);
      }),
  ).catch(unreachableError);
}
