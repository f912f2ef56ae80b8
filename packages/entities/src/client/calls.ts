import type { SynodError } from '@synod/protocol';
import { wallTime } from '@synod/runtime/hosting';
import { RequestDelivery } from '@synod/runtime/wire';
import type { Subscription } from 'rxjs';
import { entitiesClosedError, entityBusyError, entityLabel, entityTimeoutError, withDefinite } from '../errors.ts';
import {
  type EntityBatch,
  type EntityOperation,
  type EntityResult,
  MAX_BATCH_REQUESTS,
  type RetryResult,
  type StoredSnapshots,
} from '../requests.ts';
import type { EntitySettings } from '../settings.ts';
import { MAX_VALUE_BYTES } from '../values.ts';

/** The first and the longest pause between two tries, in milliseconds. */
const RETRY_MS = 10;
const MAX_RETRY_MS = 250;

const READS = ['read', 'watch', 'poll'];

const kindOf = ({ type, sender }: EntityOperation) => (type === 'poll' ? 'watches' : sender ? 'messages' : 'requests');

interface PendingCall {
  readonly request: EntityBatch['requests'][number];
  /** The number of tries that may have taken effect. */
  openTries: number;
  /** Why the last try failed. */
  reason?: string;
  /** The delivery of the last try. If it is withdrawn, the other calls of its batch are tried again. */
  delivery?: RequestDelivery;
  settle(result: Exclude<EntityResult, RetryResult>): void;
}

/** The unanswered requests of this instance. Those for one entity go out in order, one batch at a time, until they are answered or time out. */
export class EntityCalls {
  readonly #settings: EntitySettings;
  readonly #send: (batch: EntityBatch, delivery: RequestDelivery) => Promise<EntityResult[]>;
  readonly #pending = new Map<PendingCall, Promise<unknown>>();
  /** By the id of the entity. */
  readonly #queues = new Map<string, Set<PendingCall>>();
  /** Pending calls by kind. Each kind has a separate limit, so that none can starve the others. */
  readonly #counts = { requests: 0, messages: 0, watches: 0 };
  #sequence = 0;
  #isClosed = false;

  constructor(
    settings: EntitySettings,
    send: (batch: EntityBatch, delivery: RequestDelivery) => Promise<EntityResult[]>,
  ) {
    this.#settings = settings;
    this.#send = send;
  }

  get size(): number {
    return this.#pending.size;
  }

  /** A poll resolves without snapshots when its `subscription` ends. */
  request(
    id: string,
    operation: EntityOperation,
    timeoutMs = this.#settings.timeoutMs,
    subscription?: Subscription,
  ): Promise<StoredSnapshots> {
    const { clock, name, maxPending } = this.#settings;
    const kind = kindOf(operation);
    if (this.#isClosed) return Promise.reject(entitiesClosedError());
    if (this.#counts[kind] >= maxPending)
      return Promise.reject(entityBusyError(`${maxPending} open ${kind} (maxPending)`));
    this.#counts[kind]++;
    // A poll waits for a change, so it must not hold up the requests that make one.
    const isOrdered = operation.type !== 'poll';
    const running = isOrdered ? this.#queues.get(id) : undefined;
    const queue = running ?? new Set();
    const request = { operation, sequence: ++this.#sequence, at: wallTime(clock) };
    const call: PendingCall = { request, openTries: 0, settle() {} };
    const timeOut = () =>
      call.settle({
        error: entityTimeoutError(entityLabel(name, id), call.reason ?? `no answer in ${timeoutMs} ms.`, true),
      });
    const timer = clock.setTimer(timeOut, timeoutMs);
    const cancel = () => call.settle({ snapshots: [] });
    const answered = new Promise<StoredSnapshots>((resolve, reject) => {
      call.settle = (result) => {
        timer.cancel();
        call.delivery?.withdraw();
        queue.delete(call);
        if (this.#pending.delete(call)) this.#counts[kind]--;
        subscription?.remove(cancel);
        if ('error' in result) reject(errorOfCall(call, result.error));
        else resolve(result.snapshots);
      };
    });
    this.#pending.set(call, answered);
    queue.add(call);
    subscription?.add(cancel);
    if (!running && isOrdered) this.#queues.set(id, queue);
    if (!running) queueMicrotask(() => void this.#sendAll(id, queue));
    return answered;
  }

  /**
   * Waits for the app's pending requests. Skips messages between entities, which are stored, and watches, which never
   * end by themselves.
   */
  async settled(): Promise<void> {
    const awaited = [...this.#pending].filter(([{ request }]) => kindOf(request.operation) === 'requests');
    await Promise.allSettled(awaited.map(([, answered]) => answered));
  }

  refuseNew(): void {
    this.#isClosed = true;
  }

  close(): void {
    this.refuseNew();
    for (const call of this.#pending.keys()) call.settle({ error: entitiesClosedError() });
  }

  async #sendAll(id: string, queue: Set<PendingCall>): Promise<void> {
    const { instance: caller, clock } = this.#settings;
    for (let pauseMs = RETRY_MS; queue.size > 0; ) {
      const calls = nextBatch(queue);
      const delivery = new RequestDelivery();
      for (const call of calls) {
        call.openTries++;
        call.delivery = delivery;
      }
      const results = await this.#send({ id, caller, requests: calls.map(({ request }) => request) }, delivery);
      for (const [at, call] of calls.entries()) {
        const result = results[at] as EntityResult;
        if (!('retry' in result) || result.definite) call.openTries--;
        if ('retry' in result) call.reason = result.retry;
        else call.settle(result);
      }
      if (calls.some((call) => queue.has(call))) {
        await new Promise<void>((resolve) => clock.setTimer(resolve, pauseMs));
        pauseMs = Math.min(2 * pauseMs, MAX_RETRY_MS);
      } else pauseMs = RETRY_MS;
    }
    if (this.#queues.get(id) === queue) this.#queues.delete(id);
  }
}

const errorOfCall = ({ request, openTries }: PendingCall, error: SynodError): SynodError =>
  openTries > 0 && !READS.includes(request.operation.type) ? withDefinite(error, false) : error;

function nextBatch(queue: Set<PendingCall>): PendingCall[] {
  const calls: PendingCall[] = [];
  let bytes = 0;
  for (const call of queue) {
    const { event, input } = call.request.operation;
    bytes += (event?.length ?? 0) + (input?.length ?? 0);
    if (calls.length === MAX_BATCH_REQUESTS || (calls.length > 0 && bytes > MAX_VALUE_BYTES)) break;
    calls.push(call);
  }
  return calls;
}
