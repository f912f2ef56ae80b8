import { useEffect, useInsertionEffect, useMemo, useReducer, useRef, useSyncExternalStore } from 'react';
import type { ServedApi, ServedTypes } from '../wire.ts';
import { CLIENT_OPTIONS, type Client, clientOf } from './client.ts';
import { creatorOf } from './creator.ts';
import { firstState } from './entry.ts';
import { checkOptions } from './errors.ts';
import { browser } from './http.ts';
import { createEntityList, jsonOfParams, LIST_OPTIONS } from './list.ts';
import type {
  EntityClientOptions,
  ListArguments,
  ListName,
  ListRow,
  LiveEntityOptions,
  LiveEntityState,
  LiveEntityWrites,
  LiveList,
  LiveListOptions,
  LiveListState,
} from './types.ts';

interface HookOptions extends EntityClientOptions {
  /**
   * Identifies the signed-in user. A change drops the views and writes of the previous one. The server never gets it.
   */
  readonly user?: string | number | undefined | null;
}

interface UseEntityOptions<TTypes extends ServedTypes> extends HookOptions, LiveEntityOptions<TTypes> {}

/** The client of all hooks with the same URL, user and credentials. */
interface Shared extends Client {
  /** The URL and the option `user`. */
  readonly key: string;
  credentials: string;
  /** The handles of the mounted hooks, each with the credentials of its last render. */
  readonly mounted: Map<object, string>;
}

const clients = new Set<Shared>();
/** The clients that have been mounted since their last reset. */
const used = new Set<Shared>();
/** The URL, user and id with which each `initial` was first mounted. */
const owners = new WeakMap<object, string>();

/** A copy of a hook's previous `initial` has the same owner. */
const ownerOf = (initial: object, previous: object | undefined) =>
  owners.get(initial) ??
  (previous && JSON.stringify(previous) === JSON.stringify(initial) ? owners.get(previous) : undefined);

/** The content of the headers, if nothing else tells users apart. A function's result is unknown during a render. */
function credentialsOf({ user, headers = {} }: HookOptions): string {
  if ((user !== undefined && user !== null) || typeof headers === 'function') return '';
  return JSON.stringify(headers instanceof Headers ? [...headers] : headers);
}

function sharedClient(url: string, options: HookOptions): Shared {
  const key = JSON.stringify([url, options.user]);
  const credentials = credentialsOf(options);
  for (const shared of clients) if (shared.key === key && shared.credentials === credentials) return shared;
  // A cookie changes for all URLs at once.
  const reopenOthers = () => {
    for (const other of used) if (other !== shared) other.checkUser();
  };
  // The first value keeps hooks from sharing the connection of a client with other credentials.
  const endpoint = { url, options: {}, user: ['hooks', options.user, credentials] };
  const shared: Shared = { ...clientOf(endpoint, reopenOthers), key, credentials, mounted: new Map() };
  // A server keeps nothing between requests.
  if ('window' in browser) clients.add(shared);
  return shared;
}

/** Retires the clients without hooks, if another user has hooks for the same URL. */
function retireReplaced(url: string): void {
  const rivals = [...used].filter(({ endpoint }) => endpoint.url === url);
  if (rivals.every(({ mounted }) => !mounted.size)) return;
  for (const shared of rivals) {
    const { endpoint, mounted, key } = shared;
    // Other headers may be a renewed token. The remaining writes keep their own.
    endpoint.isRetired = !mounted.size && rivals.some((other) => other.mounted.size && other.key !== key);
    // The same commit may mount the client again, and an insertion effect must not cause updates.
    queueMicrotask(() => {
      if (!endpoint.isRetired || !used.has(shared)) return;
      used.delete(shared);
      shared.reset();
    });
  }
}

function mount(shared: Shared, handle: object, credentials: string): () => void {
  used.add(shared);
  shared.mounted.set(handle, credentials);
  retireReplaced(shared.endpoint.url);
  return () => {
    shared.mounted.delete(handle);
    retireReplaced(shared.endpoint.url);
  };
}

/**
 * Gives a client the options of a hook. It takes new credentials once all its hooks have them. Its next stream shows
 * whether the user has stayed.
 */
function applyOptions(shared: Shared, options: HookOptions, credentials: string): void {
  if (shared.credentials !== credentials) {
    if ([...shared.mounted.values()].some((each) => each !== credentials)) return;
    shared.credentials = credentials;
    shared.endpoint.user = ['hooks', options.user, credentials];
    shared.checkUser();
  }
  shared.endpoint.options = options;
}

