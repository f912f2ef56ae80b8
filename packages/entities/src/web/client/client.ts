import { isPlainObject } from '@synod/statechart/internal';
import type { ServedApi, ViewedEntity } from '../wire.ts';
import { callListeners, createEntry, type Entry, firstState } from './entry.ts';
import { checkOptions } from './errors.ts';
import type { Endpoint } from './http.ts';
import { senderOf } from './sender.ts';
import { createStream, type Watcher } from './stream.ts';
import type { EntityClientOptions, LiveEntities, LiveEntity, LiveEntityOptions, LiveWriteOptions } from './types.ts';
import { prepareWrite } from './write.ts';

export const CLIENT_OPTIONS = 'headers fetch timeoutMs liveWhenHidden';

/** The most unused entities whose last revision the client remembers. */
const MAX_IDLE = 1_000;

/** Each is called after a write of any client, which may change the lists of any kind. */
export const writeListeners = new Set<() => void>();

/** A list on a client's stream. The client imports no code of lists, so a page without them loads none. */
export interface FollowedList {
  /** Returns the receiver for a stream that opens now. */
  watch(): Watcher;
  /** `answer` returns the entity's view once `written` has resolved. */
  noteWrite(id: string, written: Promise<unknown>, answer: () => ViewedEntity | undefined): void;
  reset(): void;
}

export interface Client extends LiveEntities {
  readonly endpoint: Endpoint;
  /** Adds a list to the stream under an id, or removes it. */
  setList(id: string, list: FollowedList | undefined): void;
  reread(id: string): void;
  /** Replaces the stream, so that its answer names the current user. */
  checkUser(): void;
}

/** Creates a client for the handler of `serveEntities` at `url`. It is connected only while it has subscribers. */
export function createEntityClient<TApi extends ServedApi = ServedApi>(
  url: string,
  options: EntityClientOptions = {},
): LiveEntities<TApi['~types']> {
  checkOptions('createEntityClient', options, CLIENT_OPTIONS);
  const { fetch, headers } = options;
  return clientOf({
    url,
    options,
    user: [fetch, isPlainObject(headers) ? JSON.stringify(headers) : headers],
  }) as unknown as LiveEntities<TApi['~types']>;
}

function viewedOf(entry: Entry): ViewedEntity | undefined {
  const { revision, snapshot: view, can } = entry.getState();
  return revision === undefined ? undefined : ({ revision, view, can } as ViewedEntity);
}

/** `onOtherUser` is called when an answer has named another user than before, except after `checkUser`. */
export function clientOf(endpoint: Endpoint, onOtherUser?: () => void): Client {
  const entries = new Map<string, Entry>();
  const lists = new Map<string, FollowedList>();
  const watched = () => [...lists, ...[...entries].filter(([, entry]) => entry.listeners.size)];
  let timer: ReturnType<typeof setTimeout> | undefined;
  let resets = 0;
  /** The user to whom the views belong. */
  let viewer: string | undefined;
  let isChecking = false;
  const stream = createStream(endpoint, () => {
    // The previous stream may have delivered views since their subscribers left.
    releaseIdle();
    return watched().map(([id, entry]) => [id, entry.watch()]);
  });

  function releaseIdle(): void {
    const idle = [...entries].filter(([, entry]) => !entry.listeners.size && !entry.getState().pending);
    for (const [, entry] of idle) entry.release();
    // A pending write keeps its view, but no stream keeps that current.
    for (const [, entry] of entries)
      if (!entry.listeners.size && entry.getState().connection === 'live') entry.watch().ended();
    for (const [id] of idle.slice(0, -MAX_IDLE)) entries.delete(id);
  }

  /** Waits for the other changes of a render, so that they cost at most one request. */
  function reconcileSoon(): void {
    if (timer) return;
    timer = setTimeout(() => {
      timer = undefined;
      releaseIdle();
      stream.setIds(watched().map(([id]) => id));
    });
  }

  function answered(): void {
    reconcileSoon();
    callListeners(writeListeners);
  }

  function setList(id: string, list: FollowedList | undefined): void {
    if (list) lists.set(id, list);
    else lists.delete(id);
    reconcileSoon();
  }

  function get(id: string, options: LiveEntityOptions = {}): LiveEntity {
    checkOptions('get', options, 'initial');
    const { initial } = options;
    const resetsBefore = resets;
    const loading = firstState();
    const rendered = firstState(initial);
    const usableInitial = () => {
      if (!initial || resets !== resetsBefore) return undefined;
      const entry = entries.get(id);
      return !entry || entry.accepts(initial) ? initial : undefined;
    };
    const getState = () => (usableInitial() ? rendered : (entries.get(id)?.getState() ?? loading));
    const use = () => {
      const entry = entries.get(id) ?? createEntry(() => stream.reread(id));
      entries.set(id, entry);
      return entry;
    };
    const seed = (entry: Entry) => {
      const viewed = usableInitial();
      if (viewed) entry.show(viewed);
    };
    const write = (method: 'POST' | 'PUT') => (value?: unknown, options?: LiveWriteOptions) => {
      const entry = use();
      seed(entry);
      const sender = senderOf(endpoint, entry.getState().pending > 0);
      const written = entry.write(prepareWrite(endpoint, sender, method, id, value, options), method === 'PUT');
      written.then(answered, answered);
      for (const list of lists.values()) list.noteWrite(id, written, () => viewedOf(entry));
      return written;
    };
    const subscribe: LiveEntity['subscribe'] = (listener) => {
      const entry = use();
      const notify = () => listener(getState());
      entry.listeners.add(notify);
      // A render on the server has unsubscribed by then, so its view never reaches another request.
      queueMicrotask(() => {
        if (entry.listeners.has(notify)) seed(entry);
      });
      reconcileSoon();
      notify();
      return () => {
        entry.listeners.delete(notify);
        reconcileSoon();
      };
    };
    return { getState, subscribe, send: write('POST'), create: write('PUT') };
  }

  function reset(): void {
    resets++;
    endpoint.session = {};
    viewer = undefined;
    stream.reopen();
    for (const [, entry] of entries) entry.reset();
    for (const list of lists.values()) list.reset();
  }

  // The writes stay, because each is bound to its own user.
  endpoint.onUser = (user, isStream) => {
    const isOther = (viewer ?? user) !== user;
    const wasChecking = isChecking;
    viewer = user;
    isChecking = false;
    if (!isOther) return;
    resets++;
    if (!isStream) stream.reopen();
    for (const [, entry] of entries) entry.forget();
    for (const list of lists.values()) list.reset();
    if (!wasChecking) onOtherUser?.();
  };

  function checkUser(): void {
    isChecking = true;
    stream.reopen();
  }

  return { get, reset, endpoint, setList, reread: stream.reread, checkUser };
}
