import type { ProgressLog } from '../../progress/logs.ts';
import { HEARTBEAT_MS, MAX_STREAM_IDS, type StreamedEntity } from '../wire.ts';
import { type ListReceiver, type Reader, readStream } from './connection.ts';
import { idError, isOverLimit, problemError, retryDelayOf } from './errors.ts';
import { browser, type Endpoint, isAsleep } from './http.ts';
import type { EntityClientError, LiveEntityState } from './types.ts';

/** The time after a stream's first message for which new ids wait for its slower entities. */
const LOADING_MS = 1_000;

/** The receiver of one entity's messages, for one request. */
export interface Watcher {
  /** A request for the entity begins. */
  opened(): void;
  /** The stream has fallen behind the server, or has caught up. */
  setConnection(connection: LiveEntityState['connection']): void;
  /** The progress that a new request need not carry again. */
  knownProgress?(): readonly ProgressLog[];
  /** Set if the id stands for an entity. */
  next?(viewed: StreamedEntity): void;
  /** The server refuses this entity. */
  refused(error: EntityClientError): void;
  /** The whole stream has ended. */
  ended(error?: EntityClientError): void;
  /** Set if the id stands for a list. */
  readonly list?: ListReceiver;
}

/** Keeps one stream open for all watched entities. */
export function createStream(endpoint: Endpoint, watch: () => [id: string, Watcher][]) {
  let current = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let failures = 0;
  let openIds = new Set<string>();
  /** The ids for which the server has had room. */
  const admitted = new Set<string>();
  /** Resolves when the current requests have delivered their first views, or have ended. */
  let loaded: Promise<unknown> = Promise.resolve();

  /** Discards the messages that are on their way, and reads all watched entities again. */
  const reopen = (): void => {
    current.abort();
    failures = 0;
    clearTimeout(timer);
    timer = setTimeout(open);
  };

  /** Reads an entity again. The other entities first get the views that are on their way. */
  const reread = (id: string): void => replace([...openIds].some((each) => each !== id));

  /** Replaces the stream if it has other ids. */
  function setIds(ids: string[]): void {
    const kept = ids.filter((id) => openIds.has(id)).length;
    if (kept === ids.length && kept === openIds.size) return;
    replace(!!kept);
  }

  function replace(isStillNeeded: boolean): void {
    failures = 0;
    if (isStillNeeded) openWhenLoaded();
    else reopen();
  }

  /** A stream that is replaced faster than it opens would never deliver. */
  function openWhenLoaded(): void {
    const { signal } = current;
    void loaded.then(() => signal.aborted || open());
  }

  function open(): void {
    current.abort();
    current = new AbortController();
    clearTimeout(timer);
    timer = undefined;
    const all = watch();
    openIds = new Set(all.map(([id]) => id));
    for (const id of admitted) if (!openIds.has(id)) admitted.delete(id);
    const watchers = all.filter(([id, watcher]) => {
      const error = idError(id);
      if (error) watcher.refused(error);
      return !error;
    });
    for (const type of ['online', 'visibilitychange'])
      browser[watchers.length ? 'addEventListener' : 'removeEventListener']?.(type, reopen);
    const loads: Promise<void>[] = [];
    if (isAsleep(endpoint)) for (const [, watcher] of watchers) watcher.ended();
    else
      while (watchers.length)
        loads.push(new Promise((resolve) => void follow(new Map(watchers.splice(0, MAX_STREAM_IDS)), resolve)));
    loaded = Promise.all(loads);
  }

  async function follow(watchers: Map<string, Watcher>, onLoaded: () => void): Promise<void> {
    const { signal } = current;
    const openedAt = Date.now();
    const unread = new Set(watchers.keys());
    let loading: ReturnType<typeof setTimeout> | undefined;
    let hasMetOldServer = false;
    const next: Reader['next'] = (id, message) => {
      admitted.add(id);
      loading ??= setTimeout(onLoaded, LOADING_MS);
      const isFirst = unread.delete(id);
      if (!unread.size) onLoaded();
      hasMetOldServer ||= 'error' in message && message.error.code === 'ENTITY_TOO_NEW';
      if ('error' in message) watchers.get(id)?.refused(problemError(message.error));
      else if ('list' in message) watchers.get(id)?.list?.update(message.list);
      else watchers.get(id)?.next?.(message);
      return isFirst;
    };
    const error = await readStream({ endpoint, watchers, next }, signal);
    clearTimeout(loading);
    if (signal.aborted) return;
    const isOld = Date.now() - openedAt > HEARTBEAT_MS;
    // The server ends a healthy stream when it is old, or its token has expired. Fresh headers may be accepted.
    if (error ? (error.cause as EntityClientError | undefined)?.status === 401 && loading : isOld) return reopen();
    // An old server ends its stream so that the next one may reach a newer server. That is no failure.
    if (isOld || hasMetOldServer) failures = 0;
    timer ??= setTimeout(openWhenLoaded, retryDelayOf(failures++, error));
    // The ids that had room go on without the new ones, until the next try.
    const kept = new Map([...watchers].filter(([id]) => admitted.has(id)));
    const goesOn = isOverLimit(error) && kept.size && kept.size < watchers.size;
    if (goesOn) void follow(kept, onLoaded);
    else onLoaded();
    for (const [id, watcher] of watchers) if (!goesOn || !kept.has(id)) watcher.ended(error);
  }

  return { reopen, reread, setIds };
}
