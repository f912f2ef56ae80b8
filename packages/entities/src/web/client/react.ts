import { useEffect, useInsertionEffect, useMemo, useRef, useSyncExternalStore } from 'react';
import type { ServedApi, ServedTypes } from '../wire.ts';
import { clientOf } from './client.ts';
import { firstState } from './entry.ts';
import type { Endpoint } from './http.ts';
import type {
  EntityClientOptions,
  LiveEntities,
  LiveEntityOptions,
  LiveEntityState,
  LiveEntityWrites,
} from './types.ts';

interface UseEntityOptions<TTypes extends ServedTypes> extends EntityClientOptions, LiveEntityOptions<TTypes> {
  /** Identifies the signed-in user. A change drops the views and writes of the previous one. The server never gets it. */
  readonly user?: string | number | undefined | null;
}

/** The client of all hooks with the same URL and user. */
interface Shared {
  readonly endpoint: Endpoint;
  readonly client: LiveEntities;
  /** The handles of the mounted hooks. */
  readonly mounted: Set<object>;
}

const clients = new Map<string, Shared>();
/** The clients that have been mounted since their last reset. */
const used = new Set<Shared>();
/** The URL, user and id with which each `initial` was first mounted. */
const owners = new WeakMap<object, string>();

/** A copy of a hook's previous `initial` has the same owner. */
const ownerOf = (initial: object, previous: object | undefined) =>
  owners.get(initial) ??
  (previous && JSON.stringify(previous) === JSON.stringify(initial) ? owners.get(previous) : undefined);

function sharedClient(url: string, user: unknown): Shared {
  const [key, endpoint] = [JSON.stringify([url, user]), { url, options: {} }];
  const shared = clients.get(key) ?? { endpoint, client: clientOf(endpoint), mounted: new Set<object>() };
  // A server keeps nothing between requests.
  if ('window' in globalThis) clients.set(key, shared);
  return shared;
}

/** Retires the clients without hooks, if another user has hooks for the same URL. */
function retireReplaced(url: string): void {
  const rivals = [...used].filter(({ endpoint }) => endpoint.url === url);
  if (rivals.every(({ mounted }) => mounted.size === 0)) return;
  for (const shared of rivals) {
    const { endpoint, client, mounted } = shared;
    endpoint.isRetired = mounted.size === 0;
    // The same commit may mount the client again, and an insertion effect must not cause updates.
    queueMicrotask(() => endpoint.isRetired && used.delete(shared) && client.reset());
  }
}

function mount(shared: Shared, handle: object): () => void {
  used.add(shared);
  shared.mounted.add(handle);
  retireReplaced(shared.endpoint.url);
  return () => {
    shared.mounted.delete(handle);
    retireReplaced(shared.endpoint.url);
  };
}

/** Follows an entity of the handler at `url`. All hooks with the same `url` and `user` share one connection. */
export function useEntity<TApi extends ServedApi = ServedApi>(
  url: string,
  id: string,
  { initial, user, ...options }: UseEntityOptions<TApi['~types']> = {},
): LiveEntityState<TApi['~types']> & LiveEntityWrites<TApi['~types']> {
  const shared = useMemo(() => sharedClient(url, user), [url, user]);
  const owner = JSON.stringify([url, user, id]);
  const previous = useRef<object>(undefined);
  // The stream supersedes a later `initial` of the same entity.
  const [entity, rendered] = useMemo(() => {
    // Props can lag behind a change of the id or the user.
    const own = initial && (ownerOf(initial, previous.current) ?? owner) === owner ? initial : undefined;
    return [shared.client.get(id, { initial: own }), firstState(initial)] as const;
  }, [shared, id]);
  // React runs this before other effects, so a child that sends from its own effect has the options.
  useInsertionEffect(() => {
    shared.endpoint.options = options;
    if (!initial) return;
    owners.set(initial, ownerOf(initial, previous.current) ?? owner);
    previous.current = initial;
  });
  useInsertionEffect(() => mount(shared, entity), [shared, entity]);
  // React can skip the cleanup of an insertion effect in a hidden tree.
  useEffect(() => mount(shared, entity), [shared, entity]);
  const state = useSyncExternalStore(entity.subscribe, entity.getState, () => rendered);
  return { ...(state as LiveEntityState<TApi['~types']>), send: entity.send, create: entity.create };
}
