import { type ListRequest, type ListUpdate, PING_MS, type TaggedItem, type ViewedEntity } from '../wire.ts';
import { type Client, type FollowedList, writeListeners } from './client.ts';
import { deniesAccess, problemError } from './errors.ts';
import { KeptRows } from './kept-rows.ts';
import { applyUpdate, ListItems } from './list-items.ts';
import type { Watcher } from './stream.ts';
import type { EntityClientError, LiveListState } from './types.ts';

/** A list is not live if a line of its stream, or the answer to a new request, is this many milliseconds late. */
const LATE_MS = 2_000;

type Content = Omit<ListUpdate, 'items'> & { readonly items: readonly TaggedItem[] };

/** Follows one list over its client's stream, from its creation until `stop`. */
export class ListFollower implements FollowedList {
  /** Stands for the list among the ids of the stream. */
  readonly #id = `list-${Math.random().toString(36).slice(2)}`;
  readonly #client: Client;
  readonly #publishState: (state: LiveListState) => void;
  #request: ListRequest;
  #items: ListItems;
  #content: Content | undefined;
  /** Set if only the page renews the rows. The answer to a request that is made after `#renewal` was set does so. */
  readonly #kept: KeptRows | undefined;
  #renewal: object | undefined;
  #error: EntityClientError | undefined;
  #connection: LiveListState['connection'] = 'connecting';
  /** The limit of the last request that was answered or has failed. */
  #answeredLimit: number;
  readonly #refreshes = new Set<() => void>();
  /** Fires when nothing shows any more that the items are current. */
  #lease: ReturnType<typeof setTimeout> | undefined;
  #isAwaiting = false;
  #isStopped = false;

  constructor(client: Client, request: ListRequest, publishState: (state: LiveListState) => void, keepsRows: boolean) {
    this.#client = client;
    this.#request = request;
    this.#publishState = publishState;
    this.#answeredLimit = request.limit;
    this.#items = new ListItems(client);
    this.#kept = keepsRows ? new KeptRows(client, () => this.#publish()) : undefined;
    if (keepsRows) writeListeners.add(this.#renew);
    client.setList(this.#id, this);
  }

  stop(): void {
    this.reset();
    this.#isStopped = true;
    writeListeners.delete(this.#renew);
    this.#client.setList(this.#id, undefined);
    for (const resolve of this.#refreshes) resolve();
  }

  reset(): void {
    clearTimeout(this.#lease);
    this.#items = new ListItems(this.#client);
    this.#setContent(undefined);
    this.#error = undefined;
    this.#answeredLimit = this.#request.limit;
    this.#publish('connecting');
  }

  setLimit(limit: number): void {
    this.#request = { ...this.#request, limit };
    this.#renew();
    this.#publish();
  }

  refresh(): Promise<void> {
    return new Promise((resolve) => {
      this.#refreshes.add(resolve);
      this.#renew();
    });
  }

  noteWrite(id: string, written: Promise<unknown>, answer: () => ViewedEntity | undefined): void {
    const endWrite = this.#items.beginWrite(id);
    const end: typeof endWrite = (result) => {
      endWrite(result);
      this.#publish();
    };
    written.then(
      () => end({ answer: answer() }),
      (error: EntityClientError) => end({ error }),
    );
    this.#publish();
  }

  watch(): Watcher {
    const request = this.#request;
    const refreshes = [...this.#refreshes];
    const renewal = this.#renewal;
    const dropAnswers = this.#items.markAnswers();
    /** The items to which the next update refers. */
    let known: readonly TaggedItem[] = [];
    /** Whether the request's last message has said that the items are current. */
    let isCurrent = false;
    let lagMs = 0;
    let link: LiveListState['connection'] = 'live';
    const renew = (hasNews: boolean) => {
      const isLive = isCurrent && link === 'live' && lagMs < LATE_MS;
      this.#expireIn(isLive ? PING_MS + LATE_MS - lagMs : undefined);
      const connection = isLive ? 'live' : 'reconnecting';
      if (hasNews || connection !== this.#connection) this.#publish(connection);
    };
    const settle = (content: Content | undefined, error?: EntityClientError) => {
      isCurrent = !!content && !content.isLate;
      if (content) dropAnswers();
      // The items stay during an outage.
      if (content || (error && deniesAccess(error))) this.#setContent(content, renewal);
      this.#error = content?.error ? problemError(content.error) : error;
      this.#answeredLimit = request.limit;
      renew(true);
      for (const resolve of refreshes) if (this.#refreshes.delete(resolve)) resolve();
    };
    return {
      opened: () => {
        isCurrent = false;
        known = this.#content?.items ?? [];
        this.#awaitAnswer();
      },
      setConnection: (connection) => {
        link = connection;
      },
      refused: (error) => settle(undefined, error),
      ended: (error) => settle(undefined, error),
      list: {
        request: () => ({ ...request, known: known.map(({ tag, revision }) => [tag, revision]) }),
        heard: (ms, id) => {
          lagMs = ms;
          // Most lines change nothing but the lease.
          if (isCurrent && id !== this.#id) renew(false);
        },
        update: (update) => {
          known = applyUpdate(known, update);
          settle({ ...update, items: known });
        },
      },
    };
  }

  readonly #renew = (): void => {
    this.#renewal = {};
    this.#client.reread(this.#id);
  };

  /** `renewal` is the one that the content's request has seen. */
  #setContent(content: Content | undefined, renewal?: object): void {
    const isRenewed = renewal !== undefined && renewal === this.#renewal;
    if (isRenewed) this.#renewal = undefined;
    if (isRenewed || !content || !this.#content) this.#kept?.renew(content?.items ?? []);
    else this.#kept?.update(content.items, !!content.hasRows);
    this.#content = content;
  }

  /** A request that replaces an unanswered one gets no new time. */
  #awaitAnswer(): void {
    if (this.#connection === 'live' && !this.#isAwaiting) this.#expireIn(LATE_MS);
    this.#isAwaiting = true;
  }

  #expireIn(ms: number | undefined): void {
    clearTimeout(this.#lease);
    this.#isAwaiting = false;
    if (ms !== undefined && !this.#isStopped) this.#lease = setTimeout(() => this.#publish('reconnecting'), ms);
  }

  #publish(ofList = this.#connection): void {
    if (this.#isStopped) return;
    const content = this.#content;
    this.#connection = ofList;
    const connection = this.#kept?.isBehind ? 'reconnecting' : ofList;
    this.#publishState({
      items: content && this.#items.join(this.#kept?.rows ?? content.items, !!content.hasRows, connection),
      hasMore: content?.hasMore ?? false,
      isLoadingMore: this.#request.limit > this.#answeredLimit,
      count: content?.count,
      countExceeds: content?.countExceeds,
      connection,
      error: this.#error,
    });
  }
}
