import type { ChangeRound } from '../../changes/feed.ts';
import type { OwnerContext } from '../../owner/context.ts';
import { type EntityProblem, HEARTBEAT_MS, type ListRequest, type ListUpdate } from '../wire.ts';
import { differenceOf } from './list-difference.ts';
import type { ListFeed, ListFollower } from './list-feed.ts';
import { type ChosenList, chooseList, queryOf } from './list-query.ts';
import { ListReader, type ListResult } from './list-reader.ts';
import { type ListQuery, ListStore } from './list-store.ts';
import { HttpRefusal } from './problems.ts';
import type { EntityService } from './service.ts';
import type { Incoming } from './types.ts';

/** A list is not live while a change has waited for this many milliseconds, or the feed has been silent as long. */
const LATE_MS = 1_500;

/** The shortest time between two reviews, and the pause after a temporary failure. */
const MIN_REVIEW_MS = 1_000;

/** After this many changes during one read, the list forgets all entities instead. */
const MAX_NOTED_CHANGES = 10_000;

const NO_ROOM = new HttpRefusal(429, 'ENTITY_BUSY', 'The server has no room for more items; close some pages.');

/** The subscriptions of one caller. */
export interface Allowance {
  readonly identity: string;
  /** How many more the caller may have. */
  room(): number;
  add(change: number): void;
}

interface ListStream {
  /** Called when `takeMessage` may have a result. */
  wake(): void;
  end(error?: unknown): void;
}

/** Keeps one list of one stream current. It reads only after a change that may concern the list. */
export class ListWatch implements ListFollower {
  readonly identity: string;
  readonly #service: EntityService;
  readonly #instance: OwnerContext;
  readonly #feed: ListFeed;
  readonly #request: ListRequest;
  readonly #allowance: Allowance;
  /** Undefined before the start and after the end. */
  #stream: ListStream | undefined;
  #list: ChosenList | undefined;
  #reader: ListReader | undefined;
  /** Undefined before the first read, and after a failure. */
  #query: ListQuery | undefined;
  #outcome: { readonly result: ListResult } | { readonly error: EntityProblem } | undefined;
  /** The entities that have changed since the last read began, and the time of the first of these changes. */
  #changes: { readonly since: number; ids: Set<string> | 'all' } | undefined;
  /** During a read, the time from which the last result may be outdated. */
  #readingSince: number | undefined;
  #reviewAt = 0;
  /** Lets quick writes of the caller cause only one read between two reports of the feed. */
  #hasReadEarly = false;
  /** The subscriptions that the items take, besides the one of the list itself. */
  #held = 0;
  #known: NonNullable<ListRequest['known']>;
  #state = '';
  #sentState = '';
  #isLate = false;
  #wake = () => {};

  constructor(service: EntityService, feed: ListFeed, request: ListRequest, allowance: Allowance) {
    this.identity = allowance.identity;
    this.#service = service;
    this.#instance = service.instance;
    this.#feed = feed;
    this.#request = request;
    this.#allowance = allowance;
    this.#known = request.known ?? [];
  }

  start(incoming: Incoming, stream: ListStream): void {
    this.#stream = stream;
    this.#feed.add(this);
    this.#run(incoming).catch((error: unknown) => stream.end(error));
  }

  stop(): void {
    this.#hold(0);
    this.#stream = undefined;
    this.#feed.delete(this);
    this.#wake();
  }

  /** A change that the caller cannot see gives no message, because its time would tell of a hidden entity. */
  get hasMessage(): boolean {
    return this.#state !== this.#sentState;
  }

  get hasFailed(): boolean {
    return !!this.#outcome && 'error' in this.#outcome;
  }

