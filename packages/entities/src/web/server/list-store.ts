import { isSynodError } from '@synod/protocol';
import type { EntityListQuery, ListedEntity } from '../../api/list-types.ts';
import type { EntitySnapshot } from '../../api/snapshot-types.ts';
import { FOR_PAGE } from '../../catalog/rows.ts';
import { readStoredEntity } from '../../client/client-sender.ts';
import { SnapshotCopy } from '../../client/snapshot-copy.ts';
import type { EntityRow, EntitySummary, RowOrder } from '../../contract/store.ts';
import { appError, type EntityService } from './service.ts';

const TEMPORARY = ['ENTITY_STORE_UNAVAILABLE', 'ENTITY_TOO_NEW', 'SYSTEM_STOPPED'];

/** A checked query of a list. */
export interface ListQuery {
  /** Names the list in the log. */
  readonly label: string;
  readonly query: EntityListQuery;
  readonly order: RowOrder | undefined;
  /** Equal queries have the same key. */
  readonly key: string;
  /** False only if the query certainly does not select the row. */
  mayMatch(row: EntitySummary | undefined): boolean;
  /** Like `mayMatch`, but it computes the fields that the row lacks. */
  stillMatches(row: EntityRow): boolean;
}

/** The first entities of a query, whoever may see them. */
export interface Listing {
  readonly entities: readonly Pick<ListedEntity, 'id' | 'cursor'>[];
  /** Whether the query has no further ones. */
  readonly isWhole: boolean;
}

export interface StoredEntity {
  readonly row: EntityRow;
  readonly snapshot: EntitySnapshot;
}

/** Reads for lists from the store, which wakes no entity. Equal reads share their result until `forget`. */
export class ListStore {
  readonly #service: EntityService;
  readonly #listings = new Map<string, Promise<Listing>>();
  readonly #entities = new Map<string, Promise<StoredEntity | undefined>>();

  constructor(service: EntityService) {
    this.#service = service;
  }

  list(query: ListQuery, size: number): Promise<Listing> {
    const key = `${size} ${query.key}`;
    const listing = this.#listings.get(key) ?? this.#list(query, size);
    this.#listings.set(key, listing);
    return listing;
  }

  load(id: string): Promise<StoredEntity | undefined> {
    const entity = this.#entities.get(id) ?? this.#load(id);
    this.#entities.set(id, entity);
    return entity;
  }

  forget(): void {
    this.#listings.clear();
    this.#entities.clear();
  }

  async #list({ label, query }: ListQuery, size: number): Promise<Listing> {
    // An entity that changes its place between two pages of the store comes twice.
    const found = new Map<string, Listing['entities'][number]>();
    try {
      this.#service.parts.indexList(query);
      const list = this.#service.entities.list(Object.assign({ [FOR_PAGE]: true }, query));
      for await (const { id, cursor } of list) {
        if (!found.has(id)) found.set(id, cursor === undefined ? { id } : { id, cursor });
        if (found.size >= size) break;
      }
      return { entities: [...found.values()], isWhole: found.size < size };
    } catch (error) {
      // Any other failure is a mistake in the app's query.
      const isTemporary = isSynodError(error) && TEMPORARY.includes(error.code);
      throw isTemporary ? error : appError(label, error);
    }
  }

  async #load(id: string): Promise<StoredEntity | undefined> {
    const { instance } = this.#service;
    const { row, snapshot } = await readStoredEntity(instance, instance.table, id);
    if (!row || !snapshot) return undefined;
    return { row, snapshot: new SnapshotCopy(instance, snapshot) as EntitySnapshot };
  }
}
