import type { SynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import type { Subscription } from 'rxjs';
import type { EntityTable } from '../contract/store.ts';
import type { EntityOperation, EntityResult, RetryResult, StoredSnapshots } from '../requests/requests.ts';
import { isFromInbox } from '../row/app-messages.ts';
import type { EntitySettings } from '../settings/settings.ts';
import {
  entitiesClosedError,
  entityBusyError,
  entityLabel,
  entityTimeoutError,
  withDefinite,
  withWait,
} from '../shared/errors.ts';
import { type Caller, CallQueue, type SendBatch } from './call-queue.ts';
import { CallList, type Condition, PendingCall } from './pending-call.ts';

const READS = ['read', 'watch', 'poll'];

type CallKind = 'requests' | 'messages' | 'watches' | 'served';

const kindOf = ({ type, sender, isServed }: EntityOperation): CallKind =>
  type === 'poll' ? (isServed ? 'served' : 'watches') : sender ? 'messages' : 'requests';

/** The unanswered requests of this instance, with their limits. */
export class EntityCalls implements Caller {
  readonly settings: EntitySettings;
  readonly send: SendBatch;
  readonly #table: Pick<EntityTable, 'describeWait'>;
  /** Each kind has its own limit and its own queues, so that none can starve the others. */
  readonly #pending = {
    requests: new CallList(),
    messages: new CallList(),
    watches: new CallList(),
    served: new CallList(),
  };
  /** By the id of the entity. */
  readonly #queues = { requests: new Map<string, CallQueue>(), messages: new Map<string, CallQueue>() };
  /** The requests with the default timeout expire in order, so they share one timer. */
  #timer: Timer | undefined;
  #sequence = 0;
  #isClosed = false;
  #onRefused: (() => void) | undefined;

  constructor(settings: EntitySettings, send: SendBatch, table: Pick<EntityTable, 'describeWait'>) {
    this.#table = table;
    this.settings = settings;
    this.send = send;
  }

  get size(): number {
    return Object.values(this.#pending).reduce((sum, calls) => sum + calls.size, 0);
  }

  get oldestOpen(): number {
    return this.#pending.requests.oldest?.sequence ?? this.#sequence;
  }

  /** It resolves without snapshots when its `subscription` ends. */
  request(
    id: string,
    operation: EntityOperation,
    timeoutMs = this.settings.timeoutMs,
    subscription?: Subscription,
    condition?: Condition,
  ): Promise<StoredSnapshots> {
    const { clock, maxPending } = this.settings;
    const kind = kindOf(operation);
    if (kind !== 'messages') this.#onRefused?.();
    if (this.#isClosed) return Promise.reject(entitiesClosedError());
    // The handlers limit the watches that they serve.
    if (kind !== 'served' && this.#pending[kind].size >= maxPending)
      return Promise.reject(entityBusyError(`${maxPending} open ${kind} (maxPending)`));
    return new Promise((resolve, reject) => {
      const call = new PendingCall(id, operation, ++this.#sequence, timeoutMs, clock);
      call.condition = condition;
      call.resolve = resolve;
      call.reject = reject;
      this.#pending[kind].add(call);
      if (kind === 'requests' && timeoutMs === this.settings.timeoutMs && !subscription)
        this.#timer ??= clock.setTimer(() => this.#expire(), timeoutMs);
      else this.#limit(call, subscription);
      this.#enqueue(call, kind);
    });
  }

  /**
   * Waits for the app's pending requests. Skips messages between entities, which are stored, and watches, which never
   * end by themselves.
   */
  async settled(): Promise<void> {
    const ended = (call: PendingCall) =>
      new Promise<void>((resolve) => {
        call.cleanUps = [...(call.cleanUps ?? []), resolve];
      });
    await Promise.all(Array.from(this.#pending.requests, ended));
  }

  refuseNew(onRefused: () => void): void {
    this.#onRefused = onRefused;
    this.#isClosed = true;
  }

  close(): void {
    this.#isClosed = true;
    for (const calls of Object.values(this.#pending))
      for (const call of calls) this.settle(call, { error: entitiesClosedError() });
  }

  #limit(call: PendingCall, subscription: Subscription | undefined): void {
    const timer = this.settings.clock.setTimer(() => this.#timeOut(call), call.timeoutMs);
    const cancel = () => this.settle(call, { snapshots: [] });
    call.cleanUps = [() => timer.cancel(), () => subscription?.remove(cancel)];
    subscription?.add(cancel);
  }

  #expire(): void {
    const { clock, timeoutMs } = this.settings;
    this.#timer = undefined;
    for (const call of this.#pending.requests) {
      const leftMs = call.deadline - clock.now();
      if (leftMs < 1) this.#timeOut(call);
      else if (call.timeoutMs === timeoutMs) {
        this.#timer = clock.setTimer(() => this.#expire(), leftMs);
        return;
      }
    }
  }

  #timeOut(call: PendingCall): void {
    const why = withWait(call.reason ?? `no answer in ${call.timeoutMs} ms.`, this.#table);
    this.settle(call, { error: entityTimeoutError(entityLabel(this.settings.name, call.id), why, true) });
  }

  settle(call: PendingCall, result: Exclude<EntityResult, RetryResult>): void {
    const { resolve, reject } = call;
    if (!resolve || !reject) return;
    call.resolve = call.reject = undefined;
    this.#pending[kindOf(call.operation)].remove(call);
    call.delivery?.withdraw();
    if (this.#pending.requests.size === 0) this.#timer = void this.#timer?.cancel();
    if ('error' in result) reject(errorOfCall(call, result.error));
    else if (result.progress) resolve(Object.assign([...result.snapshots], { progress: result.progress }));
    else resolve(result.snapshots);
    if (call.cleanUps) for (const cleanUp of call.cleanUps) cleanUp();
  }

  #enqueue(call: PendingCall, kind: CallKind): void {
    // A poll waits for a change, and a message may wait for a newer version. Neither may hold up other calls.
    const isAlone = kind === 'watches' || kind === 'served' || (call.operation.version ?? 0) > this.settings.version;
    // Other messages may wait for a creation from the inbox, so that must not queue behind them.
    const queues = isAlone || isFromInbox(call.operation) ? undefined : this.#queues[kind];
    const queue = queues?.get(call.id);
    if (queue) queue.add(call);
    else new CallQueue(this, call, queues).start();
  }
}

const errorOfCall = ({ operation, openTries }: PendingCall, error: SynodError): SynodError =>
  openTries > 0 && !READS.includes(operation.type) ? withDefinite(error, false) : error;
