// The protocol between `serveEntities` and its client. Browsers load this file, so it imports only types.

import type { ProgressLog } from '../progress/logs.ts';

/** The last segment of a path that names no entity. `BASE/-?id=ID` reaches any id, and `POST BASE/-` opens a stream. */
export const NO_ID = '-';

/** Marks the answer to a read. React Native does not tell its client that a redirect has turned a write into one. */
export const READ_HEADER = 'synod-read';

/** A proxy sets it if it repeats failed writes, and passes on only the answer to its last try. */
export const MAY_REPEAT_HEADER = 'synod-may-repeat';

/**
 * The header with which the answer to a write names its user, by a hash. A write that has waited repeats that in a
 * query parameter of this name, which needs no permission of CORS.
 */
export const USER_FIELD = 'synod-user';

/** Stands for the user of a page that has had no answer. It is no user's hash. */
export const UNKNOWN_USER = 'unknown';

/** The most ids of one stream. */
export const MAX_STREAM_IDS = 1_000;

/** The most items of one page of a list. */
export const MAX_PAGE_ITEMS = 100;

/** A stream checks its caller again at this interval in milliseconds. */
export const HEARTBEAT_MS = 15_000;

/** A quiet stream sends a comment at this interval. Bun closes a connection after ten idle seconds. */
export const PING_MS = 5_000;

/** Begins each idempotency key of the client. A refused event uses up such a key. See `idempotencyKeysOf`. */
export const KEY_PREFIX = 'synod-';

/** An entity as one caller sees it. */
export interface ViewedEntity<TView = unknown, TCan extends string = string> {
  readonly revision: number;
  readonly view: TView;
  /** For each event without a payload, whether the entity would take it from this caller. */
  readonly can: Readonly<Record<TCan, boolean>>;
  /** In the answer to a write: the promises whose progress goes on. The id of each attempt begins with one of them. */
  readonly running?: readonly string[];
}

/** An entity in a stream, after the client has applied the deltas. */
export type StreamedEntity = ViewedEntity & { readonly logs?: readonly ProgressLog[] };

/** The body of an error, after RFC 9457. */
export interface EntityProblem {
  readonly type: 'about:blank';
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  readonly code: string;
  /** True if this request has had no effect. */
  readonly definite: boolean;
  /** `field` is the path of the first invalid field, such as `items.0.cents`. */
  readonly details: {
    readonly field?: string;
    readonly issues?: readonly { readonly field: string; readonly message: string }[];
    /** For `KEY_REUSED`, the outcome of the first write with the key. */
    readonly outcome?: { readonly taken: boolean };
  };
  readonly docs: string;
}

export type ViewedItem = ViewedEntity & { readonly id: string };

/** The fields of a list's result, apart from its items. */
export interface ListFacts {
  readonly count?: number;
  /** Replaces `count` if the list has more items than this number. */
  readonly countExceeds?: number;
  /** Says that an item or the count could not be shown. */
  readonly error?: EntityProblem;
}

/** One page of a list. `next` is the cursor of the next page. */
export interface EntityPage extends ListFacts {
  readonly items: readonly ViewedItem[];
  readonly next?: string | undefined;
}

/** A value of `lists` in the request for a stream. Its key is one of the stream's ids, which then names no entity. */
export interface ListRequest {
  readonly name: string;
  readonly params?: unknown;
  readonly limit: number;
  readonly refreshMs?: number | undefined;
  /** The items that the reader has from an earlier stream. The first message refers to them. */
  readonly known?: readonly (readonly [tag: string, revision: number])[];
}

/** `tag` is a hash of the item without its revision. */
export type TaggedItem = ViewedItem & { readonly tag: string };

/** Stands for `length` items of the previous message, from an index on. A single item may get a new `revision`. */
export interface KeptItems {
  readonly from: number;
  readonly length: number;
  readonly revision?: number;
}

/** A list in a stream. */
export interface ListUpdate extends ListFacts {
  readonly items: readonly (TaggedItem | KeptItems)[];
  readonly hasMore: boolean;
  /** Set if the items have the list's own view. */
  readonly hasRows?: true;
  /** Set while the server is behind the changes of entities. */
  readonly isLate?: true;
}

/**
 * The data of one Server-Sent Event, on one line. Each message replaces the earlier ones of its id.
 * An error without an id ends the stream. Only the streams of `serveKinds` name the `kind`.
 * Their request may be `{ kinds: { KIND: IDS } }`. Such a stream is refused, or ends, as soon as one kind's would.
 * `ms` is the stream's age up to which all changes have been sent.
 * Comments have `ms` and `kind` too. A stream begins with one that also has `user`, as in `USER_FIELD`.
 */
export type StreamMessage = { readonly kind?: string | undefined; readonly ms?: number; readonly user?: string } & (
  | (ViewedEntity & { readonly id: string })
  | { readonly id: string; readonly list: ListUpdate }
  | { readonly id?: string; readonly error: EntityProblem }
);

/** The types that a client takes from `typeof api`. */
export interface ServedTypes {
  /** The view after its trip through JSON. */
  readonly view: unknown;
  readonly event: { readonly type: string };
  /** The types of the events without a payload. */
  readonly can: string;
  /** The body of a creation. It is undefined without a schema. */
  readonly create: unknown;
  /** The names of the lists. */
  readonly list?: string;
  /** The progress of each promise that the handler serves. */
  readonly progress?: object;
  /** For each list, its parameters and the view of its items. */
  readonly lists?: Readonly<Record<string, { readonly params: unknown; readonly row: unknown }>>;
}

/** A handler, as far as a client knows it. */
export interface ServedApi<TTypes extends ServedTypes = ServedTypes> {
  /** Exists only as a type. */
  readonly '~types': TTypes;
}
