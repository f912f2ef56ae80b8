import type { CallerContext, CallerEmitted, CallerEvent, Semantics } from '@synod/machines/internal/rpc';
import { caller } from '@synod/machines/rpc';
import type { Address } from '@synod/protocol';
import type { Timer } from '@synod/runtime/internal/wire';
import type { EventObject } from 'xstate';
import { type FailureReason, RpcError } from '../errors.ts';
import { HostedRpcMachine, type RpcHost } from '../hosted.ts';
import { PEER_ADDRESS, type RpcLink } from '../links/link.ts';
import type { TracedMessage } from '../wire.ts';

/** Maximum number of stream items in flight. */
const WINDOW = 32;

/** Receives the result of a call. Only a stream has `next`. */
export interface CallObserver {
  readonly next?: (item: unknown) => void;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: RpcError) => void;
}

/** A call that has not finished yet. */
export interface PendingCall {
  readonly procedure: string;
  readonly value: unknown;
  readonly semantics: Semantics;
  readonly at: number;
  readonly timeoutMs: number;
  readonly outcome: CallObserver;
  activity: CallerActivity | undefined;
  /** The timeout while the call waits for an activity or a connection. */
  timer: Timer | undefined;
}

export interface ActivityOwner extends RpcHost {
  linkFor(message: TracedMessage): RpcLink | undefined;
  /** Called when the activity's call has ended. `code` is its error code, if any. */
  release(activity: CallerActivity, code: string | undefined): void;
}

/** Runs the caller machine of one activity: a sequence of calls, one at a time. */
export class CallerActivity extends HostedRpcMachine<CallerContext, CallerEvent, CallerEmitted> {
  readonly #owner: ActivityOwner;
  #call: PendingCall | undefined;
  #hasEnded = false;
  #code: string | undefined;

  constructor(
    owner: ActivityOwner,
    address: Address,
    input: { activity: string; retransmitMs: number; silenceMs: number },
  ) {
    super(owner, caller, address, { ...input, callee: PEER_ADDRESS });
    this.#owner = owner;
  }

  begin(call: PendingCall, at: number): void {
    const { procedure, semantics, value, outcome } = call;
    const timeoutMs = Number.isFinite(call.timeoutMs) ? call.timeoutMs - (at - call.at) : undefined;
    this.#call = call;
    call.activity = this;
    this.take({ type: 'rpc.call', procedure, semantics, value, timeoutMs, window: outcome.next && WINDOW, at });
  }

  cancel({ code, message }: FailureReason): void {
    if (this.#call) this.take({ type: 'rpc.cancel', code, message, at: this.#owner.clock.now() });
  }

  protected linkFor(message: TracedMessage, cause: EventObject): RpcLink | undefined {
    const link = this.#owner.linkFor(message);
    const mayWait = message.type === 'Call' && message.repeated && cause.type !== 'rpc.reconnected';
    return mayWait && (link?.isCongested || link?.isCarrying?.(message.activity)) ? undefined : link;
  }

  protected emitted(event: CallerEmitted): void {
    const call = this.#call as PendingCall;
    if (event.type === 'rpc.called') return;
    if (event.type === 'rpc.item') return call.outcome.next?.(event.value);
    this.#call = undefined;
    call.activity = undefined;
    this.#hasEnded = true;
    this.#code = event.type === 'rpc.failed' ? event.code : undefined;
    if (event.type === 'rpc.returned') call.outcome.resolve(event.value);
    else call.outcome.reject(new RpcError(event.code, event.message, event));
  }

  /** Frees the activity only once the event queue is empty, so that a queued cancellation cannot hit the next call. */
  protected override settled(): void {
    if (!this.#hasEnded) return;
    this.#hasEnded = false;
    this.#owner.release(this, this.#code);
  }
}
