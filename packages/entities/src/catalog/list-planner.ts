import type { EntityListQuery, ListedEntity } from '../api/list-types.ts';
import { placeOf, shapeOf } from '../contract/order.ts';
import type { EntitySummary, OrderedQuery, RowFilter, RowOrder } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { checkEntityId, rowIdOf } from '../values/ids.ts';
import { cursorOf, placeOfCursor } from './cursors.ts';
import { orderedPages } from './ordered-rows.ts';
import { listedEntityOf } from './results.ts';
import { checkFieldsExist, pagesOfRows, type QueriedTable, SAMPLE_ROWS } from './rows.ts';

/** Each index costs memory and slows writes, so lists of further shapes scan. */
const MAX_SHAPES = 16;

const hasField = ({ details }: EntitySummary, name: string): boolean => Object.hasOwn(details?.fields ?? {}, name);

interface ListPlan {
  readonly hasMisplaced?: boolean;
  /** A filter of the list, with a condition on each further field that decides its result. */
  dependsOn(filter: RowFilter): RowFilter;
  pagesOf(filter: RowFilter): AsyncGenerator<readonly EntitySummary[], void>;
  itemOf(row: EntitySummary, state: string | undefined): ListedEntity;
}

/** Decides how a list is read, and which lists get an index. */
export class ListPlanner {
  readonly #settings: EntitySettings;
  readonly #rows: QueriedTable;
  readonly #table: BatchedTable;
  readonly #indexFields: (names: readonly string[]) => void;
  /** The shapes of the ordered lists that get an index. */
  readonly #indexed = new Set<string>();
  /** The fields that some entity is known to have, and that are thus not misspelt. */
  readonly #proven = new Set<string>();
  #isServing = false;

  constructor(
    settings: EntitySettings,
    rows: QueriedTable,
    table: BatchedTable,
    indexFields: (names: readonly string[]) => void,
  ) {
    this.#settings = settings;
    this.#rows = rows;
    this.#table = table;
    this.#indexFields = indexFields;
  }

  /** The index of an order is built when its list is first read. */
  serve({ where }: EntityListQuery): void {
    this.#isServing = true;
    this.#indexFields(Object.keys(where ?? {}));
  }

  byId(after: string | undefined): ListPlan {
    if (after !== undefined) checkEntityId(after);
    return {
      dependsOn: (filter) => filter,
      pagesOf: (stored) => pagesOfRows(this.#rows, stored, after && rowIdOf(after)),
      itemOf: listedEntityOf,
    };
  }

  /** `tolerate` gets the error of a missing field. If it returns, the list is read without an index. */
  async inOrder(
    filters: readonly RowFilter[],
    order: RowOrder,
    cursor: string | undefined,
    tolerate: (error: unknown) => void,
  ): Promise<ListPlan> {
    const { name, isHost } = this.#settings;
    const { by } = order;
    // All filters of a list have the same shape.
    const [filter = {}] = filters;
    const after = cursor === undefined ? undefined : placeOfCursor(name, order, cursor);
    // Neither a misspelt field nor a script may leave an index that slows all writes.
    const areFieldsKnown = await this.#proveFields(filter, order).catch(tolerate);
    const mayIndex = areFieldsKnown === true && (isHost || this.#isServing) && this.#admit(filter, order);
    // The look for entities that lack these fields needs their own indexes, and so does a count.
    if (mayIndex) this.#indexFields(Object.keys(filter.where ?? {}));
    let hasMisplaced = false;
    for (const each of filters) hasMisplaced ||= await this.#hasMisplaced({ filter: each, order, mayIndex });
    return {
      hasMisplaced,
      dependsOn: (each) => (typeof by === 'string' ? each : { ...each, where: { [by.field]: null, ...each.where } }),
      pagesOf: (stored) => orderedPages(this.#rows, this.#table, { filter: stored, order, after, mayIndex }),
      itemOf: (row, state) => ({ ...listedEntityOf(row, state), cursor: cursorOf(name, order, placeOf(row, by)) }),
    };
  }

  /** Returns false if there is no entity to tell. @throws SynodError `ENTITY_INVALID`, `ENTITY_UNSUPPORTED`. */
  async #proveFields({ where = {} }: RowFilter, { by }: RowOrder): Promise<boolean> {
    const used = typeof by === 'string' ? Object.keys(where) : [...Object.keys(where), by.field];
    if (used.every((field) => this.#proven.has(field))) return true;
    const sample = await this.#rows.list({ limit: SAMPLE_ROWS });
    if (sample.length === 0) return false;
    const unseen = used.filter((field) => !sample.some((row) => hasField(row, field)));
    if (unseen.length > 0) await checkFieldsExist(this.#rows, unseen, 'order or condition');
    for (const field of used) this.#proven.add(field);
    return true;
  }

  /** Whether the list is among those that get an index. */
  #admit(filter: RowFilter, order: RowOrder): boolean {
    const shape = JSON.stringify(shapeOf(filter, order));
    if (this.#indexed.size < MAX_SHAPES) this.#indexed.add(shape);
    if (this.#indexed.has(shape)) return true;
    this.#settings.warn(
      'ENTITY_INVALID',
      `A list of the entities "${this.#settings.name}" by ${JSON.stringify(order.by)} gets no index, because ${MAX_SHAPES} other combinations of order and conditions have one; use fewer.`,
    );
    return false;
  }

  /** Whether the list has an entity without the field of its order. Such an entity is the lowest. */
  async #hasMisplaced({ filter, order: { by }, mayIndex }: Omit<OrderedQuery, 'limit'>): Promise<boolean> {
    if (typeof by === 'string') return false;
    const ascending = { filter, order: { by, isDescending: false }, mayIndex };
    const lowest = (await orderedPages(this.#rows, this.#table, ascending, 1).next()).value?.[0];
    if (!lowest || placeOf(lowest, by).value !== undefined) return false;
    this.#settings.warn(
      'ENTITY_QUERY_INCOMPLETE',
      `A list treats some of the entities "${this.#settings.name}" as the lowest, because they were stored without the field ${JSON.stringify(by.field)}; call migrateAll().`,
    );
    return true;
  }
}
