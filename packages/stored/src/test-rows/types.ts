import type { AnyStateMachine, InputFrom } from 'xstate';
import type { StoredRows } from '../types.ts';

/** The options of `testRows`. */
export interface TestRowsOptions<TMachine extends AnyStateMachine = AnyStateMachine, TRevision = unknown, TId = string>
  extends StoredRows<TMachine, TRevision, TId> {
  /** The machine of these rows. `save` gets its initial state. None of its promises or plain actions runs. */
  readonly machine: TMachine;
  /** Deletes a row, as the app does. */
  remove(id: TId): unknown;
  /**
   * Returns an id that has no snapshot. If the app inserts a row before it calls `create`, insert that row here.
   * Default: a random UUID.
   */
  readonly newId?: (() => TId | PromiseLike<TId>) | undefined;
  /** Returns the input of `create` for an id. */
  readonly input?: ((id: TId) => InputFrom<TMachine>) | undefined;
  /** Accepts a column that sorts the keys of objects, such as `jsonb`. Set it only if the machine never lists keys. */
  readonly allowReorderedKeys?: boolean | undefined;
}

export type AnyTestOptions = TestRowsOptions<AnyStateMachine, unknown, unknown>;
