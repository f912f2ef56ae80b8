import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { AnyStateMachine, EventFrom, InputFrom } from 'xstate';
import type { EntitySnapshot } from '../../snapshot-types.ts';
import type { ServedApi, ServedTypes, ViewedEntity } from '../wire.ts';

type Awaitable<T> = T | Promise<T>;

type Denial = undefined | null | false | 0 | '';

type RuleOf<TPayload> = StandardSchemaV1<unknown, TPayload> | (Record<never, never> extends TPayload ? true : never);

/** For each accepted event, the schema of its fields with or without `type`, or true if it needs none. */
export type EventRules<TMachine extends AnyStateMachine> = {
  readonly [TEvent in EventFrom<TMachine> as TEvent['type']]?: RuleOf<Omit<TEvent, 'type'>>;
};

/** The options of `serveEntities`. */
export interface ServeOptions<
  TMachine extends AnyStateMachine = AnyStateMachine,
  TCaller = unknown,
  TEvents = Readonly<Record<string, StandardSchemaV1 | true>>,
  TView = unknown,
  TSchema extends StandardSchemaV1 = StandardSchemaV1,
> {
  /** Returns the user of a request, or undefined for 401. Idempotency keys belong to its `id`, or else to its whole value. */
  readonly caller: (request: Request) => Awaitable<TCaller | undefined | null>;
  /** The accepted events. Default: none. */
  readonly events?: TEvents & Record<Exclude<keyof TEvents, EventFrom<TMachine>['type']>, never>;
  /** Returns the JSON value that a caller may see, or a falsy value for 404. It must not be async, or change the snapshot. */
  readonly view: (snapshot: EntitySnapshot<TMachine>, caller: TCaller, id: string) => TView;
  /** Lets callers create entities. */
  readonly create?: {
    /** The schema of the request's body. Default: the body must be empty. */
    readonly schema?: TSchema;
    /** Returns the machine's input, or a falsy value for 403. */
    readonly input: (
      body: StandardSchemaV1.InferOutput<TSchema>,
      caller: TCaller,
      id: string,
    ) => Awaitable<InputFrom<TMachine> | Denial>;
  };
  /** Other origins whose pages may write, such as `https://app.example.com`. */
  readonly origins?: readonly string[] | undefined;
  /** The largest body of a write. Default 100,000. */
  readonly maxBodyBytes?: number | undefined;
  /** The most ids in all open streams of this handler. One caller may have a tenth of them. Default 50,000. */
  readonly maxSubscriptions?: number | undefined;
}

type AsJson<T> = T extends { toJSON(): infer TJson }
  ? TJson
  : T extends object
    ? { [TKey in keyof T]: AsJson<T[TKey]> }
    : T;

/** The types of a client, from those of the options. */
export interface TypesOf<TEvents, TView, TSchema extends StandardSchemaV1> {
  readonly view: AsJson<Exclude<TView, Denial>>;
  readonly event: {
    [TType in keyof TEvents & string]: { readonly type: TType } & (TEvents[TType] extends StandardSchemaV1
      ? StandardSchemaV1.InferInput<TEvents[TType]>
      : unknown);
  }[keyof TEvents & string];
  readonly can: { [TType in keyof TEvents]: TEvents[TType] extends true ? TType : never }[keyof TEvents] & string;
  readonly create: StandardSchemaV1.InferInput<TSchema>;
}

/** Answers the HTTP requests for one kind of entities. */
export interface EntitiesHandler<TTypes extends ServedTypes = ServedTypes, TCaller = unknown>
  extends ServedApi<TTypes> {
  (request: Request): Promise<Response>;
  /** Returns the body of a `GET`, for rendering on the server. It is undefined if there is no caller, entity or view. */
  read(
    id: string,
    from: Request | TCaller | undefined | null,
  ): Promise<ViewedEntity<TTypes['view'], TTypes['can']> | undefined>;
}
