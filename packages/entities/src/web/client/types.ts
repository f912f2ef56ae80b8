import type { EntityProblem, ServedTypes, ViewedEntity } from '../wire.ts';

type HeaderValues = Readonly<Record<string, string>>;

/** The options of `createEntityClient`. */
export interface EntityClientOptions {
  /** Further headers, such as `Authorization`. A function is called for each attempt, so it can renew a token. */
  readonly headers?: HeaderValues | (() => HeaderValues | Promise<HeaderValues>) | undefined;
  /** Replaces the global `fetch`. */
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
  /** The time after a call of `send` or `create` in which the client repeats it. Default 300,000. */
  readonly timeoutMs?: number | undefined;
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

/** An entity as a page shows it. Each change gives a new object. */
export interface LiveEntityState<TTypes extends ServedTypes = ServedTypes> {
  /** The server's view. It is undefined while it loads, and if the entity is missing or hidden. */
  readonly snapshot: TTypes['view'] | undefined;
  /** For each event without a payload, whether the entity would take it. It is empty without a view. */
  readonly can: Readonly<Partial<Record<TTypes['can'], boolean>>>;
  readonly connection: 'connecting' | 'live' | 'reconnecting';
  /** The number of writes that have no answer yet. */
  readonly pending: number;
  /** The failure of a write, until the next one is called. Otherwise the reason why the entity cannot be read. */
  readonly error: EntityClientError | undefined;
}

/** Writes resolve with the view in the server's answer. A failure also appears in `error`, so you need not catch it. */
export interface LiveEntityWrites<TTypes extends ServedTypes = ServedTypes> {
  readonly send: (event: TTypes['event']) => Promise<TTypes['view'] | undefined>;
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
  /** Forgets all views, cancels all writes, and reconnects. Call it when the user changes. */
  reset(): void;
}
