import { isSynodError } from '@synod/protocol';
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { Observable } from 'rxjs';
import * as v from 'valibot';
import type { KvChange, KvFilter } from '../changes.ts';
import { checkKey } from '../limits.ts';
import { isPosition, type KvPosition } from '../position.ts';
import { countSchema } from '../schemas.ts';
import type { Endpoints } from './endpoints.ts';
import { endpointUnreachableError, errorOfProblem, responseInvalidError, tryParseJson } from './errors.ts';
import type { EndpointAttempt } from './operation.ts';

export interface WatchEndpointsOptions {
  readonly filter: KvFilter;
  readonly after: KvPosition | undefined;
  /** Milliseconds without a connection until the watch fails. */
  readonly timeoutMs: number;
  /** Replaces `timeoutMs` after the first successful connection. */
  readonly reconnectMs: number;
  /** Milliseconds of silence until it reconnects. Default: three of the node's heartbeats. */
  readonly idleTimeoutMs: number | undefined;
}

/**
 * The heartbeat of nodes that do not announce one, and the shortest silence that ends a connection by default.
 * In milliseconds.
 */
const HEARTBEAT_MS = 15_000;
const MIN_IDLE_MS = 5_000;

/** The largest event in UTF-16 units: a value of 1 MiB whose every unit JSON must escape. */
const MAX_EVENT = 8_388_608;

const changeSchema = v.object({
  key: v.string(),
  revision: countSchema,
  value: v.nullable(v.string()),
  position: v.exactOptional(v.string()),
});

const progressSchema = v.object({ keyRevision: countSchema });

/** Watches for changes. When an endpoint fails, the watch resumes on the next one from the same position. */
export const watchEndpoints = (endpoints: Endpoints, options: WatchEndpointsOptions): Observable<KvChange> =>
  new Observable((subscriber) => {
    if ('key' in options.filter) checkKey(options.filter.key);
    const reader = new ChangeReader(endpoints, options, (change) => subscriber.next(change));
    return endpoints.run({
      reconnectMs: options.reconnectMs,
      timeoutMs: options.timeoutMs,
      attempt: (attempt) => reader.follow(attempt),
      gaveUp: (error) => subscriber.error(error),
    });
  });

/** Reads the event streams of one watch, and keeps its position between them. */
class ChangeReader {
  readonly #endpoints: Endpoints;
  readonly #options: WatchEndpointsOptions;
  readonly #next: (change: KvChange) => void;
  #position: string | undefined;
  /**
   * The position of the last change, or else of the watch's start. No matching change lies between it and
   * `#position`.
   */
  #lastChange: string | undefined;

  constructor(endpoints: Endpoints, options: WatchEndpointsOptions, next: (change: KvChange) => void) {
    this.#endpoints = endpoints;
    this.#options = options;
    this.#next = next;
    this.#position = this.#lastChange = options.after?.toString();
  }

  /** Follows one endpoint, and throws why the stream has ended. */
  follow(attempt: EndpointAttempt): Promise<never> {
    const start = this.#position;
    return this.#read(attempt, start).catch((error: unknown) => {
      // An overloaded node may keep the watch up to date although it is not ready.
      // That counts as an ordinary lost connection.
      if (isSynodError(error, 'KV_NOT_READY') && !error.details.stalled && this.#position !== start)
        throw endpointUnreachableError(attempt.endpoint, error);
      // Retry from the key's last change. Even without history, after a full restart or a restore, a node can verify
      // that the key still has that revision.
      const isOlder = 'key' in this.#options.filter && this.#lastChange && this.#lastChange !== this.#position;
      if (!isOlder || !isSynodError(error, 'KV_COMPACTED')) throw error;
      return this.#read(attempt, this.#lastChange);
    });
  }

  async #read({ endpoint, signal, heard }: EndpointAttempt, after: string | undefined): Promise<never> {
    let idleMs = this.#options.idleTimeoutMs;
    const onHeaders = (headers: Headers) => {
      idleMs ??= Math.max(MIN_IDLE_MS, 3 * (Number(headers.get('synod-heartbeat-ms')) || HEARTBEAT_MS));
    };
    const headers = { accept: 'text/event-stream', ...(after !== undefined && { 'last-event-id': after }) };
    const call = { method: 'GET', path: pathOf(this.#options.filter), headers, isStreamed: true, onHeaders } as const;
    const reader = ((await this.#endpoints.request(endpoint, call, signal)) as ReadableStream<Uint8Array>).getReader();
    // An app's own `fetch` may not pass the signal on to the body.
    const cancel = () => void reader.cancel().catch(() => {});
    signal.addEventListener('abort', cancel);
    const decoder = new TextDecoder();
    let isOpen = false;
    const parser = createParser({
      maxBufferSize: MAX_EVENT,
      onEvent: (event) => {
        // Only an event proves that this is a node. A page that a proxy serves in its place has none.
        if (!isOpen) heard(idleMs as number);
        isOpen = true;
        this.#take(endpoint, event);
      },
      onError(error) {
        if (error.type === 'max-buffer-size-exceeded') throw responseInvalidError(endpoint, error);
      },
    });
    try {
      while (!signal.aborted) {
        const { done, value } = await reader.read();
        if (done || signal.aborted) break;
        parser.feed(decoder.decode(value, { stream: true }));
        if (isOpen) heard(idleMs as number);
      }
      throw endpointUnreachableError(endpoint);
    } finally {
      cancel();
    }
  }

  /** The id of each event, `ready` included, is the position after it. */
  #take(endpoint: string, { event = 'message', id = '', data }: EventSourceMessage): void {
    if (event === 'problem') throw errorOfProblem(endpoint, tryParseJson(data));
    if (!isPosition(id)) throw responseInvalidError(endpoint, undefined);
    this.#position = id;
    if (event !== 'message') {
      const progress = v.safeParse(progressSchema, tryParseJson(data));
      if (progress.success) this.#lastChange = String(progress.output.keyRevision);
      return;
    }
    const change = v.safeParse(changeSchema, tryParseJson(data));
    if (!change.success) throw responseInvalidError(endpoint, change.issues);
    this.#lastChange = id;
    this.#next(change.output);
  }
}

const pathOf = (filter: KvFilter): string =>
  'key' in filter
    ? `/v1/watch/${encodeURIComponent(filter.key)}`
    : `/v1/watch?prefix=${encodeURIComponent(filter.prefix)}`;
