import { type EntityPage, MAX_PAGE_ITEMS, type ServedTypes } from '../wire.ts';
import { type Client, changeListeners } from './client.ts';
import { callListeners } from './entry.ts';
import { deniesAccess, MAX_DELAY_MS, problemError, responseError, retryDelayOf, unreachableError } from './errors.ts';
import { ATTEMPT_MS, type Endpoint, isAsleep, readJson, request, withTimeout } from './http.ts';
import type { EntityClientError, LiveEntities, LiveEntity, LiveList, LiveListOptions, LiveListState } from './types.ts';

interface Result {
  readonly page?: EntityPage | undefined;
  readonly error?: EntityClientError;
}

/** Reads the first `count` items, in as many pages as that takes. It never rejects. */
async function readItems(endpoint: Endpoint, name: string, count: number, closed: AbortSignal): Promise<Result> {
  let all: EntityPage = { items: [] };
  do {
    const after = all.next ? `&after=${encodeURIComponent(all.next)}` : '';
    const query = `list=${encodeURIComponent(name)}&limit=${Math.min(count - all.items.length, MAX_PAGE_ITEMS)}${after}`;
    const { page, error }: Result = await withTimeout(ATTEMPT_MS, closed, async (signal, extend) => {
      const response = await request(endpoint, { method: 'GET', query }, signal);
      const page = (await readJson(response, extend)) as EntityPage | undefined;
      return page?.items ? { page } : { error: responseError(response, page) };
    }).catch((cause) => ({ error: unreachableError(cause) }));
    if (!page) return { error } as Result;
    all = { ...all, ...page, next: page.next, items: [...all.items, ...page.items] };
  } while (all.next && all.items.length < count);
  return { page: all };
}

/** The members of a list, each with a subscription to its entity. */
class List {
  state: LiveListState = { items: undefined, hasMore: false, connection: 'connecting', error: undefined };
  readonly listeners = new Set<() => void>();
  count = 0;
  readonly #client: Client;
  readonly #name: string;
  readonly #refreshMs: number;
  #members = new Map<string, readonly [entity: LiveEntity, unsubscribe: () => void]>();
  #result: Result = {};
  #reading: AbortController | undefined;
  #isDue = false;
  #failures = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(client: Client, name: string, refreshMs: number) {
    this.#client = client;
    this.#name = name;
    this.#refreshMs = refreshMs;
  }

  /** Reads the members again, or drops them if nobody listens. A reset of its client also discards a running read. */
  readonly refresh = async (reset?: Endpoint): Promise<void> => {
    const { endpoint } = this.#client;
    clearTimeout(this.#timer);
    if (reset === endpoint || this.listeners.size === 0) {
      this.#reading = void this.#reading?.abort();
      this.#show({});
    }
    // A running read may have missed the change.
    this.#isDue = !!this.#reading;
    if (this.#reading || this.listeners.size === 0) return;
    if (!isAsleep(endpoint) || !this.#result.page) {
      this.#reading = new AbortController();
      const { signal } = this.#reading;
      const result = await readItems(endpoint, this.#name, this.count, signal);
      if (signal.aborted) return;
      this.#reading = undefined;
      // The members stay during an outage.
      this.#show({ page: result.error && deniesAccess(result.error) ? undefined : this.#result.page, ...result });
    } else this.#publish();
    const { error } = this.#result;
    if (!error) this.#failures = 0;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      this.refresh,
      error ? retryDelayOf(this.#failures++, error) : this.#isDue ? 0 : this.#refreshMs,
    );
  };

  #show(result: Result): void {
    const before = this.#members;
    // `subscribe` calls its listener at once, while the members are incomplete.
    const follow = (entity: LiveEntity) =>
      [entity, entity.subscribe(() => this.#members !== before && this.#publish())] as const;
    const items = result.page?.items ?? [];
    this.#members = new Map(
      items.map((initial) => [initial.id, before.get(initial.id) ?? follow(this.#client.get(initial.id, { initial }))]),
    );
    for (const [id, [, unsubscribe]] of before) if (!this.#members.has(id)) unsubscribe();
    this.#result = result;
    this.#publish();
  }

  #publish(): void {
    const { page, error } = this.#result;
    const all = [...this.#members].map(([id, [{ getState, send }]]) => ({ ...getState(), id, send }));
    const items = all.filter(({ snapshot }) => snapshot !== undefined);
    // An item whose whole stream is refused has no view either.
    const late = all.find(({ connection }) => connection !== 'live');
    const isStopped = error || isAsleep(this.#client.endpoint);
    this.state = {
      items: page && items,
      hasMore: !!page?.next,
      incomplete: page?.incomplete,
      connection: isStopped ? 'reconnecting' : (late?.connection ?? (page ? 'live' : 'connecting')),
      error: error ?? (page?.error && problemError(page.error)) ?? late?.error,
    };
    callListeners(this.listeners);
  }
}

/**
 * Returns a store for a list that the client's handler offers. Its items are live.
 * Its members are read again after each write of the page, and at an interval.
 */
export function createEntityList<TTypes extends ServedTypes>(
  client: LiveEntities<TTypes>,
  name: NonNullable<TTypes['list']>,
  { pageSize = 20, refreshMs = 10_000 }: LiveListOptions = {},
): LiveList<TTypes> {
  const list = new List(client as unknown as Client, name, Math.min(refreshMs || MAX_DELAY_MS, MAX_DELAY_MS));
  const { listeners, refresh } = list;
  list.count = pageSize;
  // A render on the server has unsubscribed by the time of the update.
  const update = () =>
    setTimeout(() => {
      const isWanted = listeners.size > 0;
      if (isWanted === changeListeners.has(refresh)) return;
      changeListeners[isWanted ? 'add' : 'delete'](refresh);
      void refresh();
    });
  return {
    getState: () => list.state as LiveListState<TTypes>,
    subscribe(listener) {
      const notify = () => listener(list.state as LiveListState<TTypes>);
      listeners.add(notify);
      update();
      notify();
      return () => void (listeners.delete(notify) && update());
    },
    loadMore() {
      list.count += pageSize;
      void refresh();
    },
  };
}
