import type { EntityListQuery, ListedEntity } from '../api/list-types.ts';
import { compareIds, comparePlaces, placeOf, shapeOf } from '../contract/order.ts';
import type { EntitySummary, EntityTable, OrderedQuery, RowFilter, RowOrder } from '../contract/store.ts';
import type { EntitySettings } from '../settings/settings.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { checkEntityId, rowIdOf } from '../values/ids.ts';
import { storableText } from '../values/values.ts';
import { cursorOf, placeOfCursor } from './cursors.ts';
import type { GapQuery } from './gaps.ts';
import { orderedPages } from './ordered-rows.ts';
import { listedEntityOf } from './results.ts';
import { pagesOfRows, type QueriedTable } from './rows.ts';

/** Each index costs memory and slows writes, so lists of further shapes, or by further fields, scan. */
const MAX_SHAPES = 16;
const MAX_FIELDS = 16;

interface ListPlan extends Pick<GapQuery, 'orderField' | 'hasMisplaced'> {
  pagesOf(filter: RowFilter): AsyncGenerator<readonly EntitySummary[], void>;
  /** The order of its rows, and whether a row follows its cursor. */
  compare(a: EntitySummary, b: EntitySummary): number;
  isAhead(row: EntitySummary): boolean;
  itemOf(row: EntitySummary, state: string | undefined): ListedEntity;
}

/** Decides how a list is read, and which lists get an index. */
export class ListPlanner {
  readonly #settings: EntitySettings;
  readonly #rows: QueriedTable;
  readonly #table: BatchedTable;
  readonly #opened: EntityTable;
  /** The shapes of the ordered lists that get an index. */
  readonly #indexed = new Set<string>();
  readonly #indexedFields = new Set<string>();
  #isServing = false;

  constructor(settings: EntitySettings, rows: QueriedTable, table: BatchedTable, opened: EntityTable) {
    this.#settings = settings;
    this.#rows = rows;
    this.#table = table;
    this.#opened = opened;
  }

  /** The index of an order is built when its list is first read. */
  serve({ where }: EntityListQuery): void {
    this.#isServing = true;
    this.#indexFields(Object.keys(where ?? {}));
  }

  byId(after: string | undefined): ListPlan {
    if (after !== undefined) checkEntityId(after);
    return {
      compare: (a, b) => compareIds(a.id, b.id),
      isAhead: ({ id }) => after === undefined || compareIds(id, rowIdOf(after)) > 0,
      pagesOf: (stored) => pagesOfRows(this.#rows, stored, after && rowIdOf(after)),
      itemOf: listedEntityOf,
    };
  }

  /** `prove` checks the spelling of fields. Unless it confirms them, the list is read without an index. */
  async inOrder(
    filters: readonly RowFilter[],
    order: RowOrder,
    cursor: string | undefined,
    prove: (names: readonly string[]) => Promise<boolean>,
  ): Promise<ListPlan> {
    const { name, isHost } = this.#settings;
    const { by } = order;
    // All filters of a list have the same shape.
    const [filter = {}] = filters;
    const after = cursor === undefined ? undefined : placeOfCursor(name, order, cursor);
    // Neither a misspelt field nor a script may leave an index that slows all writes.
    const orderField = typeof by === 'string' ? undefined : by.field;
    const areFieldsKnown = await prove(Object.keys(filter.where ?? {}).concat(orderField ?? []));
    const mayIndex = areFieldsKnown && (isHost || this.#isServing) && this.#admit(filter, order);
    // The look for entities that lack these fields needs their own indexes, and so does a count.
    if (mayIndex) this.#indexFields(Object.keys(filter.where ?? {}));
    let hasMisplaced = false;
    for (const each of filters) hasMisplaced ||= await this.#hasMisplaced({ filter: each, order, mayIndex });
    return {
      hasMisplaced,
      orderField,
      compare: (a, b) => comparePlaces(order, placeOf(a, by), placeOf(b, by)),
      isAhead: (row) => !after || comparePlaces(order, placeOf(row, by), after) > 0,
      pagesOf: (stored) => orderedPages(this.#rows, this.#table, { filter: stored, order, after, mayIndex }),
      itemOf: (row, state) => ({ ...listedEntityOf(row, state), cursor: cursorOf(name, order, placeOf(row, by)) }),
    };
  }

  #indexFields(names: readonly string[]): void {
    for (const name of names.map(storableText)) {
      if (this.#indexedFields.size < MAX_FIELDS) this.#indexedFields.add(name);
      try {
        if (this.#indexedFields.has(name)) this.#opened.index?.(name);
      } catch {
        // A list is right without an index.
      }
    }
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
    return !!lowest && placeOf(lowest, by).value === undefined;
  }
}
