import type { PointInTime, TemporalValue } from '@synod/statechart/internal';
import type { AnyStateMachine, SnapshotFrom } from 'xstate';
import type { EntityFields, EntityStatus } from '../contract/store.ts';
import type { EntityTrouble, FailedCall, RetryingPromise } from './trouble-types.ts';

/** The dotted paths of all states in a state value. */
type StatePaths<TValue> = string extends TValue
  ? string
  : TValue extends string
    ? TValue
    : { [Key in keyof TValue & string]: Key | `${Key}.${StatePaths<NonNullable<TValue[Key]>>}` }[keyof TValue & string];

type StoredField<TValue> = TValue extends Date | TemporalValue ? string : TValue extends undefined ? null : TValue;

type AnyOf<TValue> = TValue | readonly TValue[];

/**
 * Selects the entities that `list` returns. All conditions must hold. A time is a Date, a Temporal value with a
 * point in time, or milliseconds since 1970.
 * An array in `state` or `where` selects any of its values, so an empty one selects nothing. The lengths of a query's
 * arrays may multiply to at most 100.
 */
export interface EntityListQuery<TMachine extends AnyStateMachine = AnyStateMachine, TFields = EntityFields> {
  /** The path of an active state in this instance's machine, such as `paying` or `paying.card`. */
  readonly state?:
    | AnyOf<SnapshotFrom<TMachine> extends { readonly value: infer V } ? StatePaths<V> : string>
    | undefined;
  readonly status?: EntityStatus | undefined;
  /** Selects the entities that `summary` counts. It is refused with `orderBy`, in `count`, and in a served list. */
  readonly trouble?: EntityTrouble | undefined;
  /** The values that fields must equal. Null selects a field without a value. */
  readonly where?:
    | { readonly [Name in keyof TFields]?: AnyOf<NonNullable<TFields[Name]> | StoredField<TFields[Name]>> }
    | undefined;
  /** The version of the machine that has stored the entity. */
  readonly version?: number | undefined;
  readonly updatedBefore?: PointInTime | undefined;
  readonly updatedAfter?: PointInTime | undefined;
  /** Concerns the entry into a state in `state`, or else the latest entry into any state. */
  readonly enteredBefore?: PointInTime | undefined;
  /** Orders by a time or a field, and then by id. An entity without the value is the lowest. Default: by id alone. */
  readonly orderBy?: 'createdAt' | 'updatedAt' | { readonly field: keyof TFields & string } | undefined;
  /** Reverses the order of `orderBy`. */
  readonly descending?: boolean | undefined;
  /** Continues an earlier list with the same query: its last `cursor` if it has `orderBy`, or else its last id. */
  readonly after?: string | undefined;
}

/**
 * An entity in the result of `list`. A row of an early release has no times, version or error until its next step or
 * `migrateAll`.
 */
export interface ListedEntity<TFields = EntityFields> {
  readonly id: string;
  /** A list with the trouble `retrying` may have an id without an entity. That is `done`, and has no `states`. */
  readonly status: EntityStatus;
  /** The paths of its active states and their ancestors, with the names that its migrations give them. */
  readonly states: readonly string[];
  /** The result of the option `fields`, as last stored. A field that was added since may be missing. */
  readonly fields: { readonly [Name in keyof TFields]?: StoredField<TFields[Name]> };
  /**
   * When it was created, in milliseconds since 1970. For a creation from SQL, that is the time of the statement.
   * Undefined if an early release has created it.
   */
  readonly createdAt?: number | undefined;
  /** When it last changed, in milliseconds since 1970. */
  readonly updatedAt: number | undefined;
  /** When it entered the first of the query's states that it is in, or else its latest entry into any state. */
  readonly enteredAt: number | undefined;
  readonly version: number | undefined;
  /** Why it is parked. */
  readonly error: string | undefined;
  /** In a list with the trouble `failed`, the call that has failed. */
  readonly failed?: FailedCall;
  /** In a list with `trouble`, the promises that have failed and will be tried again. */
  readonly retrying?: readonly RetryingPromise[];
  /** In a list with `trouble`, when its overdue timer was due, in milliseconds since 1970. */
  readonly dueAt?: number;
  /** In a list with `orderBy`, the `after` that continues behind this item. It reveals the id and the sort value. */
  readonly cursor?: string;
}

/** The numbers of entities that meet the conditions of `count`. */
export interface EntityCounts {
  readonly total: number;
  /** By the path of each state that has entities. An entity counts for all its active states and their ancestors. */
  readonly states: Readonly<Record<string, number>>;
  readonly statuses: Readonly<Record<EntityStatus, number>>;
  /** By the version of the machine. Rows of an early release count as `unknown`. */
  readonly versions: Readonly<Record<number, number>> & { readonly unknown?: number };
}
