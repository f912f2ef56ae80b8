import type { SynodError } from '@synod/protocol';
import { RequestDelivery } from '@synod/runtime/internal/wire';
import {
  argumentBytesOf,
  type EntityBatch,
  type EntityResult,
  MAX_BATCH_REQUESTS,
  type RetryResult,
  type SettleBatch,
  type StoredSnapshot,
} from '../requests/requests.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { MAX_VALUE_BYTES } from '../values/values.ts';
import type { PendingCall } from './pending-call.ts';

/** The first and the longest pause between two tries, in milliseconds. */
const RETRY_MS = 10;
const MAX_RETRY_MS = 250;

const RESOLVED = Promise.resolve();

/** Tries a batch once. */
export type SendBatch = (batch: EntityBatch, delivery: RequestDelivery, settle: SettleBatch) => void;

/** The instance whose calls a queue sends. */
export interface Caller {
  readonly settings: Pick<EntitySettings, 'instance' | 'clock'>;
  readonly send: SendBatch;
  readonly oldestOpen: number;
  settle(call: PendingCall, result: Exclude<EntityResult, RetryResult>): void;
}

/** Sends the calls for one entity in order, one batch at a time, until they are answered or time out. */
export class CallQueue {
  readonly #caller: Caller;
  readonly #id: string;
  readonly #waiting: PendingCall[];
  readonly #queues: Map<string, CallQueue> | undefined;
  #pauseMs = RETRY_MS;

  /** It is listed in `queues` for as long as it has calls. */
  constructor(caller: Caller, first: PendingCall, queues: Map<string, CallQueue> | undefined) {
    this.#caller = caller;
    this.#id = first.id;
    this.#waiting = [first];
    this.#queues = queues;
  }

  start(): void {
    this.#queues?.set(this.#id, this);
    this.#sendSoon();
  }

  add(call: PendingCall): void {
    this.#waiting.push(call);
  }

  /** The other calls of this tick join the batch, and the owner is not called from within its own answer. */
  #sendSoon(): void {
    void RESOLVED.then(() => this.#send());
  }

  #send(): void {
    const calls = takeBatch(this.#waiting);
    if (calls.length === 0) return void this.#queues?.delete(this.#id);
    const { settings, send, oldestOpen } = this.#caller;
    const delivery = new RequestDelivery();
    const requests = calls.map((call) => {
      call.delivery = delivery;
      return { operation: call.operation, sequence: call.sequence, at: call.at, isFirst: call.openTries++ === 0 };
    });
    const batch = { id: this.#id, caller: settings.instance, oldestOpen, requests };
    send(batch, delivery, (results) => this.#receive(calls, results));
  }

  #receive(calls: readonly PendingCall[], results: readonly EntityResult[]): void {
    let open = 0;
    let isJudged = false;
    for (const [at, call] of calls.entries()) {
      const result = results[at] as EntityResult;
      if (!('retry' in result) || result.definite) call.openTries--;
      const changed = 'snapshots' in result && result.snapshots[0]?.isChanged && result.snapshots[0];
      isJudged ||= !!changed;
      if ('retry' in result) call.reason = result.retry;
      else if (changed) this.#judge(call, changed);
      else this.#caller.settle(call, result);
      if (!call.isSettled) this.#waiting.splice(open++, 0, call);
    }
    const pauseMs = open === calls.length && !isJudged ? this.#pauseMs : 0;
    this.#pauseMs = pauseMs > 0 ? Math.min(2 * pauseMs, MAX_RETRY_MS) : RETRY_MS;
    if (pauseMs > 0) this.#caller.settings.clock.setTimer(() => this.#sendSoon(), pauseMs);
    else if (this.#waiting.length > 0) this.#sendSoon();
    else this.#queues?.delete(this.#id);
  }

  /**
   * A function cannot travel to the owner. So the owner shows its snapshot, and if the condition holds there, the next
   * try requires that revision. Each try has the same number, so at most one of them is applied.
   */
  #judge(call: PendingCall, snapshot: StoredSnapshot): void {
    if (call.isSettled || call.operation.type !== 'send') return;
    try {
      if (call.condition?.(snapshot)) {
        if (call.operation.ifRevision) call.reason = 'it has kept changing while its option "if" was judged.';
        call.operation = { ...call.operation, ifRevision: snapshot.revision };
      } else this.#caller.settle(call, { snapshots: [{ ...snapshot, outcome: ['(if)'] }] });
    } catch (error) {
      this.#caller.settle(call, { error: error as SynodError });
    }
  }
}

function takeBatch(queue: PendingCall[]): PendingCall[] {
  if (queue.length === 1 && !queue[0]?.isSettled) return [queue.pop() as PendingCall];
  const calls: PendingCall[] = [];
  for (let bytes = 0; queue.length > 0 && calls.length < MAX_BATCH_REQUESTS; queue.shift()) {
    const call = queue[0] as PendingCall;
    if (call.isSettled) continue;
    bytes += argumentBytesOf(call.operation);
    // A call with a condition takes several tries, and no later call may overtake it.
    if (calls.length > 0 && (bytes > MAX_VALUE_BYTES || calls.at(-1)?.condition)) break;
    calls.push(call);
  }
  return calls;
}
