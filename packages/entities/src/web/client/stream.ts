import { createParser } from 'eventsource-parser';
import { HEARTBEAT_MS, MAX_STREAM_IDS, type StreamMessage, type ViewedEntity } from '../wire.ts';
import { idError, problemError, responseError, unreachableError } from './errors.ts';
import { backOffMs, type Endpoint, jsonOf, request, withTimeout } from './http.ts';
import type { EntityClientError } from './types.ts';

const SILENCE_MS = 2 * HEARTBEAT_MS + 5_000;

/** The receiver of one entity's messages, for one request. */
export interface Watcher {
  next(viewed: ViewedEntity): void;
  /** The server refuses this entity. */
  refused(error: EntityClientError): void;
  /** The whole stream has ended. */
  ended(error?: EntityClientError): void;
}

const browser = globalThis as Partial<EventTarget> & { document?: { hidden: boolean } };

/** Keeps one stream open for all watched entities. */
export class Stream {
  readonly #endpoint: Endpoint;
  readonly #watchers: () => [id: string, Watcher][];
  #current = new AbortController();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #failures = 0;

  constructor(endpoint: Endpoint, watchers: () => [id: string, Watcher][]) {
    this.#endpoint = endpoint;
    this.#watchers = watchers;
  }

  /** Discards the messages that are on their way, and reads all watched entities again. */
  readonly reopen = (): void => {
    this.#current.abort();
    this.#failures = 0;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#open());
  };

  #open(): void {
    this.#current.abort();
    this.#current = new AbortController();
    this.#timer = undefined;
    const watchers = this.#watchers().filter(([id, watcher]) => {
      const error = idError(id);
      if (error) watcher.refused(error);
      return !error;
    });
    for (const type of ['online', 'visibilitychange'])
      browser[watchers.length > 0 ? 'addEventListener' : 'removeEventListener']?.(type, this.reopen);
    // All tabs share six connections to an HTTP/1.1 host, so hidden tabs give theirs up.
    if (browser.document?.hidden) for (const [, watcher] of watchers) watcher.ended();
    else while (watchers.length > 0) void this.#follow(new Map(watchers.splice(0, MAX_STREAM_IDS)));
  }

  async #follow(watchers: Map<string, Watcher>): Promise<void> {
    const [{ signal }, openedAt] = [this.#current, Date.now()];
    const error = await read(this.#endpoint, [...watchers.keys()], signal, (id, message) => {
      if ('error' in message) watchers.get(id)?.refused(problemError(message.error));
      else watchers.get(id)?.next(message);
    });
    if (signal.aborted) return;
    if (Date.now() - openedAt > HEARTBEAT_MS) {
      // The server ends healthy streams from time to time, to get new credentials.
      if (!error) return this.reopen();
      this.#failures = 0;
    }
    this.#timer ??= setTimeout(() => this.#open(), backOffMs(this.#failures++));
    for (const watcher of watchers.values()) watcher.ended(error);
  }
}

/** Reads one stream to its end, and returns the error that has ended it. */
function read(
  endpoint: Endpoint,
  ids: string[],
  closed: AbortSignal,
  receive: (id: string, message: StreamMessage) => void,
) {
  return withTimeout(SILENCE_MS, closed, async (signal, extend) => {
    const [accept, body] = ['text/event-stream', JSON.stringify({ ids })];
    const response = await request(endpoint, { method: 'POST', headers: { accept }, body }, signal);
    if (!response.body || !response.headers.get('content-type')?.startsWith(accept))
      return responseError(response.status, await jsonOf(response));
    let error: EntityClientError | undefined;
    const parser = createParser({
      onEvent({ data }) {
        if (signal.aborted) return;
        const message: StreamMessage = JSON.parse(data);
        if (message.id !== undefined) receive(message.id, message);
        else if ('error' in message) error = problemError(message.error);
      },
    });
    const [reader, decoder] = [response.body.getReader(), new TextDecoder()];
    while (!error) {
      const { done, value } = await reader.read();
      if (done || signal.aborted) break;
      extend();
      parser.feed(decoder.decode(value, { stream: true }));
    }
    return error;
  }).catch(unreachableError);
}
