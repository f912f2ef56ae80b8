import type { ListUpdate, TaggedItem, ViewedEntity, ViewedItem } from '../wire.ts';
import type { EntityClientError, LiveEntities, LiveListItem } from './types.ts';

/** The page's own writes to one entity. */
interface Writes {
  pending: number;
  error?: EntityClientError | undefined;
  /** The last answer, until the list has reached its revision. */
  answer?: ViewedEntity | undefined;
}

export const hasSameFields = <T extends object>(a: T, b: T): boolean =>
  Object.entries(b).every(([key, value]) => a[key as keyof T] === value);

/** Resolves the references of an update to the items of the previous one. */
export function applyUpdate(previous: readonly TaggedItem[], { items }: ListUpdate): TaggedItem[] {
  return items.flatMap((part) => {
    if ('id' in part) return [part];
    const { from, length, revision } = part;
    const kept = previous.slice(from, from + length);
    return revision === undefined ? kept : kept.map((item) => ({ ...item, revision }));
  });
}

/** Joins the server's items with the page's own writes. An unchanged item keeps its identity. */
export class ListItems {
  readonly #client: LiveEntities;
  readonly #writes = new Map<string, Writes>();
  #items: readonly LiveListItem[] = [];

  constructor(client: LiveEntities) {
    this.#client = client;
  }

  /** Returns the function that takes the write's result. */
  beginWrite(id: string): (result: Omit<Writes, 'pending'>) => void {
    const writes = this.#writes.get(id) ?? { pending: 0 };
    this.#writes.set(id, writes);
    writes.pending++;
    writes.error = undefined;
    return (result) => Object.assign(writes, result, { pending: writes.pending - 1 });
  }

  /** Returns a function that drops the present answers. A later read outdates them, even with a lower revision. */
  markAnswers(): () => void {
    const answers = new Set([...this.#writes.values()].map(({ answer }) => answer));
    return () => {
      for (const writes of this.#writes.values()) if (answers.has(writes.answer)) writes.answer = undefined;
    };
  }

  /** An answer has the entity's main view, so it cannot stand for an item that `hasRows`. */
  join(rows: readonly ViewedItem[], hasRows: boolean, connection: LiveListItem['connection']): readonly LiveListItem[] {
    const before = new Map(this.#items.map((item) => [item.id, item]));
    const items = rows.map((row): LiveListItem => {
      const { id } = row;
      const writes = this.#writes.get(id) ?? { pending: 0 };
      if (writes.answer && (hasRows || writes.answer.revision <= row.revision)) writes.answer = undefined;
      const { revision, view, can } = writes.answer ?? row;
      const old = before.get(id);
      const send = old?.send ?? this.#client.get(id).send;
      const item = {
        id,
        snapshot: view,
        revision,
        can,
        connection,
        pending: writes.pending,
        error: writes.error,
        send,
      };
      return old && hasSameFields(old, item) ? old : item;
    });
    const ids = new Set(rows.map(({ id }) => id));
    for (const [id, { pending }] of this.#writes) if (pending === 0 && !ids.has(id)) this.#writes.delete(id);
    if (items.length !== this.#items.length || !hasSameFields(this.#items, items)) this.#items = items;
    return this.#items;
  }
}
