import type { ServedTypes } from '../wire.ts';
import type { Client } from './client.ts';
import { callListeners } from './entry.ts';
import { checkOptions, clientError } from './errors.ts';
import { ListFollower } from './list-follower.ts';
import { hasSameFields } from './list-items.ts';
import type {
  ListArguments,
  ListName,
  ListRow,
  LiveEntities,
  LiveList,
  LiveListOptions,
  LiveListState,
} from './types.ts';

export const LIST_OPTIONS = 'params pageSize refreshMs';

/** A request that is too large would end the stream for the whole page. */
const MAX_PARAMS_LENGTH = 4_096;

const LOADING: LiveListState = {
  items: undefined,
  hasMore: false,
  isLoadingMore: false,
  count: undefined,
  connection: 'connecting',
  error: undefined,
};

/** Returns undefined for a value that is not JSON. */
export function jsonOfParams(params: unknown): string | undefined {
  try {
    return JSON.stringify({ params });
  } catch {
    return undefined;
  }
}

function mistakeIn(json: string | undefined, pageSize: number): string | undefined {
  if (json === undefined || json.length > MAX_PARAMS_LENGTH)
    return `The option params must be JSON of at most ${MAX_PARAMS_LENGTH} characters.`;
  if (pageSize < 1 || pageSize !== Math.floor(pageSize)) return 'The option pageSize must be a whole number from 1.';
  return undefined;
}

/** Returns a store for a list that the client's handler offers. It is live while it has subscribers. */
export function createEntityList<TTypes extends ServedTypes, TName extends ListName<TTypes> = ListName<TTypes>>(
  client: LiveEntities<TTypes>,
  name: TName,
  ...options: ListArguments<TTypes, TName, LiveListOptions> extends [unknown, ...infer TRest] ? TRest : never
): LiveList<TTypes, ListRow<TTypes, TName>>;
export function createEntityList(
  client: LiveEntities,
  name: string,
  options: LiveListOptions & { params?: unknown } = {},
): LiveList {
  checkOptions('createEntityList', options, LIST_OPTIONS);
  const { pageSize = 20, refreshMs, params } = options;
  const json = jsonOfParams(params);
  const mistake = mistakeIn(json, pageSize);
  const listeners = new Set<() => void>();
  let state = mistake ? { ...LOADING, error: clientError('ENTITY_INVALID', mistake, { status: 400 }) } : LOADING;
  let follower: ListFollower | undefined;
  let pages = 1;
  const limit = () => Math.min(pages * pageSize, Number.MAX_SAFE_INTEGER);

  function publish(next: LiveListState): void {
    if (hasSameFields(state, next)) return;
    state = next;
    callListeners(listeners);
  }

  function follow(): ListFollower {
    const request = { name: String(name), ...JSON.parse(json as string), limit: limit() };
    if (refreshMs && Number.isFinite(refreshMs)) request.refreshMs = refreshMs;
    return new ListFollower(client as Client, request, publish, refreshMs === 0 || refreshMs === Infinity);
  }

  function stopIfUnused(): void {
    if (listeners.size > 0) return;
    follower?.stop();
    follower = undefined;
  }

  return {
    getState: () => state,
    subscribe(listener) {
      const notify = () => listener(state);
      listeners.add(notify);
      if (!mistake) follower ??= follow();
      notify();
      return () => {
        listeners.delete(notify);
        // React may subscribe again at once. A render on the server ends before the client opens its stream.
        queueMicrotask(stopIfUnused);
      };
    },
    loadMore() {
      pages++;
      follower?.setLimit(limit());
    },
    refresh: async () => follower?.refresh(),
  };
}
