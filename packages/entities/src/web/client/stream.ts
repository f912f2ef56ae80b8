import { HEARTBEAT_MS, MAX_STREAM_IDS, type ViewedEntity } from '../wire.ts';
import { type Reader, readStream } from './connection.ts';
import { idError, isOverLimit, problemError, retryDelayOf } from './errors.ts';
import { browser, type Endpoint, isAsleep } from './http.ts';
import type { EntityClientError } from './types.ts';

/** The time after a stream's first message for which new ids wait for its slower entities. */
const LOADING_MS = 1_000;

/** The receiver of one entity's messages, for one request. */
export interface Watcher {
  /** A request for the entity begins. */
  opened(): void;
  next(viewed: ViewedEntity): void;
  /** The server refuses this entity. */
  refused(error: EntityClientError): void;
  /** The whole stream has ended. */
  ended(error?: EntityClientError): void;
}

/** Keeps one stream open for all watched entities. */
export class Stream {
  readonly #endpoint: Endpoint;
  readonly #watchers: () => [id: string, Watcher][];
  #current = new AbortController();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #failures = 0;
  #ids = new Set<string>();
  /** The ids for which the server has had room. */
  readonly #admitted = new Set<string>();
  /** Resolves when the current requests have delivered their first views, or have ended. */
  #loaded: Promise<unknown> = Promise.resolve();

  constructor(endpoint: Endpoint, watchers: () => [id: string, Watcher][]) {
    this.#endpoint = endpoint;
    this.#watchers = watchers;
  }

  /** Discards the messages that are on their way, and reads all watched entities again. */
  readonly reopen = (): void => {
    this.#current.abort();
    this.#failures = 0;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#open());
  };

  /** Reads an entity again. The other entities first get the views that are on their way. */
  reread(id: string): void {
    this.#replace([...this.#ids].some((each) => each !== id));
  }

  /** Replaces the stream if it has other ids. */
  setIds(ids: string[]): void {
    const kept = ids.filter((id) => this.#ids.has(id)).length;
    if (kept === ids.length && kept === this.#ids.size) return;
    this.#replace(kept > 0);
  }

  #replace(isStillNeeded: boolean): void {
    this.#failures = 0;
    if (isStillNeeded) this.#openWhenLoaded();
    else this.reopen();
  }

  /** A stream that is replaced faster than it opens would never deliver. */
  #openWhenLoaded(): void {
    const { signal } = this.#current;
    void this.#loaded.then(() => signal.aborted || this.#open());
  }

  #open(): void {
    this.#current.abort();
    this.#current = new AbortController();
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const all = this.#watchers();
    this.#ids = new Set(all.map(([id]) => id));
    for (const id of this.#admitted) if (!this.#ids.has(id)) this.#admitted.delete(id);
    const watchers = all.filter(([id, watcher]) => {
      const error = idError(id);
      if (error) watcher.refused(error);
      return !error;
    });
    for (const type of ['online', 'visibilitychange'])
      browser[watchers.length > 0 ? 'addEventListener' : 'removeEventListener']?.(type, this.reopen);
    const loads: Promise<void>[] = [];
    if (isAsleep(this.#endpoint)) for (const [, watcher] of watchers) watcher.ended();
    else
      while (watchers.length > 0)
        loads.push(new Promise((resolve) => void this.#follow(new Map(watchers.splice(0, MAX_STREAM_IDS)), resolve)));
    this.#loaded = Promise.all(loads);
  }

  async #follow(watchers: Map<string, Watcher>, onLoaded: () => void): Promise<void> {
    const [{ signal }, openedAt] = [this.#current, Date.now()];
    const unread = new Set(watchers.keys());
    let loading: ReturnType<typeof setTimeout> | undefined;
    const next: Reader['next'] = (id, message) => {
      this.#admitted.add(id);
      loading ??= setTimeout(onLoaded, LOADING_MS);
      if (unread.delete(id) && unread.size === 0) onLoaded();
      if ('error' in message) watchers.get(id)?.refused(problemError(message.error));
      else watchers.get(id)?.next(message);
    };
    const error = await readStream({ endpoint: this.#endpoint, watchers, next }, signal);
    clearTimeout(loading);
    if (signal.aborted) return;
    const isOld = Date.now() - openedAt > HEARTBEAT_MS;
    // The server ends a healthy stream when it is old, or its token has expired. Fresh headers may be accepted.
    if (error ? (error.cause as EntityClientError | undefined)?.status === 401 && loading : isOld) return this.reopen();
    if (isOld) this.#failures = 0;
    this.#timer ??= setTimeout(() => this.#openWhenLoaded(), retryDelayOf(this.#failures++, error));
    // The ids that had room go on without the new ones, until the next try.
    const kept = new Map([...watchers].filter(([id]) => this.#admitted.has(id)));
    const goesOn = isOverLimit(error) && kept.size > 0 && kept.size < watchers.size;
    if (goesOn) void this.#follow(kept, onLoaded);
    else onLoaded();
    for (const [id, watcher] of watchers) if (!goesOn || !kept.has(id)) watcher.ended(error);
  }
}
