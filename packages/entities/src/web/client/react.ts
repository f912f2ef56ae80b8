import { useEffect, useInsertionEffect, useMemo, useSyncExternalStore } from 'react';
import type { ServedApi, ServedTypes } from '../wire.ts';
import { createEntityClient } from './client.ts';
import { firstState } from './entry.ts';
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
  readonly url: string;
  readonly client: LiveEntities;
  readonly options: EntityClientOptions;
  mounted: number;
}

const clients = new Map<string, Shared>();
/** The clients that have been mounted since their last reset. */
const used = new Set<Shared>();
/** The URL, user and id with which each `initial` was first mounted. */
const owners = new WeakMap<object, string>();

function sharedClient(url: string, user: unknown): Shared {
  const [key, options] = [JSON.stringify([url, user]), {}];
  const shared = clients.get(key) ?? { url, client: createEntityClient(url, options), options, mounted: 0 };
  // A server keeps nothing between requests.
  if ('window' in globalThis) clients.set(key, shared);
  return shared;
}

function mount(shared: Shared): () => void {
  shared.mounted++;
  for (const other of used.add(shared)) {
    if (other.url !== shared.url || other.mounted > 0) continue;
    used.delete(other);
    other.client.reset();
  }
  return () => void shared.mounted--;
}

/** Follows an entity of the handler at `url`. All hooks with the same `url` and `user` share one connection. */
export function useEntity<TApi extends ServedApi = ServedApi>(
  url: string,
  id: string,
  { initial, user, ...options }: UseEntityOptions<TApi['~types']> = {},
): LiveEntityState<TApi['~types']> & LiveEntityWrites<TApi['~types']> {
  const shared = useMemo(() => sharedClient(url, user), [url, user]);
  const owner = JSON.stringify([url, user, id]);
  // The stream supersedes a later `initial` of the same entity.
  const [entity, rendered] = useMemo(() => {
    // Props can lag behind a change of the id or the user.
    const own = initial && (owners.get(initial) ?? owner) === owner ? initial : undefined;
    return [shared.client.get(id, { initial: own }), firstState(initial)] as const;
  }, [shared, id]);
  // React runs this before other effects, so a child that sends from its own effect has the options.
  useInsertionEffect(() => {
    Object.assign(shared.options, options);
    if (initial && !owners.has(initial)) owners.set(initial, owner);
  });
  useEffect(() => mount(shared), [shared]);
  const state = useSyncExternalStore(entity.subscribe, entity.getState, () => rendered);
  return { ...(state as LiveEntityState<TApi['~types']>), send: entity.send, create: entity.create };
}
