import { AsyncLocalStorage } from 'node:async_hooks';
import { isSynodError, SynodError } from '@synod/protocol';
import { checkOptions, describeError, isPromise } from '@synod/statechart/internal';
import type { PersistedSnapshot } from '@synod/statechart/internal/host';
import { filter, firstValueFrom, fromEvent, Observable, type Subscription, takeUntil, throwIfEmpty } from 'rxjs';
import type { EventObject } from 'xstate';
import type { HistoryRange, HistoryRecord } from '../api/history-types.ts';
import type { EntityProgress } from '../api/progress.ts';
import type { CreateFromOptions, EntityRequestOptions, EntityWriteOptions } from '../api/types.ts';
import { readHistory } from '../history/read.ts';
import { type RequestFingerprint, requestFingerprintOf } from '../requests/fingerprints.ts';
import { packImport } from '../requests/imports.ts';
import { type EntityOperation, LONG_POLL_MS, type OperationOf, type StoredSnapshots } from '../requests/requests.ts';
import { checkNumericOption, type EntitySettings } from '../settings/settings.ts';
import {
  entityDoneError,
  entityInvalidError,
  entityLabel,
  entityNotFoundError,
  entityParkedError,
  entityTimeoutError,
  entityTooNewError,
} from '../shared/errors.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { checkKey } from '../values/ids.ts';
import { packArgument, packCaller, unpackArgument } from '../values/values.ts';
import type { EntityCalls } from './calls.ts';
import { followProgress } from './follow-progress.ts';
import type { Condition } from './pending-call.ts';
import { readPersistedSnapshot } from './persisted-snapshot.ts';
import { IS_MIGRATED, SnapshotCopy } from './snapshot-copy.ts';
import { untilClosed } from './until-closed.ts';

/** The key of the options of a write that only `serveEntities` passes. */
export const SERVED = Symbol.for('synod.servedWrite');

export interface ServedWrite {
  /** The revision that the entity must have. */
  readonly revision?: number | undefined;
  /** Another spelling of the key. */
  readonly alias?: string | undefined;
  /** Whether Synod's client has made the key. */
  readonly isOwnKey?: boolean | undefined;
  /** That of the body. The event may differ between two tries, because a schema or the app's code has made it. */
  readonly fingerprint?: RequestFingerprint | undefined;
  /** Whether the handler has applied the machine's own schema, which must not convert a value twice. */
  readonly isParsed?: boolean | undefined;
}

type Predicate = (snapshot: SnapshotCopy) => boolean;
type SendOptions = EntityWriteOptions & { readonly if?: Predicate | undefined };
type ResumeOptions = EntityWriteOptions & { readonly discardResults?: boolean | undefined; readonly event?: unknown };
type WriteOptions = SendOptions & ResumeOptions;

/** The operations behind the methods of a handle. */
type Method = Exclude<EntityOperation['type'], 'late' | 'watch' | 'poll'>;

/** The errors that a watcher outlasts, and its pause after one in milliseconds. */
const OUTAGES = ['ENTITY_STORE_UNAVAILABLE', 'ENTITY_TIMEOUT'];
const WATCH_RETRY_MS = 250;

const CREATIONS: readonly Method[] = ['create', 'createFrom', 'getOrCreate'];

/** No entity has this revision, so the first try with a condition only asks for the key and the snapshot. */
const UNJUDGED = { ifRevision: 0, showsChange: true } as const;

/** @throws SynodError `ENTITY_INVALID` if the app's function has returned a promise. */
function asBoolean(what: string, result: unknown): boolean {
  if (!isPromise(result)) return !!result;
  result.catch(() => {});
  throw entityInvalidError(what, 'return a boolean, not a promise');
}

/** Implements `Entity`, without the machine's types. */
export class EntityHandle {
  readonly id: string;
  readonly #settings: EntitySettings;
  readonly #calls: EntityCalls;
  readonly #table: BatchedTable;