  /** The difference from the last message. A slow reader skips the states in between. */
  takeMessage(): { readonly list: ListUpdate } | { readonly error: EntityProblem } | undefined {
    if (!this.hasMessage || !this.#outcome) return undefined;
    this.#sentState = this.#state;
    const known = this.#known;
    // A reader may drop its items after an error.
    this.#known = [];
    if ('error' in this.#outcome) return this.#outcome;
    const { result } = this.#outcome;
    this.#known = result.items.map(({ tag, revision }) => [tag, revision]);
    return {
      list: {
        ...result,
        items: differenceOf(known, result.items),
        ...(this.#list?.options.view && { hasRows: true }),
        ...(this.#isLate && { isLate: true }),
      },
    };
  }

  noteChanges({ changes, isComplete }: ChangeRound): void {
    this.#hasReadEarly = false;
    const query = this.#query;
    if (!query) return;
    if (!isComplete) this.#noteChange(undefined);
    for (const { id, before, after } of changes) {
      // The query may be unable to judge the row of a later version.
      const isNewer = (after?.details?.version ?? 0) > this.#instance.version;
      // The reader may know the entity from an earlier query.
      if (isNewer || query.mayMatch(before) || query.mayMatch(after) || this.#reader?.has(id)) this.#noteChange(id);
    }
    if (this.#changes) this.#wake();
  }

  noteOwnWrite(id: string): void {
    this.#reviewAt = 0;
    if (this.#hasReadEarly) return;
    this.#hasReadEarly = true;
    this.#noteChange(id);
    this.#wake();
  }

  tick(): void {
    // After a hot reload, the client reconnects to the new code.
    if (this.#instance !== this.#service.instance) return this.#stream?.end();
    if (this.#isLate !== this.#isBehind) this.#publish();
    if (this.#now >= this.#reviewAt) this.#wake();
  }

  get #now(): number {
    return this.#instance.clock.now();
  }

  get #isBehind(): boolean {
    const since = this.#readingSince ?? this.#changes?.since ?? Infinity;
    return this.#now - Math.min(since, this.#feed.reportedAt) > LATE_MS;
  }

  /** Without an id, any entity may have changed. */
  #noteChange(id: string | undefined): void {
    this.#changes ??= { since: this.#now, ids: new Set() };
    const { ids } = this.#changes;
    if (id === undefined || ids === 'all' || ids.size >= MAX_NOTED_CHANGES) this.#changes.ids = 'all';
    else ids.add(id);
  }

  /** One loop does all reads, so that the app's functions run in the async context of their own request. */
  async #run(incoming: Incoming): Promise<void> {
    while (this.#stream) {
      const caller = await this.#service.authenticateInTime(incoming);
      if (!this.#stream) return;
      await this.#read(caller).catch((error: unknown) => this.#fail(error));
      this.#readingSince = undefined;
      this.#publish();
      if (this.#stream && !this.#changes)
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
    }
  }

  async #read(caller: unknown): Promise<void> {
    const { name, params, limit, refreshMs = HEARTBEAT_MS } = this.#request;
    const isReview = this.#now >= this.#reviewAt;
    if (isReview) this.#reviewAt = this.#now + Math.min(Math.max(refreshMs, MIN_REVIEW_MS), HEARTBEAT_MS);
    this.#list ??= await chooseList(this.#service, name, params);
    this.#reader ??= new ListReader(this.#service, this.#list.options);
    const query = await queryOf(this.#service, this.#list, caller);
    // The first items come from no earlier read, so they show all writes that were answered before its request.
    const store = this.#query ? this.#feed.store : new ListStore(this.#service);
    const changes = this.#changes;
    this.#query = query;
    this.#changes = undefined;
    this.#readingSince = changes?.since ?? this.#now;
    if (changes) this.#reader.forget(changes.ids === 'all' ? undefined : changes.ids);
    if (isReview) this.#reader.review(caller);
    const result = await this.#reader.read({
      store,
      countStore: this.#feed.store,
      query,
      caller,
      limit: Math.min(limit, this.#room),
    });
    // Other lists may have taken the room during the read.
    const items = result.items.slice(0, this.#room);
    const hasMore = result.hasMore || items.length < result.items.length;
    this.#hold(items.length);
    const lacksRoom = hasMore && items.length < limit;
    this.#outcome = {
      result: { ...result, items, hasMore, ...(lacksRoom && { error: this.#service.report(NO_ROOM) }) },
    };
  }

  #fail(cause: unknown): void {
    const error = this.#service.report(cause);
    this.#outcome = { error };
    this.#query = undefined;
    this.#reader = undefined;
    this.#changes = undefined;
    this.#hold(0);
    if (error.status > 500) this.#reviewAt = this.#now + MIN_REVIEW_MS;
  }

  /** The most items that the list may have. */
  get #room(): number {
    return 1 + this.#held + this.#allowance.room();
  }

  #hold(items: number): void {
    if (!this.#stream) return;
    const held = Math.max(0, items - 1);
    this.#allowance.add(held - this.#held);
    this.#held = held;
  }

  #publish(): void {
    this.#isLate = this.#isBehind;
    if (!this.#outcome) return;
    if ('error' in this.#outcome) this.#state = JSON.stringify(this.#outcome);
    else {
      const { items, ...facts } = this.#outcome.result;
      this.#state = JSON.stringify([items.map(({ tag, revision }) => tag + revision), facts, this.#isLate]);
    }
    if (this.hasMessage) this.#stream?.wake();
  }
}
