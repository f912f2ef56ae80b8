import { type Address, type HostInput, type Received, rulesFor } from '@synod/protocol';
import {
  type Call,
  type CallId,
  type Failure,
  type Item,
  type Result,
  SILENCE_MS,
  type ToCallee,
  type ToCaller,
} from './messages.ts';

export interface CalleeInput extends HostInput<Pick<CalleeContext, 'generation' | 'runs'>> {
  /** Part of each binding. Without a disk, each incarnation of the actor needs another one. */
  readonly exporter?: string;
  /** After this long without a message, the callee forgets its caller. Default 30,000. */
  readonly silenceMs?: number;
  /** Whether to record executions in `runs`, so that properties can check them. */
  readonly audit?: boolean;
}

export type CalleeEvent =
  | Received<ToCallee>
  /** The procedure has ended. The embedder reports nothing of a procedure that was aborted. */
  | { readonly type: 'rpc.return'; readonly value?: unknown; readonly error?: Failure; readonly at: number }
  /** The next item of a stream. The embedder waits until `windowIsOpen`. */
  | { readonly type: 'rpc.yield'; readonly value?: unknown; readonly at: number }
  | { readonly type: 'rpc.deadline'; readonly at: number }
  /** The caller is silent. The embedder may also send this at any time, to free memory. */
  | { readonly type: 'rpc.silence'; readonly at: number };

export type CalleeEmitted = CallId &
  (
    | { readonly type: 'rpc.execute'; readonly call: Received<Call> }
    | { readonly type: 'rpc.executed' }
    | { readonly type: 'rpc.abort'; readonly isLate: boolean }
  );

export interface CalleeContext extends CallId {
  readonly exporter: string;
  readonly silenceMs: number;
  /** Incremented whenever the callee's call state is reset, so that each binding is unique. */
  readonly generation: number;
  readonly binding: string | null;
  readonly caller: Address | null;
  readonly deadline: number | null;
  /** Whether the call asked for its result to be kept. */
  readonly keeps: boolean;
  readonly result: Result | null;
  readonly window: number;
  /** The number of items sent, and the items not yet acknowledged. */
  readonly yielded: number;
  readonly items: readonly Item[];
  /**
   * The sequence numbers of the latest executions. They stand for the procedure's effects, which outlast a crash.
   * No rule reads them.
   */
  readonly runs: readonly number[] | null;
}

export const initialContext = (input: CalleeInput): CalleeContext => ({
  activity: '',
  seq: 0,
  exporter: input.exporter ?? 'b',
  silenceMs: input.silenceMs ?? SILENCE_MS,
  generation: input.recovered?.generation ?? 0,
  binding: null,
  caller: null,
  deadline: null,
  keeps: false,
  result: null,
  window: 0,
  yielded: 0,
  items: [],
  runs: input.audit ? (input.recovered?.runs ?? []) : null,
});

/** Whether the callee can accept another item of its stream. */
export const windowIsOpen = ({ items, window }: CalleeContext): boolean => items.length < window;

export interface CalleeRuleTypes {
  context: CalleeContext;
  event: CalleeEvent;
  input: CalleeInput;
  message: ToCaller;
  emitted: CalleeEmitted;
}

export const { types, guard, act } = rulesFor<CalleeRuleTypes>();
