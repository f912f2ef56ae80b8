import type { TaggedItem, ViewedItem } from '../wire.ts';
import type { LiveEntities, LiveEntity } from './types.ts';

/**
 * Keeps the rows of a list in place. A row that leaves the server's list is followed as an entity, so the server still
 * decides whether the user may see it.
 */
export class KeptRows {
  readonly #client: LiveEntities;
  readonly #onChange: () => void;
  #rows: readonly TaggedItem[] = [];
  readonly #departed = new Map<string, { readonly entity: LiveEntity; unsubscribe(): void }>();

  constructor(client: LiveEntities, onChange: () => void) {
    this.#client = client;
    this.#onChange = onChange;
  }

  get isBehind(): boolean {
    return [...this.#departed.values()].some(({ entity }) => entity.getState().connection === 'reconnecting');
  }

  get rows(): ViewedItem[] {
    return this.#rows.flatMap((row) => {
      const state = this.#departed.get(row.id)?.entity.getState();
      if (!state) return row;
      const { revision, snapshot: view, can } = state;
      return revision === undefined ? [] : ({ id: row.id, revision, view, can } as ViewedItem);
    });
  }

  /** Replaces the rows. */
  renew(rows: readonly TaggedItem[]): void {
    this.#rows = rows;
    for (const { unsubscribe } of this.#departed.values()) unsubscribe();
    this.#departed.clear();
  }

  /** Takes the server's list. An entity has the main view, so it cannot stand for an item that `hasRows`. */
  update(items: readonly TaggedItem[], hasRows: boolean): void {
    const listed = new Map(items.map((item) => [item.id, item]));
    this.#rows = this.#rows.flatMap((row) => listed.get(row.id) ?? (hasRows ? [] : row));
    for (const row of this.#rows) {
      if (listed.has(row.id) || this.#departed.has(row.id)) continue;
      const entity = this.#client.get(row.id, { initial: row });
      // `subscribe` calls its listener at once, while the rows are incomplete.
      const unsubscribe = entity.subscribe(() => this.#departed.has(row.id) && this.#onChange());
      this.#departed.set(row.id, { entity, unsubscribe });
    }
  }
}
