import type { AttemptProgress, WithOthers } from '../../progress/logs.ts';
import type { EntityProblem, ServedTypes, ViewedEntity } from '../wire.ts';

type HeaderValues = Readonly<Record<string, string>>;

/** The options of `createEntityClient`. */
export interface EntityClientOptions {
  /** Further headers, such as `Authorization`. A function is called for each attempt, so it can renew a token. */
  readonly headers?: HeaderValues | (() => HeaderValues | Promise<HeaderValues>) | undefined;
  /** Replaces the global `fetch`, for example to add `credentials: 'include'` for another origin. */
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
  /**
   * The time after a call of `send` or `create` in which the client repeats it. Default 300,000.
   * Keep it below the server's `keyTtlMs`, or a late repetition could take effect again.
   */
  readonly timeoutMs?: number | undefined;
  /** True: a hidden tab keeps its connection. Default false. */
  readonly liveWhenHidden?: boolean | undefined;
}

/** A refusal of the server, or a failure to reach it. */
export interface EntityClientError extends Error {
  readonly code: string;
  /** True if no attempt of the request has had an effect. */
  readonly definite: boolean;
  /** The HTTP status, if there was a response. */
  readonly status?: number;
  readonly details: EntityProblem['details'];
}

type ProgressOf<TTypes> = TTypes extends { readonly progress: infer TProgress }
  ? TProgress
  : Readonly<Partial<Record<string, WithOthers<AttemptProgress>>>>;

/** An entity as a page shows it. Each change gives a new object. */
export interface LiveEntityState<TTypes extends ServedTypes = ServedTypes> {
  /** The server's view. It is undefined while it loads, and if the entity is missing or hidden. */
  readonly snapshot: TTypes['view'] | undefined;
  /** The revision of the view, for `ifRevision`. */
  readonly revision?: number | undefined;
  /** For each event without a payload, whether the entity would take it. It is empty without a view. */
  readonly can: Readonly<Partial<Record<TTypes['can'], boolean>>>;
  /** The progress of the running promises, by their names. Each entry ends when the view has its result. */
  readonly progress: ProgressOf<TTypes>;
  readonly connection: 'connecting' | 'live' | 'reconnecting';
  /** The number of writes that have no answer yet. */
  readonly pending: number;
  /** The failure of a write, until the next one is called. Otherwise the reason why the entity cannot be read. */
  readonly error: EntityClientError | undefined;
}

export interface LiveWriteOptions {
  /** If the entity has changed since this revision, the write fails with `ENTITY_CHANGED`. So it does for undefined. */
  readonly ifRevision: number | undefined;
}

/** Writes resolve with the view in the server's answer. A failure also appears in `error`, so you need not catch it. */
export interface LiveEntityWrites<TTypes extends ServedTypes = ServedTypes> {
  readonly send: {
    (event: TTypes['event'], options: LiveWriteOptions | undefined): Promise<TTypes['view'] | undefined>;
    (event: TTypes['event']): Promise<TTypes['view'] | undefined>;
  };
  /** Needs the handler's option `create`. */
  readonly create: (
    ...body: undefined extends TTypes['create'] ? [body?: TTypes['create']] : [body: TTypes['create']]
  ) => Promise<TTypes['view'] | undefined>;
}

/** A handle of one entity, and a store for Svelte. */
export interface LiveEntity<TTypes extends ServedTypes = ServedTypes> extends LiveEntityWrites<TTypes> {
  readonly getState: () => LiveEntityState<TTypes>;
  /** Calls the listener at once, and after each change. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (state: LiveEntityState<TTypes>) => void) => () => void;
}

export interface LiveEntityOptions<TTypes extends ServedTypes = ServedTypes> {
  /** The result of the handler's `read`, to show until the server has answered. */
  readonly initial?: ViewedEntity<TTypes['view'], TTypes['can']> | undefined | null;
}

/** The entities of one handler, for one user at a time. */
export interface LiveEntities<TTypes extends ServedTypes = ServedTypes> {
  /** Returns a handle without loading anything. */
  get(id: string, options?: LiveEntityOptions<TTypes>): LiveEntity<TTypes>;
  /** Forgets all views, cancels all writes, and reconnects. Call it when a user signs out. */
  reset(): void;
}

export type ListName<TTypes extends ServedTypes> = NonNullable<TTypes['list']>;

type ListTypes<TTypes extends ServedTypes, TName> = NonNullable<TTypes['lists']>[TName & string];

/** The view of the items of a list. */
export type ListRow<TTypes extends ServedTypes, TName> = ListTypes<TTypes, TName>['row'];

/** The name of a list and its options, which need `params` if the list does. */
export type ListArguments<TTypes extends ServedTypes, TName, TOptions> = TName extends unknown
  ? undefined extends ListTypes<TTypes, TName>['params']
    ? [name: TName, options?: (TOptions & { readonly params?: ListTypes<TTypes, TName>['params'] }) | undefined]
    : [name: TName, options: TOptions & { readonly params: ListTypes<TTypes, TName>['params'] }]
  : never;

/** An entity in a list. */
export interface LiveListItem<TTypes extends ServedTypes = ServedTypes, TRow = TTypes['view']>
  extends Pick<LiveEntityState<TTypes>, 'revision' | 'can' | 'connection' | 'pending' | 'error'>,
    Pick<LiveEntityWrites<TTypes>, 'send'> {
  readonly id: string;
  /** The list's view of the entity. */
  readonly snapshot: TRow;
}

/** A list as a page shows it. Each change gives a new object, in which unchanged items keep their identity. */
export interface LiveListState<TTypes extends ServedTypes = ServedTypes, TRow = TTypes['view']> {
  /** In the order of the query. Undefined while the list loads, and if the user may not read it. */
  readonly items: readonly LiveListItem<TTypes, TRow>[] | undefined;
  readonly hasMore: boolean;
  /** True from a call of `loadMore` until its items arrive, or the attempt fails. */
  readonly isLoadingMore: boolean;
  /** The number of all items that the user may see, if the list has the option `count`. */
  readonly count: number | undefined;
  /** Replaces `count` if there are more items than this number, which is 1,000. */
  readonly countExceeds?: number | undefined;
  /** `live` while the items follow the changes of all users. */
  readonly connection: LiveEntityState['connection'];
  /** Why the list is missing, outdated or incomplete. */
  readonly error: EntityClientError | undefined;
}

export interface LiveListOptions {
  /** The number of items at first, and for each call of `loadMore`. Default 20. */
  readonly pageSize?: number | undefined;
  /**
   * The interval at which the server checks the user's rights and the query while no entity changes.
   * It is kept between 1,000 and the default of 15,000.
   * With 0, the rows stay in place until the page writes, or calls `refresh` or `loadMore`.
   */
  readonly refreshMs?: number | undefined;
}

/** A handle of one list, and a store for Svelte. */
export interface LiveList<TTypes extends ServedTypes = ServedTypes, TRow = TTypes['view']> {
  readonly getState: () => LiveListState<TTypes, TRow>;
  /** Calls the listener at once, and after each change. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (state: LiveListState<TTypes, TRow>) => void) => () => void;
  readonly loadMore: () => void;
  /** Reads the list again. It resolves when the state has the result or the failure, and never rejects. */
  readonly refresh: () => Promise<void>;
}
