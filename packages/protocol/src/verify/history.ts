import type { EventObject } from 'xstate';

/** A client starts an operation on a shared object. `operation` is a number, unique for this client. */
export interface OperationInvoked<I = unknown> extends EventObject {
  readonly type: 'operation.invoked';
  readonly operation: number;
  readonly input: I;
}

/** A client received the result of its operation. */
export interface OperationReturned<O = unknown> extends EventObject {
  readonly type: 'operation.returned';
  readonly operation: number;
  readonly output: O;
}

/**
 * A client's operation had no effect and never will.
 * An operation that neither returns nor fails may or may not have taken effect.
 */
export interface OperationFailed extends EventObject {
  readonly type: 'operation.failed';
  readonly operation: number;
}

/** The events that a client's machine emits. The tools collect them, in order, as the history. */
export type OperationEvent<I = unknown, O = unknown> = OperationInvoked<I> | OperationReturned<O> | OperationFailed;

const OPERATION_TYPES: ReadonlySet<string> = new Set(['operation.invoked', 'operation.returned', 'operation.failed']);

/** Whether an emitted event belongs to the history. */
export const isOperationEvent = (event: EventObject): event is OperationEvent => OPERATION_TYPES.has(event.type);

/** The property that a model or simulation with an `object` has in addition to its own. */
export const LINEARIZABILITY = {
  name: 'Linearizability',
  kind: 'linearizable',
  source: 'Herlihy & Wing 1990',
} as const;

/**
 * The sequential specification of an object.
 * A history of concurrent clients is linearizable if it is equivalent to some run of it.
 */
export interface SequentialObject<State = unknown, I = unknown, O = unknown> {
  readonly initial: State;
  /** Returns the next state and the output for `input`. Must be pure. */
  apply(state: State, input: I): readonly [State, O];
  /**
   * The key that an operation is about. Operations on different keys are checked separately.
   * Default: all concern one object.
   */
  key?(input: I): string;
}
