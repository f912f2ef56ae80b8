import type { StorageTable, System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import type { EntityWrite, SummaryQuery } from '../../contract/store.ts';
import { firstInOrder, nextTurn, readPage, tolerantReader } from './keys.ts';
import { type IndexedRow, RowIndex, tagOf } from './row-index.ts';
import { readRow } from './rows.ts';

/** A build reads this many rows in one turn of the event loop. */
const BUILD_ROWS = 512;

/** The tag of an entity that lacks the field. */
const LACKING = '-';

function tagOfField({ details }: IndexedRow, name: string): string {
  const fields = details?.fields ?? {};
  return Object.hasOwn(fields, name) ? tagOf(fields[name] ?? null) : LACKING;
}

/** The indexes of one table, such as those of fields. The table must report each change before a read can see it. */
export class FieldIndexes {
  /** By name. For a field or an ordered list, that is the JSON of its name or of its shape. */
  readonly #indexes = new Map<string, RowIndex>();

  ensureField(system: System, read: StorageTable['read'], field: string): void {
    this.ensure(system, read, JSON.stringify(field), (row) => [tagOfField(row, field)]);
  }

  /** Starts to build an index unless it exists. After a failure, the next call starts again. */
  ensure(
    system: System,
    read: StorageTable['read'],
    name: string,
    prefixesOf: (row: IndexedRow) => string[],
  ): RowIndex {
    const index = this.#indexes.get(name) ?? new RowIndex(prefixesOf);
    this.#indexes.set(name, index);
    index.built ??= this.#build(system, read, name, index);
    return index;
  }

  async #build(system: System, read: StorageTable['read'], name: string, index: RowIndex): Promise<void> {
    const isInUse = () => this.#indexes.get(name) === index;
    const addPage = (reader: TableReader, from: string) => {
      const rowAt = (key: string) => readRow(reader, key.slice(1));
      const { items, next } = readPage(reader.keys('r', from, BUILD_ROWS), rowAt, ({ data }) => data.length);
      index.update(items);
      return next;
    };
    try {
      for (let next: string | undefined = 'r'; next !== undefined && isInUse(); await nextTurn(system)) {
        const from: string = next;
        next = await read((reader) => addPage(tolerantReader(reader), from));
      }
      index.isComplete = isInUse();
    } catch {
      // Lists make the same reads, and report the failure.
      if (isInUse()) this.#indexes.delete(name);
    }
  }

  committed(writes: readonly EntityWrite[], refused: readonly string[]): void {
    if (this.#indexes.size === 0) return;
    const stored = writes.filter(({ id }) => !refused.includes(id));
    for (const index of this.#indexes.values()) index.update(stored);
  }

  /** Drops all indexes, because the rows have changed in an unknown way or are no longer read. */
  clear(): void {
    for (const index of this.#indexes.values()) index.isComplete = false;
    this.#indexes.clear();
  }

  /** For each condition with a complete index, the first `count` ids that may meet it, starting at the id `from`. */
  candidates({ where = {}, lacks = [] }: NonNullable<SummaryQuery['hint']>, from: string, count: number): string[][] {
    const idsOf = (name: string, tag: string) => {
      const index = this.#indexes.get(JSON.stringify(name));
      return index?.isComplete ? index.keysFrom(tag, from, count) : undefined;
    };
    const lists = Object.entries(where).map(([name, value]) => idsOf(name, tagOf(value)));
    const lacking = lacks.map((name) => idsOf(name, LACKING));
    if (lacking.length > 0 && lacking.every((ids) => ids !== undefined))
      lists.push(firstInOrder([...new Set(lacking.flat())], count));
    return lists.filter((ids) => ids !== undefined);
  }
}
