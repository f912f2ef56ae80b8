import { inspect } from 'node:util';
import type { EntitySnapshot } from '../../api/snapshot-types.ts';
import { isUnmigrated } from '../../client/snapshot-copy.ts';
import { entityLabel, entityTooNewError } from '../../shared/errors.ts';
import { fingerprint } from '../../values/ids.ts';
import { type EntityProblem, type ListFacts, MAX_PAGE_ITEMS, type TaggedItem } from '../wire.ts';
import type { Listing, ListQuery, ListStore } from './list-store.ts';
import { appError, type EntityService } from './service.ts';
import type { ListOptions } from './types.ts';

/** The most entities without a view that one read skips. */
const MAX_HIDDEN = 1_000;

/** The store's own count would include hidden entities. So each counted one passes through `view`, up to this many. */
const MAX_COUNT = 1_000;

/** The most hidden entities whose snapshots a reader keeps, so that it can review them without a load. */
const MAX_KEPT_HIDDEN = 100;

const TAG_LENGTH = 16;

/** A text also shows the change of a caller that is the same object each time. */
const textOf = (caller: unknown) => inspect(caller, { depth: 8, maxArrayLength: null, maxStringLength: null });

export interface ListResult extends ListFacts {
  readonly items: readonly TaggedItem[];
  readonly hasMore: boolean;
}

interface Read {
  readonly store: ListStore;
  /** Loads the entities that are only counted. Default: `store`. */
  readonly countStore?: ListStore;
  readonly query: ListQuery;
  readonly caller: unknown;
  readonly limit: number;
}

/** An entity's visibility to the caller. An entity that is only counted has neither a snapshot nor an item. */
interface Verdict {
  readonly isVisible: boolean;
  readonly snapshot?: EntitySnapshot;
  readonly item?: TaggedItem;
  readonly error?: EntityProblem;
}

/**
 * Reads the items of a list that one caller may see. A later read repeats only the work that it was told to forget.
 * No method may be called during a read, except `has`.
 */
export class ListReader {
  readonly #service: EntityService;
  readonly #options: Pick<ListOptions, 'view' | 'count'>;
  readonly #verdicts = new Map<string, Verdict>();
  readonly #loading = new Set<string>();
  #listing: Listing | undefined;
  #queryKey: string | undefined;
  #caller: unknown;
  #callerText: string | undefined;

  constructor(service: EntityService, options: Pick<ListOptions, 'view' | 'count'>) {
    this.#service = service;
    this.#options = options;
  }

  /** Whether the reader knows an entity, or is loading it. */
  has(id: string): boolean {
    return this.#verdicts.has(id) || this.#loading.has(id);
  }

  /** The store's cursor of an entity in the last read. */
  cursorOf(id: string): string | undefined {
    return this.#listing?.entities.find((entity) => entity.id === id)?.cursor;
  }

  /** Forgets the order of the list, and the given entities or else all. */
  forget(ids: Iterable<string> = this.#verdicts.keys()): void {
    this.#listing = undefined;
    for (const id of ids) this.#verdicts.delete(id);
  }

