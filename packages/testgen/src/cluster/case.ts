import type { Address, Message } from '@synod/protocol';
import type { StateValue } from 'xstate';
import type { AnyEvent } from '../steps/test-case.ts';
import type { ClusterTarget } from './targets.ts';

/** The action that a test performs on a cluster in one step. */
export type ClusterAction =
  /** Delivers the message with this number. Delivering it again simulates a duplicate. */
  | { readonly deliver: number }
  /** Drops the message with this number. */
  | { readonly drop: number }
  /** Fires a timer, identified by the name of its delay, or by XState's id if that name is ambiguous. */
  | { readonly fire: string; readonly at: Address }
  /** Sends a request to an actor, from the local app or, with `from`, from a client on another node. */
  | { readonly request: AnyEvent; readonly at: Address; readonly from?: Address }
  /** Crashes the node. Only its durable state survives. */
  | { readonly crash: string }
  /** Restarts the node. */
  | { readonly restart: string };

/** A message that the actor must send. Messages to cluster members have an `id`, which later steps refer to. */
export interface ExpectedMessage {
  readonly id?: number;
  readonly to: Address;
  readonly message: Message | { readonly type: string; readonly [field: string]: unknown };
}

/** The expected state and output of an actor after a step. */
export interface ClusterExpectation {
  /** The expected state. If omitted, the state must be unchanged. */
  readonly state?: StateValue;
  /**
   * The changed context fields; `undefined` marks a removed one.
   * After a restart, changes are relative to the first start.
   */
  readonly context?: Readonly<Record<string, unknown>>;
  /** All messages that the actor sends, in order. */
  readonly sends?: readonly ExpectedMessage[];
  /** All events that the actor emits to the app, in order. */
  readonly emits?: readonly AnyEvent[];
  /** Properties of kind `sometimes` that hold now. */
  readonly holds?: readonly string[];
}

/** One step of a cluster's test: an action, and what must follow from it. */
export type ClusterStep = ClusterAction & ClusterExpectation;

/** The expected initial state and output of a member. */
export interface ClusterStart extends Omit<ClusterExpectation, 'context'> {
  readonly at: Address;
  readonly state: StateValue;
}

/**
 * A test of several machines.
 * Only the listed steps happen: a message stays in flight until a step delivers or drops it.
 */
export interface ClusterCase {
  readonly name: string;
  readonly start: readonly ClusterStart[];
  readonly steps: readonly ClusterStep[];
}

/** A generated cluster test with the targets that it covers. */
export interface GeneratedClusterTest extends ClusterCase {
  readonly model: string;
  readonly nodes: number;
  /** Targets that no earlier test covers, in order of their names. */
  readonly covers: readonly ClusterTarget[];
}