  constructor(settings: EntitySettings, calls: EntityCalls, table: BatchedTable, id: string) {
    this.id = id;
    this.#settings = settings;
    this.#calls = calls;
    this.#table = table;
  }

  get #label(): string {
    return entityLabel(this.#settings.name, this.id);
  }

  create(input?: unknown, options?: EntityWriteOptions): Promise<SnapshotCopy> {
    return this.#request('create', options, input) as Promise<SnapshotCopy>;
  }

  createFrom(snapshot: unknown, options?: CreateFromOptions): Promise<SnapshotCopy> {
    return this.#request('createFrom', options, snapshot) as Promise<SnapshotCopy>;
  }

  getOrCreate(input?: unknown, options?: EntityRequestOptions): Promise<SnapshotCopy> {
    return this.#request('getOrCreate', options, input) as Promise<SnapshotCopy>;
  }

  send(event: EventObject, options?: SendOptions): Promise<SnapshotCopy> {
    return this.#request('send', options, event) as Promise<SnapshotCopy>;
  }

  getSnapshot(options?: EntityRequestOptions): Promise<SnapshotCopy | undefined> {
    return this.#request('read', options);
  }

  async getPersistedSnapshot(options?: EntityRequestOptions): Promise<PersistedSnapshot | undefined> {
    checkOptions('getPersistedSnapshot', options, 'timeoutMs');
    // The read waits for this instance's earlier requests, and for a creation from SQL.
    const exists = await this.getSnapshot({ timeoutMs: options?.timeoutMs });
    return exists && readPersistedSnapshot(this.#settings, this.#table, this.id);
  }

  async *history(range?: HistoryRange): AsyncGenerator<HistoryRecord, void> {
    checkOptions('history', range, 'after last');
    const steps = readHistory(this.#table, this.#settings.name, this.id, range);
    for await (const { actor: _, target: __, ...record } of steps) yield record;
  }

  resume(options?: ResumeOptions): Promise<SnapshotCopy> {
    return this.#request('resume', options) as Promise<SnapshotCopy>;
  }

  async delete(options?: EntityWriteOptions): Promise<void> {
    await this.#request('delete', options);
  }

  get snapshots$(): Observable<SnapshotCopy> {
    return this.#forApp(this.#snapshots());
  }

  get progress$(): Observable<EntityProgress> {
    return this.#forApp(this.#progress());
  }

  /** With `reuse`, the app's handle needs the error, to go on with the next code. */
  #forApp<T>(stream: Observable<T>): Observable<T> {
    return this.#settings.internals.reuse ? stream : untilClosed(stream);
  }

  #snapshots(): Observable<SnapshotCopy> {
    const { timeoutMs } = this.#settings;
    return new Observable((subscriber) => {
      const follow = async () => {
        let snapshots = await this.#watch({ type: 'watch' }, timeoutMs, subscriber);
        if (!snapshots[0]) throw entityNotFoundError(this.#label);
        for (let after = 0; ;) {
          for (const snapshot of snapshots) {
            if (snapshot) subscriber.next(new SnapshotCopy(this.#settings, snapshot));
            if (!snapshot || snapshot.status === 'done') return subscriber.complete();
            after = snapshot.revision;
          }
          if (subscriber.closed) return;
          snapshots = await this.#watch({ type: 'poll', after }, timeoutMs + 2 * LONG_POLL_MS, subscriber);
        }
      };
      follow().catch((error: unknown) => subscriber.error(error));
    });
  }

  #progress(): Observable<EntityProgress> {
    const { clock, timeoutMs } = this.#settings;
    return new Observable((subscriber) => {
      const poll = (operation: EntityOperation) => this.#watch(operation, timeoutMs + 2 * LONG_POLL_MS, subscriber);
      const follow = async () => {
        const [snapshot] = await this.#watch({ type: 'watch' }, timeoutMs, subscriber);
        if (!snapshot) throw entityNotFoundError(this.#label);
        await followProgress(subscriber, snapshot.revision, poll, clock);
      };
      follow().catch((error: unknown) => subscriber.error(error));
    });
  }

  async waitFor(
    predicate: Predicate,
    options: EntityRequestOptions & { readonly signal?: AbortSignal } = {},
  ): Promise<SnapshotCopy> {
    checkOptions('waitFor', options, 'signal timeoutMs');
    const { signal, timeoutMs = Infinity } = options;
    signal?.throwIfAborted();
    checkNumericOption('timeoutMs', timeoutMs);
    const failure$ = new Observable<never>((subscriber) => {
      const timeOut = () =>
        subscriber.error(entityTimeoutError(this.#label, `no snapshot matched in ${timeoutMs} ms.`, true));
      const timer = timeoutMs < Infinity ? this.#settings.clock.setTimer(timeOut, timeoutMs) : undefined;
      subscriber.add(() => timer?.cancel());
      // Listening on a derived signal avoids Node's listener leak warning when many calls share `signal`.
      return signal && fromEvent(AbortSignal.any([signal]), 'abort').subscribe(() => subscriber.error(signal.reason));
    });
    const isAwaited = (snapshot: SnapshotCopy) => {
      // A state that this machine lacks is no reason to give up, because the awaited one may follow it.
      if (snapshot[IS_MIGRATED] && this.#settings.knowsVersion) throw entityTooNewError(this.#settings);
      if (asBoolean('predicate of waitFor', predicate(snapshot))) return true;
      if (snapshot.status === 'active') return false;
      throw snapshot.status === 'done'
        ? entityDoneError(this.#label)
        : entityParkedError(this.#label, String(snapshot.error));
    };
    return firstValueFrom(
      this.#snapshots().pipe(
        filter(isAwaited),
        takeUntil(failure$),
        throwIfEmpty(() => entityNotFoundError(this.#label)),
      ),
    );
  }

  /** Repeats a request of a watcher through an outage. It resolves without snapshots when the subscription ends. */
  async #watch(operation: EntityOperation, timeoutMs: number, subscription: Subscription): Promise<StoredSnapshots> {
    while (!subscription.closed) {
      try {
        return await this.#calls.request(this.id, operation, timeoutMs, subscription);
      } catch (error) {
        // A new watcher is refused beyond the limits, but one that was accepted stays.
        const isOverloaded = isSynodError(error, 'ENTITY_BUSY') && operation.type === 'poll';
        if (!isOverloaded && !(isSynodError(error) && OUTAGES.includes(error.code))) throw error;
      }
      await new Promise<void>((resolve) => this.#settings.clock.setTimer(resolve, WATCH_RETRY_MS));
    }
    return [];
  }

  #pack(what: 'event' | 'input', value: unknown, options?: WriteOptions): Uint8Array {
    const { name, schemas } = this.#settings;
    const bytes = packArgument(name, what, value);
    if (!schemas || (options as { [SERVED]?: ServedWrite } | undefined)?.[SERVED]?.isParsed) return bytes;
    const label = this.#label;
    const output =
      what === 'event' ? schemas.parseEvent(label, value as EventObject) : schemas.parseInput(label, value);
    return output === value ? bytes : packArgument(name, what, output);
  }

  /** Only `read` and `delete` may resolve without a snapshot. */
  #request(type: Method, options: WriteOptions | undefined, argument?: unknown) {
    try {
      if (options !== undefined) this.#checkOptions(type, options);
      const operation = this.#operationOf(type, options, argument);
      if (options !== undefined && operation.type !== 'read') this.#addOptions(operation, options, argument);
      const condition = options?.if && this.#conditionOf(options.if);
      return this.#calls
        .request(this.id, operation, options?.timeoutMs, undefined, condition)
        .then((result) => this.#copyOf(type, result));
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** The predicate runs in the async context of its caller. */
  #conditionOf(predicate: Predicate): Condition {
    return AsyncLocalStorage.bind<Condition>((stored) => {
      const snapshot = new SnapshotCopy(this.#settings, stored);
      if (snapshot[IS_MIGRATED] && this.#settings.knowsVersion) throw entityTooNewError(this.#settings);
      let result: unknown;
      try {
        result = predicate(snapshot);
      } catch (cause) {
        const text = `The entity ${this.#label} is unchanged, because the option "if" has failed: ${describeError(cause)}`;
        throw new SynodError('EVENT_REFUSED', text, { cause });
      }
      return asBoolean('option if', result);
    });
  }

  #operationOf(type: Method, options: WriteOptions | undefined, argument: unknown): OperationOf<Method> {
    if (type === 'send') return { type, event: this.#pack('event', argument, options), ...(options?.if && UNJUDGED) };
    if (type === 'create' || type === 'getOrCreate') return { type, input: this.#pack('input', argument, options) };
    if (type === 'createFrom') return { type, snapshot: packImport(this.#settings, this.#label, argument, options) };
    if (type !== 'resume') return { type };
    const event = options?.event !== undefined && { event: this.#pack('event', options.event) };
    return { type, ...event, discardResults: options?.discardResults === true };
  }

  #copyOf(type: Method, snapshots: StoredSnapshots): SnapshotCopy | undefined {
    const [stored] = snapshots;
    if (stored)
      return new SnapshotCopy(this.#settings, CREATIONS.includes(type) ? { ...stored, outcome: true } : stored);
    if (type === 'read' || type === 'delete') return undefined;
    // A write has no snapshot if it was a duplicate, and the entity has been deleted since.
    throw entityNotFoundError(this.#label, type === 'resume');
  }

  #checkOptions(type: Method, options: WriteOptions): void {
    const method = type === 'read' ? 'getSnapshot' : type;
    if (method === 'resume') checkOptions(method, options as ResumeOptions, 'key by timeoutMs discardResults event');
    else if (method === 'send') checkOptions(method, options as SendOptions, 'key by if timeoutMs');
    else if (method === 'createFrom')
      checkOptions(method, options as CreateFromOptions, 'key by timeoutMs enteredAt plainVersion');
    else checkOptions(method, options as EntityWriteOptions, 'key by timeoutMs');
    if (options.if !== undefined && typeof options.if !== 'function')
      throw entityInvalidError('option if', 'use a function');
    if (options.timeoutMs !== undefined) checkNumericOption('timeoutMs', options.timeoutMs);
  }

  #addOptions(operation: OperationOf<Exclude<Method, 'read'>>, options: WriteOptions, argument: unknown): void {
    const { key, by } = options;
    const served: ServedWrite | undefined = Object(options)[SERVED];
    if (key !== undefined) {
      checkKey(key);
      // The keys of messages between entities begin with "m".
      operation.key = `k${key}`;
      // The output of a schema may differ each time, as with a default that is the current time.
      const given = operation.type === 'resume' ? options.event : argument;
      const output = operation.event ?? operation.input;
      const what = operation.event ? 'event' : 'input';
      const packed = output && this.#settings.schemas ? packArgument(this.#settings.name, what, given) : output;
      const fingerprint = served
        ? served.fingerprint
        : requestFingerprintOf(operation.type, packed ? unpackArgument(packed) : argument, this.#settings.version);
      if (fingerprint) operation.fingerprint = fingerprint;
    }
    if (served?.revision !== undefined && operation.type === 'send') operation.ifRevision = served.revision;
    if (served?.isOwnKey && operation.type === 'send') operation.isOwnKey = true;
    if (served?.alias !== undefined) operation.alias = `k${served.alias}`;
    if (by !== undefined) operation.by = packCaller(this.#settings.name, by);
  }
}