  /** Runs the views on the kept snapshots again. The other entities are loaded only if rights seem to have changed. */
  review(caller: unknown): void {
    let hasOtherRights = textOf(caller) !== this.#callerText;
    this.#callerText = textOf(caller);
    this.#caller = caller;
    for (const [id, { snapshot, isVisible }] of this.#verdicts) {
      if (!snapshot) continue;
      const verdict = this.#show(id, snapshot);
      hasOtherRights ||= verdict.isVisible !== isVisible;
      this.#verdicts.set(id, verdict);
    }
    if (!hasOtherRights) return;
    for (const [id, { snapshot }] of this.#verdicts) if (!snapshot) this.#verdicts.delete(id);
  }

  async read(read: Read): Promise<ListResult> {
    const { query, caller, limit } = read;
    if (query.key !== this.#queryKey) this.#listing = undefined;
    this.#queryKey = query.key;
    if (textOf(caller) !== this.#callerText) this.review(caller);
    this.#caller = caller;
    const { verdicts, isCutOff } = await this.#scan(read);
    const visible = verdicts.filter(({ isVisible }) => isVisible);
    let error = verdicts.find((verdict) => verdict.error)?.error;
    if (isCutOff) {
      const failure = appError(query.label, `"view" hides over ${MAX_HIDDEN} of its entities; narrow its query.`);
      if (visible.length <= limit) throw failure;
      error = this.#service.report(failure);
    }
    const count = visible.length > MAX_COUNT ? { countExceeds: MAX_COUNT } : { count: visible.length };
    return {
      items: visible.slice(0, limit).map(({ item }) => item as TaggedItem),
      hasMore: visible.length > limit,
      ...(this.#options.count && !error && count),
      ...(error && { error }),
    };
  }

  /** Judges the entities in their order, until enough of them are visible or too many are hidden. */
  async #scan(read: Read): Promise<{ verdicts: Verdict[]; isCutOff: boolean }> {
    const { store, query, limit } = read;
    // One further item shows whether there are more.
    const wanted = 1 + Math.max(limit, this.#options.count ? MAX_COUNT : 0);
    this.#listing ??= await store.list(query, wanted);
    let verdicts: Verdict[] = [];
    let visible = 0;
    while (visible < wanted && verdicts.length - visible <= MAX_HIDDEN) {
      const { entities, isWhole }: Listing = this.#listing;
      if (verdicts.length === entities.length) {
        if (isWhole) break;
        // The longer listing may begin with other entities.
        this.#listing = await store.list(query, Math.min(4 * entities.length, wanted + MAX_HIDDEN));
        verdicts = [];
        visible = 0;
        continue;
      }
      const isShown = visible <= limit;
      const missing = (isShown ? limit + 1 : wanted) - visible;
      const size = Math.min(Math.max(missing, verdicts.length - visible), MAX_PAGE_ITEMS);
      const batch = entities.slice(verdicts.length, verdicts.length + size);
      const judged = await this.#judgeAll(batch, isShown, read);
      verdicts.push(...judged);
      visible += judged.filter(({ isVisible }) => isVisible).length;
    }
    const { entities, isWhole } = this.#listing;
    this.#keepOnly(new Set(entities.slice(0, verdicts.length).map(({ id }) => id)));
    return { verdicts, isCutOff: visible < wanted && !(isWhole && verdicts.length === entities.length) };
  }

  #keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#verdicts.keys()) if (!ids.has(id)) this.#verdicts.delete(id);
    const hidden = [...this.#verdicts].filter(([, { isVisible, snapshot }]) => !isVisible && snapshot);
    for (const [id, { snapshot: _, ...verdict }] of hidden.slice(MAX_KEPT_HIDDEN)) this.#verdicts.set(id, verdict);
  }

  async #judgeAll(batch: Listing['entities'], isShown: boolean, read: Read): Promise<Verdict[]> {
    const unknown = batch.filter(({ id }) => {
      const verdict = this.#verdicts.get(id);
      return !verdict || (isShown && verdict.isVisible && !verdict.item);
    });
    for (const { id } of unknown) this.#loading.add(id);
    const judged = await Promise.all(
      unknown.map(async ({ id }) => [id, await this.#judge(id, isShown, read)] as const),
    );
    this.#loading.clear();
    for (const [id, verdict] of judged) {
      if (verdict) this.#verdicts.set(id, verdict);
      else this.#verdicts.delete(id);
    }
    return batch.map(({ id }) => {
      const verdict = this.#verdicts.get(id) ?? { isVisible: false };
      // The entity has moved out of the shown items.
      if (!isShown && verdict.item) this.#verdicts.set(id, { isVisible: true });
      return verdict;
    });
  }

  /** Returns undefined for an entity that has left the list since the listing. */
  async #judge(id: string, isShown: boolean, read: Read): Promise<Verdict | undefined> {
    const { store, countStore = store, query, caller } = read;
    const stored = await (isShown ? store : countStore).load(id);
    if (stored?.snapshot.isTooNew) throw entityTooNewError(this.#service.instance);
    if (!stored || !query.stillMatches(stored.row)) return undefined;
    if (isUnmigrated(stored.snapshot)) {
      const label = entityLabel(this.#service.instance.name, id);
      throw appError(
        query.label,
        `Its entity ${label} does not fit the machine; add or correct a migration, or delete it.`,
      );
    }
    if (isShown) return this.#show(id, stored.snapshot);
    try {
      return { isVisible: this.#service.viewOf(id, stored.snapshot, caller, this.#options.view) !== undefined };
    } catch (cause) {
      return this.#failed(cause);
    }
  }

  #show(id: string, snapshot: EntitySnapshot): Verdict {
    try {
      const shown = this.#service.show(id, snapshot, this.#caller, this.#options.view);
      if (!shown) return { isVisible: false, snapshot };
      const tag = fingerprint(JSON.stringify([id, shown.view, shown.can])).slice(0, TAG_LENGTH);
      return { isVisible: true, snapshot, item: { id, ...shown, tag } };
    } catch (cause) {
      return { ...this.#failed(cause), snapshot };
    }
  }

  /** Logs the failure of a view. The caller learns that the list may lack an entity, but not which. */
  #failed(cause: unknown): Verdict {
    return { isVisible: false, error: this.#service.report(cause) };
  }
}
