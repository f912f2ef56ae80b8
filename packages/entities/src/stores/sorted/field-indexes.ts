/*
 * Indexes of fields, in memory, so that the stored format stays that of older releases. Each is a sorted map:
 *   v TAG ID  an entity whose field has a value with this tag
 *   i ID      the entity's tag
 * A tag is a hash, so a query must check each id against its row.
 */

import { murmur3 } from '@synod/quorum/internal';
import type { StorageTable, System } from '@synod/runtime';
import type { TableChange, TableReader } from '@synod/runtime/internal';
import { changePages, readPages, type SortedPages } from '@synod/runtime/internal/hosting';
import type { EntityFields, EntityWrite, SummaryQuery } from '../../contract/store.ts';
import { bufferOf, firstInOrder, NO_BYTES, nextTurn, readPage, tolerantReader } from './keys.ts';
import { readRow } from './rows.ts';

/** A build reads this many rows in one turn of the event loop. */
const BUILD_ROWS = 512;

/** The tag of an entity that lacks the field. */
const LACKING = '-';

type IndexedRow = Pick<EntityWrite, 'id' | 'status' | 'details' | 'data'>;

const tagOf = (value: EntityFields[string]): string => `${murmur3(JSON.stringify(value)).toString(36)}:`;

class FieldIndex {
  isComplete = false;
  readonly #name: string;
  #pages: SortedPages = [];

  constructor(name: string) {
    this.#name = name;
  }

  /** The rows must have distinct ids. */
  update(rows: readonly IndexedRow[]): void {
    const reader = readPages(this.#pages);
    const changes: TableChange[] = [];
    for (const row of rows) {
      const stored = reader.get(`i${row.id}`);
      const [before, tag] = [stored && bufferOf(stored).toString(), this.#tagOfRow(row)];
      if (tag === before) continue;
      if (before) changes.push([`v${before}${row.id}`, undefined]);
      if (tag) changes.push([`v${tag}${row.id}`, NO_BYTES]);
      changes.push([`i${row.id}`, tag ? Buffer.from(tag) : undefined]);
    }
    if (changes.length > 0) this.#pages = changePages(this.#pages, changes);
  }

  ids(tag: string, from: string, count: number): string[] {
    const prefix = `v${tag}`;
    const keys = readPages(this.#pages).keys(prefix, prefix + from, count);
    return keys.map((key) => key.slice(prefix.length));
  }

  #tagOfRow({ status, data, details }: IndexedRow): string | undefined {
    if (!status || !data) return undefined;
    const fields = details?.fields ?? {};
    return Object.hasOwn(fields, this.#name) ? tagOf(fields[this.#name] ?? null) : LACKING;
  }
}

/** The indexes of one table. The table must report each change before a read can see it. */
export class FieldIndexes {
  readonly #indexes = new Map<string, FieldIndex>();

  /** Builds an index unless it exists. It never rejects. After a failure, the next call starts again. */
  async build(system: System, read: StorageTable['read'], name: string): Promise<void> {
    if (this.#indexes.has(name)) return;
    const index = new FieldIndex(name);
    this.#indexes.set(name, index);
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
      index.isComplete = true;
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
    this.#indexes.clear();
  }

  /** For each condition with a complete index, the first `count` ids that may meet it, starting at the id `from`. */
  candidates({ where = {}, lacks = [] }: NonNullable<SummaryQuery['hint']>, from: string, count: number): string[][] {
    const idsOf = (name: string, tag: string) => {
      const index = this.#indexes.get(name);
      return index?.isComplete ? index.ids(tag, from, count) : undefined;
    };
    const lists = Object.entries(where).map(([name, value]) => idsOf(name, tagOf(value)));
    const lacking = lacks.map((name) => idsOf(name, LACKING));
    if (lacking.length > 0 && lacking.every((ids) => ids !== undefined))
      lists.push(firstInOrder([...new Set(lacking.flat())], count));
    return lists.filter((ids) => ids !== undefined);
  }
}