/** Returns a hook's client, and the function that makes it choose again. */
function useClient(url: string, options: HookOptions) {
  const [moves, move] = useReducer((count: number) => count + 1, 0);
  return [useMemo(() => sharedClient(url, options), [url, options.user, moves]), move] as const;
}

function useMount(shared: Shared, handle: object, options: HookOptions, move: () => void): void {
  const credentials = credentialsOf(options);
  useInsertionEffect(() => mount(shared, handle, credentials), [shared, handle, credentials]);
  // React runs this before other effects, so a child that sends from its own effect has the options.
  useInsertionEffect(() => applyOptions(shared, options, credentials));
  // React can skip the cleanup of an insertion effect in a hidden tree.
  useEffect(() => mount(shared, handle, credentials), [shared, handle, credentials]);
  useEffect(() => {
    if (shared.credentials !== credentials) move();
  });
}

const subscribeToNothing = () => () => {};

/** Follows an entity of the handler at `url`. It waits while `id` is undefined or null. */
export function useEntity<TApi extends ServedApi = ServedApi>(
  url: string,
  id: string | undefined | null,
  options: UseEntityOptions<TApi['~types']> = {},
): LiveEntityState<TApi['~types']> & LiveEntityWrites<TApi['~types']> {
  checkOptions('useEntity', options, `initial user ${CLIENT_OPTIONS}` as const);
  const { initial, user } = options;
  const [shared, move] = useClient(url, options);
  const owner = JSON.stringify([url, user, id]);
  const previous = useRef<object>(undefined);
  // The stream supersedes a later `initial` of the same entity.
  const [entity, rendered] = useMemo(() => {
    // Props can lag behind a change of the id or the user.
    const own = initial && (ownerOf(initial, previous.current) ?? owner) === owner ? initial : undefined;
    return [shared.get(id as string, { initial: own }), firstState(initial)] as const;
  }, [shared, id]);
  useMount(shared, entity, options, move);
  useInsertionEffect(() => {
    if (!initial) return;
    owners.set(initial, ownerOf(initial, previous.current) ?? owner);
    previous.current = initial;
  });
  const subscribe = id === undefined || id === null ? subscribeToNothing : entity.subscribe;
  const state = useSyncExternalStore(subscribe, entity.getState, () => rendered);
  return { ...(state as LiveEntityState<TApi['~types']>), send: entity.send, create: entity.create };
}

interface EntityCreator<TTypes extends ServedTypes> extends Pick<LiveEntityState, 'pending' | 'error'> {
  /** Resolves with the new entity's view. A failure also appears in `error`. */
  readonly create: (
    id: string,
    ...body: Parameters<LiveEntityWrites<TTypes>['create']>
  ) => Promise<TTypes['view'] | undefined>;
}

/** Creates entities through the handler at `url`, without following them. */
export function useCreateEntity<TApi extends ServedApi = ServedApi>(
  url: string,
  options: HookOptions = {},
): EntityCreator<TApi['~types']> {
  checkOptions('useCreateEntity', options, `user ${CLIENT_OPTIONS}` as const);
  const [shared, move] = useClient(url, options);
  const creator = useMemo(() => creatorOf(shared), [shared]);
  useMount(shared, creator, options, move);
  const state = useSyncExternalStore(creator.subscribe, creator.getState, creator.getState);
  return { ...state, create: creator.create as EntityCreator<TApi['~types']>['create'] };
}

/** Follows a list that the handler at `url` offers. Without `TName`, an item may have the view of any of its lists. */
export function useEntityList<
  TApi extends ServedApi = ServedApi,
  TName extends ListName<TApi['~types']> = ListName<TApi['~types']>,
>(
  url: string,
  ...list: ListArguments<TApi['~types'], TName, HookOptions & LiveListOptions>
): LiveListState<TApi['~types'], ListRow<TApi['~types'], TName>> & Pick<LiveList, 'loadMore' | 'refresh'>;
export function useEntityList(
  url: string,
  name: string,
  options: HookOptions & LiveListOptions & { params?: unknown } = {},
): LiveListState & Pick<LiveList, 'loadMore' | 'refresh'> {
  checkOptions('useEntityList', options, `${LIST_OPTIONS} user ${CLIENT_OPTIONS}` as const);
  const { pageSize, refreshMs, params } = options;
  const [shared, move] = useClient(url, options);
  const list = useMemo(
    () => createEntityList(shared, name, { pageSize, refreshMs, params }),
    [shared, name, pageSize, refreshMs, jsonOfParams(params)],
  );
  useMount(shared, list, options, move);
  const state = useSyncExternalStore(list.subscribe, list.getState, list.getState);
  return { ...state, loadMore: list.loadMore, refresh: list.refresh };
}
